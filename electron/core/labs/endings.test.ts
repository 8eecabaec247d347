import { expect, test } from 'vitest';
import { Endings } from './endings.ts';

const after = (...actions: string[]) => {
  const endings = new Endings();
  actions.forEach((action, at) =>
    endings.note({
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
  [['die'], 'exit code 3'],
  [['kill', 'die', 'start', 'die'], 'exit code 3'],
  [['start'], null],
  [['kill', 'die', 'destroy'], null],
])('the events %j mean: %s', (actions, word) => {
  expect(after(...actions).ended('x')).toBe(word);
});

test('remembers when a node was paused', () => {
  expect(after('start', 'pause').pausedSince('x')).toBe(1);
  expect(after('start', 'pause', 'unpause').pausedSince('x')).toBeNull();
});

test('a kill is not blamed on the memory that a program ran out of long before', () => {
  const endings = after('oom');
  for (const action of ['kill', 'die'])
    endings.note({ at: 10_000, kind: 'node', action, lab: 'a', name: 'node-1', id: 'x', exitCode: 137 });
  expect([endings.ended('x'), endings.outOfMemoryAt('x')]).toEqual(['killed', 0]);
});
