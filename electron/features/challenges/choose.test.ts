import { expect, it } from 'vitest';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import { chooseChallenge, getTaskKey, listChallengeTasks } from './choose.ts';

const trouble = (name: string, level: 'easy' | 'medium' | null, more: Partial<Trouble> = {}): Trouble => ({
  name,
  title: name,
  stage: [],
  says: {},
  ...(level && { challenge: { level } }),
  ...more,
});

const troubles = [
  trouble('guess', null),
  trouble('stopped', 'easy'),
  trouble('paused', 'easy', { expect: 'no-writes' }),
  trouble('typo', 'medium'),
  trouble('quota', 'medium', { expect: 'no-writes', settings: { quota: 4 } }),
  trouble('masked', null, { expect: 'no-writes', challenge: { level: 'medium', alone: true } }),
  trouble('harmless', 'easy', { says: null }),
];

const chosen = (asked: Parameters<typeof chooseChallenge>[2], solved: readonly string[] = []) =>
  chooseChallenge('mine', troubles, asked, new Set(solved));

it('pairs a trouble that outlasts a restart with an outage in the same kind of lab', () => {
  const names = Object.values(listChallengeTasks(troubles)).map((tasks) =>
    tasks.map((task) => task.map(({ name }) => name)),
  );
  expect(names).toEqual([[['stopped'], ['paused']], [['typo'], ['quota'], ['masked']], [['typo', 'paused']]]);
});

it('gives the same task for a seed, and then those that fit its lab', () => {
  expect(chosen({ seed: 7 }).tasks.map(getTaskKey)).toEqual(['paused', 'stopped']);
  expect(chosen({ seed: 7, level: 'medium' }).tasks.map(getTaskKey)).toEqual(['quota']);
});

it('avoids what is solved, with a seed that gives its choice again', () => {
  for (let round = 0; round < 20; round++) {
    const { seed, tasks } = chosen({}, ['stopped']);
    expect([getTaskKey(tasks[0]), getTaskKey(chosen({ seed }).tasks[0])]).toEqual(['paused', 'paused']);
  }
  expect(chosen({}, ['stopped', 'paused']).tasks).toHaveLength(2);
});

it('refuses a level that a recipe does not have, and names the others', () => {
  const ask = (all: readonly Trouble[]) => () => chooseChallenge('mine', all, { level: 'hard' }, new Set());
  expect(ask(troubles.slice(0, 2))).toThrow(
    expect.objectContaining({ message: 'mine has no hard challenge.', fix: 'Choose easy.' }) as Error,
  );
  expect(ask([])).toThrow('mine has no challenges.');
});

it.each([
  ['leader', 1],
  ['all', 0],
] as const)('beside a server that crashes, an outage staged on %s makes %i pairs', (on, pairs) => {
  const crashes = trouble('crashes', 'medium', { says: { code: 'replica/crashing' } });
  const outage = trouble('outage', 'easy', { expect: 'no-writes', stage: [{ on, run: 'true' }] });
  expect(listChallengeTasks([crashes, outage]).hard).toHaveLength(pairs);
});
