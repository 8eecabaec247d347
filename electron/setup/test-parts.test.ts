import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { recipes } from '../products/index.ts';

interface Part {
  readonly name: string;
  readonly files: string;
  readonly images?: string;
}
/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { everyCommit, parts, longParts, containerTests, filesMatching, filesOf, partOf, wordsOf } = (await import(
  join(import.meta.dirname, 'test-parts.mjs')
)) as {
  everyCommit: Part;
  parts: readonly Part[];
  longParts: readonly Part[];
  filesMatching(part: Part, root: string): readonly string[];
  containerTests(root: string): readonly string[];
  filesOf(part: Part, root: string): readonly string[];
  partOf(path: string): Part;
  wordsOf(text?: string): readonly string[];
};
const root = join(import.meta.dirname, '..', '..');
const all = [everyCommit, ...parts];

it('runs each file in exactly one part', () => {
  expect(containerTests(root)).toEqual(expect.arrayContaining(['test/engine/drill.test.ts', 'test/e2e/look.spec.ts']));
  expect(all.flatMap((part) => filesOf(part, root)).toSorted()).toEqual(containerTests(root));
});

it.each([
  ['test/engine/cli-lab.test.ts', 'npm test'],
  ['test/engine/incus-contract.test.ts', 'on-hosts'],
  ['test/endurance/cases-lxd.test.ts', 'cases-lxd'],
  ['test/engine/postgres-new.test.ts', 'postgres'],
  ['test/endurance/on-podman-rootless.test.ts', 'on-podman-rootless'],
  ['test/e2e/new.spec.ts', 'browser'],
  ['test/engine/new.test.ts', 'backend'],
  ['test/endurance/folder/new.test.ts', 'backend'],
])('%s belongs to %s', (path, name) => {
  expect(partOf(path).name).toBe(name);
});

it.each([...recipes.keys()])('`npm test` or `test:long` has a lab of %s', (kind) => {
  expect([everyCommit, ...longParts].flatMap((part) => filesMatching(part, root))).toContain(
    `test/engine/recipe-${kind}.test.ts`,
  );
});

it('runs the cases of every recipe in `test:long`, and names no file that does not exist', () => {
  const cases = [...recipes.keys(), ...readdirSync(join(root, 'resources', 'recipes'))].map(
    (kind) => `endurance/cases-${kind}`,
  );
  const named = longParts.flatMap(({ files }) => wordsOf(files));
  expect(named).toEqual(expect.arrayContaining(cases));
  expect(named.filter((files) => filesMatching({ name: '', files }, root).length === 0)).toEqual([]);
});

it('runs every test of the guard and of loads in `test:long`, each in one part', () => {
  const long = longParts.flatMap((part) => filesMatching(part, root));
  expect(long).toEqual(expect.arrayContaining(containerTests(root).filter((path) => /\b(guard|data)\b/.test(path))));
  expect(long).toEqual([...new Set(long)]);
});

it('builds the images of all recipes for their exported scripts, also those of folders', () => {
  const images = [
    ...[...recipes.values()].map(({ image }) => image),
    ...readdirSync(join(root, 'resources', 'recipes')),
  ];
  expect(wordsOf(partOf('test/engine/script.test.ts').images)).toEqual(expect.arrayContaining(images));
});

it('has a file for each name in `npm test`, so that none leaves it by being renamed', () => {
  const found = filesOf(everyCommit, root).map((path) => path.replace(/^test\/|\.(test|spec)\.ts$/g, ''));
  expect(found.toSorted()).toEqual(wordsOf(everyCommit.files).toSorted());
});

it('names only images that exist', () => {
  const folders = ['images', 'recipes'].flatMap((kind) => readdirSync(join(root, 'resources', kind)));
  expect(all.flatMap(({ images }) => wordsOf(images)).filter((name) => !folders.includes(name))).toEqual([]);
});

const testAll = (...words: readonly string[]) =>
  spawnSync(process.execPath, [join(import.meta.dirname, 'test-all.mjs'), ...words], { encoding: 'utf8' });

it('lists the parts that have files as JSON, without any set-up', () => {
  const { status, stdout, stderr } = testAll('--list');
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  expect(JSON.parse(stdout)).toEqual(parts.filter((part) => filesOf(part, root).length > 0).map(({ name }) => name));
});

it('refuses an unknown part before any set-up', () => {
  const { status, stderr } = testAll('--yes', 'ovn', 'nvo');
  expect(stderr).toMatch(/^Unknown part "nvo"\. Available: "ovn", /);
  expect(status).toBe(2);
});
