import { expect, test } from 'vitest';
import { getLineTraits } from './line-kind.ts';

const line = { node: 'node-1', file: 'server', at: 0, level: 'error' } as const;

test('the exception at the end of a stack trace weighs more than the line that announces the trace', () => {
  const announcement = getLineTraits({ ...line, text: 'ERROR: Exception during the start' });
  const exception = getLineTraits({ ...line, untimed: true, text: "FileNotFoundError: No such file: 'a.conf'" });
  expect(exception.weight).toBeGreaterThan(announcement.weight);
});

test.each([
  ['Setting last-failure-db and fail-count-db', false],
  ['The reply was -ERR unknown command', true],
])('a word for a failure only counts outside a name: %s', (text, isFailure) => {
  expect(getLineTraits({ ...line, level: 'info', text })).toMatchObject({ isFailure });
});
