import { expect, it } from 'vitest';
import { formatErrorLines } from './cli.ts';

it('prints an error once if its details begin with the same line', () => {
  const message = 'No container engine responds.';
  const detail = `${message}\n/var/run/docker.sock: no such file`;
  expect(formatErrorLines({ code: 'engine/unreachable', message, detail, fix: 'service docker start' })).toEqual([
    `quorate: ${message}`,
    '  /var/run/docker.sock: no such file',
    '  fix: service docker start',
  ]);
});

it('does not repeat a message that the product printed as its error', () => {
  expect(formatErrorLines({ code: 'command/failed', message: 'no', detail: 'Error: no\nmore' })).toEqual([
    'quorate: no',
    '  more',
  ]);
});
