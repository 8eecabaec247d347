import { expect, it } from 'vitest';
import { buildCommandError } from './command-failure.ts';
import type { CommandRecord } from './execution-record.ts';

it('advises to unmask a unit that a command could not start', () => {
  const record = {
    on: 'node-3',
    line: 'systemctl start db',
    output: 'Failed to start db.service: Unit db.service is masked.',
  };
  const error = buildCommandError(
    { timeout: 1000 },
    { node: 'node-3', words: ['systemctl', 'start', 'db'] },
    record as CommandRecord,
    { exitCode: 1, timedOut: false },
  );
  expect(error.fix).toBe('Run `systemctl unmask db.service` on node-3, and try again.');
});
