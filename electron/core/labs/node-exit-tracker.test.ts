import { expect, test } from 'vitest';
import { NodeExitTracker } from './node-exit-tracker.ts';

const after = (...actions: string[]) => {
  const endings = new NodeExitTracker();
  actions.forEach((action, at) =>
    endings.record({
      at,
      kind: 'node',
      action,
      lab: 'a',
      name: 'node-1',
      id: 'x',
      exitCode: action === 'die' ? 3 : null,
    }),
  );
  return endings;
};

test.each([
  [['kill', 'die'], 'killed'],
  [['kill', 'die', 'stop'], 'stopped'],
  [['oom', 'die'], 'out of memory'],
  [['oom', 'kill', 'die'], 'out of memory'],
  [['die', 'kill'], 'killed'],
  [['die', 'stop', 'kill'], 'stopped'],
  [['die'], 'exit code 3'],
  [['kill', 'die', 'start', 'die'], 'exit code 3'],
  [['start'], null],
  [['kill', 'die', 'destroy'], null],
])('the events %j mean: %s', (actions, word) => {
  expect(after(...actions).getExitReason('x')).toBe(word);
});

test('remembers when a node was paused', () => {
  expect(after('start', 'pause').pausedSince('x')).toBe(1);
  expect(after('start', 'pause', 'unpause').pausedSince('x')).toBeNull();
});

test('a kill is not blamed on the memory that a program ran out of long before', () => {
  const endings = after('oom');
  for (const action of ['kill', 'die'])
    endings.record({ at: 10_000, kind: 'node', action, lab: 'a', name: 'node-1', id: 'x', exitCode: 137 });
  expect([endings.getExitReason('x'), endings.getLastOomKillTime('x')]).toEqual(['killed', 0]);
});
