import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FileSaves } from './file-saves.ts';

let folder = '';
let path = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-saves-'));
  path = join(folder, 'demo.backup');
});
afterEach(() => rmSync(folder, { recursive: true }));

async function choose(chosenPath: string) {
  const saves = new FileSaves(async () => chosenPath);
  const { id } = (await saves.choose('suggested')) ?? { id: -1 };
  return { saves, id };
}
const largePart = Buffer.alloc(2 ** 20, 'x');

it('suggests a name without a folder, and tells the page only the chosen name', async () => {
  const suggestions: string[] = [];
  const saves = new FileSaves(async (name) => (suggestions.push(name), path));
  expect(await saves.choose('../etc/passwd')).toEqual({ id: 1, name: 'demo.backup' });
  expect([suggestions, readdirSync(folder)]).toEqual([['passwd'], []]);
  expect(await new FileSaves(async () => null).choose('a')).toBeNull();
});

it('replaces a file only when all parts are written', async () => {
  writeFileSync(path, 'old');
  const { saves, id } = await choose(path);
  for (const part of [largePart, Buffer.from('end')])
    expect(await saves.append(id, part.toString('base64'))).toBeNull();
  expect(readFileSync(path, 'utf8')).toBe('old');
  expect(await saves.finish(id)).toBeNull();
  expect(readFileSync(path, 'utf8')).toBe(`${largePart.toString()}end`);
  expect(readdirSync(folder)).toEqual(['demo.backup']);
});

it('saves an empty file, which only the user can read', async () => {
  const { saves, id } = await choose(path);
  expect(await saves.finish(id)).toBeNull();
  expect([statSync(path).size, statSync(path).mode & 0o777]).toEqual([0, 0o600]);
});

it('keeps the old file and leaves no draft when the page is gone', async () => {
  writeFileSync(path, 'old');
  const { saves, id } = await choose(path);
  await saves.append(id, largePart.toString('base64'));
  await saves.discardAll();
  expect(await saves.finish(id)).toBe('This save has already ended.');
  expect([readdirSync(folder), readFileSync(path, 'utf8')]).toEqual([['demo.backup'], 'old']);
});

it('says why a file cannot be created', async () => {
  const missing = join(folder, 'gone', 'a');
  const { saves, id } = await choose(missing);
  expect(await saves.append(id, largePart.toString('base64'))).toBe(
    `Cannot write ${missing}: no such file or directory.`,
  );
});

it.runIf(process.platform === 'linux').each([1, 2 ** 20])('reports a full disk for parts of %i bytes', async (size) => {
  const { saves, id } = await choose('/dev/full');
  const append = () => saves.append(id, Buffer.alloc(size).toString('base64'));
  const failure = (await append()) ?? (await append()) ?? (await saves.finish(id));
  expect(failure).toBe('Cannot write /dev/full: no space left on device.');
});
