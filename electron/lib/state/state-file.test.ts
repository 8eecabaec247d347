import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { DamagedFile } from '../../../shared/model/damaged-file.ts';
import { readMachineJson, removeUnfinishedFolder, writeMachineJson } from '../../engines/vm/owner/json-file.ts';
import { packageRoot } from '../package-root.ts';
import { DamagedFiles, listDamagedFiles } from './damaged-files.ts';
import { StateFile } from './state-file.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-state-'));
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(folder, { recursive: true });
});

it('lets only one of several callers create a file', async () => {
  const path = join(folder, 'new', 'draft.md');
  const made = await Promise.all(['a', 'b', 'c'].map((text) => new StateFile(path).writeIfMissing(text)));
  expect(made.filter(Boolean)).toHaveLength(1);
  expect(await readFile(path, 'utf8')).toBe('abc'[made.indexOf(true)]);
});

it('moves a file that is not JSON aside once, and says so', async () => {
  const file = new StateFile(join(folder, 'a.json'));
  await file.write('{"torn');
  expect(await Promise.all([file.readJson(), file.readJson()])).toEqual([undefined, undefined]);
  const [aside = '', ...others] = await listDamagedFiles(folder);
  expect([await readFile(aside, 'utf8'), others, await file.read()]).toEqual(['{"torn', [], null]);
  expect(process.stderr.write).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('a.json was damaged'));
});

it('reports a damaged file in a new folder to the app, and removes nothing else for it', async () => {
  const damaged = new DamagedFiles(folder);
  const lists: (readonly DamagedFile[])[] = [];
  const stop = damaged.watch((files) => lists.push(files));
  await expect.poll(() => lists).toEqual([[]]);
  const file = new StateFile(join(folder, 'remotes', 'far.json'));
  await file.write('{');
  await file.readJson();
  await expect.poll(() => lists.at(-1)?.map(({ name }) => name)).toEqual(['far.json']);

  await file.write('{}');
  await expect(damaged.remove(file.path)).rejects.toMatchObject({ code: 'input/unknown' });
  await damaged.remove(lists.at(-1)?.[0]?.path ?? '');
  await expect.poll(() => lists.at(-1)).toEqual([]);
  expect(await readdir(join(folder, 'remotes'))).toEqual(['far.json']);
  stop();
});

it('keeps the disk of a machine whose description is damaged, and never brings back a removed machine', async () => {
  const [torn, unfinished] = [join(folder, 'torn'), join(folder, 'unfinished')];
  for (const node of [torn, unfinished]) await mkdir(node).then(() => writeFile(join(node, 'disk'), 'data'));
  await writeFile(join(torn, 'node.json'), '{"version": 1,');
  for (const node of [torn, unfinished]) {
    expect(await readMachineJson(join(node, 'node.json'))).toBeNull();
    await removeUnfinishedFolder(node);
  }
  await expect(writeMachineJson(join(unfinished, 'node.json'), {})).rejects.toMatchObject({ code: 'ENOENT' });
  expect([await readdir(folder), await readFile(join(torn, 'disk'), 'utf8')]).toEqual([['torn'], 'data']);
});

it('is the only module that writes files of the state folder', async () => {
  /** These write elsewhere: into the cache, the project, or where the user has asked. */
  const elsewhere =
    /^(setup|engines\/images|cli|desktop|lib\/state)\/|^engines\/vm\/(accelerator|image-disk|kit)\.ts$|lib\/cache-file|new-recipe|files\/drafts|test/;
  const root = join(packageRoot, 'electron');
  const writers: string[] = [];
  for (const name of await readdir(root, { recursive: true })) {
    const path = relative(root, join(root, name)).replaceAll('\\', '/');
    if (!path.endsWith('.ts') || elsewhere.test(path)) continue;
    if (/\b(writeFile|appendFile|createWriteStream)(Sync)?\(/.test(await readFile(join(root, name), 'utf8')))
      writers.push(path);
  }
  expect(writers).toEqual([]);
});
