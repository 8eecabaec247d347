import { join } from 'node:path';
import { expect, it } from 'vitest';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { choose, joinQueues, needsOf, shortenSuites } = (await import(join(import.meta.dirname, 'test-choice.mjs'))) as {
  choose(all: readonly object[], words: readonly string[]): { chosen: readonly object[]; unknown: readonly string[] };
  joinQueues(suites: readonly object[]): readonly object[];
  needsOf(suites: readonly object[]): object;
  shortenSuites(suites: readonly object[], seed: string): readonly { files: readonly string[] }[];
};

const lint = { name: 'lint' };
const lxd = { name: 'lxd', packages: ['debootstrap'], images: ['lxd', 'incus'] };
const machines = { name: 'machines', packages: ['debootstrap', 'qemu-utils'], images: 'all' };
const all = [lint, lxd, machines];

it.each(['--yes', '-y'])('%s is not the name of a suite', (word) => {
  expect(choose(all, [word])).toEqual({ chosen: all, unknown: [] });
  expect(choose(all, ['lxd', word, 'lnit'])).toEqual({ chosen: [lxd], unknown: ['lnit'] });
});

it('sets up only what the chosen suites need', () => {
  expect(needsOf([lint])).toEqual({ packages: [], images: [], allRecipes: false, makesLabs: false });
  expect(needsOf([lint, lxd])).toEqual({
    packages: ['debootstrap'],
    images: ['lxd', 'incus'],
    allRecipes: false,
    makesLabs: true,
  });
  expect(needsOf(all)).toMatchObject({ packages: ['debootstrap', 'qemu-utils'], allRecipes: true });
});

it('runs the suites of a queue as one', () => {
  const queued = (name: string, queue: string) => ({ name, queue, files: [`${name}.ts`] });
  expect(joinQueues([queued('cases', 'labs'), lint, queued('toy', 'browser'), queued('engines', 'labs')])).toEqual([
    { name: 'labs', queue: 'labs', files: ['cases.ts', 'engines.ts'] },
    lint,
    { name: 'browser', queue: 'browser', files: ['toy.ts'] },
  ]);
});

it('shortens a suite to one file, and reaches each file with some seed', () => {
  const files = ['a', 'b', 'c'];
  const suites = [
    { name: 'layers', files, shortenedTo: 'one file' },
    { name: 'guard', files },
  ];
  const runs = Array.from({ length: 30 }, (_, seed) => shortenSuites(suites, String(seed)));
  expect(new Set(runs.map(([layers]) => layers?.files.join()))).toEqual(new Set(files));
  expect(new Set(runs.map(([, guard]) => guard?.files.join()))).toEqual(new Set(['a,b,c']));
});
