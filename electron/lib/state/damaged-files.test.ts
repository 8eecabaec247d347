import fs, { type FSWatcher } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { createDamagedFilePath, DamagedFiles } from './damaged-files.ts';

afterEach(() => void vi.restoreAllMocks());

/** Watches a state folder that has these subfolders, and returns after the first scan. */
async function watchStateFolder(...subfolders: readonly string[]) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-damaged-'));
  for (const name of subfolders) await mkdir(join(folder, name), { recursive: true });
  const watch = vi.spyOn(fs, 'watch');
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const damaged = new DamagedFiles(folder);
  let names: readonly string[] | undefined;
  const stop = damaged.watch((files) => (names = files.map(({ name }) => name)));
  onTestFinished(async () => {
    stop();
    vi.useRealTimers();
    await rm(folder, { recursive: true });
  });
  const expectNames = (expected: readonly string[]) => expect.poll(() => names).toEqual(expected);
  await expectNames([]);
  return { folder, damaged, watch, expectNames };
}

it('watches no draft, copy of a recipe or virtual machine, but still finds their damaged files', async () => {
  const subfolders = ['recipes/next/data', 'recipes/0123abcd/data', 'machines/nodes/demo-node-1'];
  const { folder, damaged, watch, expectNames } = await watchStateFolder(...subfolders);
  const watchedFolders = watch.mock.calls.map(([path]) => String(path));
  expect(watchedFolders.toSorted()).toEqual([folder, join(folder, 'machines'), join(folder, 'recipes')]);

  const path = createDamagedFilePath(join(folder, 'machines/nodes/demo-node-1/node.json'));
  await writeFile(path, '{');
  vi.advanceTimersToNextTimer();
  await expectNames(['node.json']);
  await damaged.remove(path);
  await expectNames([]);
});

it('merges the scans for a flood of events', async () => {
  // Without real reads, all scheduled scans end within one turn of the event loop.
  const readdir = vi.spyOn(fs.promises, 'readdir').mockResolvedValue([]);
  const { watch } = await watchStateFolder();
  readdir.mockClear();
  const [watcher] = watch.mock.results.map(({ value }) => value as FSWatcher);
  for (let count = 0; count < 100; count++) watcher?.emit('change', 'rename', 'recipes');
  await setImmediate();
  expect(readdir).toHaveBeenCalledOnce();
});
