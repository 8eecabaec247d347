import { randomUUID } from 'node:crypto';
import { watch, type FSWatcher } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { DamagedFile } from '../../../shared/model/damaged-file.ts';
import { LabError } from '../../../shared/errors.ts';

const damagedName = /\.damaged-\d{8}T\d{6}-\w+$/;

/** A new path for the copy of a damaged file, beside it. */
export function asideName(path: string): string {
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, '');
  return `${path}.damaged-${time}-${randomUUID().slice(0, 4)}`;
}

/** The damaged files that were kept in a folder and below it, sorted. */
export async function damagedFiles(folder: string): Promise<readonly string[]> {
  return (await search(folder)).files.toSorted();
}

/** Tells the user about one of {@link damagedFiles}. */
export const damagedWords = (aside: string): string =>
  `${nameBefore(aside)} was damaged. What could be read was kept, and the old file is now ${aside}`;

/** The damaged files of a state folder, for the app. */
export class DamagedFiles {
  constructor(private readonly folder: string) {}

  /** Passes on the list now, and after any process has changed it. @returns a function that stops this */
  watch(onList: (files: readonly DamagedFile[]) => void): () => void {
    const watchers = new Map<string, FSWatcher>();
    let isOpen = true;
    let last: string | null = null;
    let looking: Promise<unknown> = mkdir(this.folder, { recursive: true, mode: 0o700 }).catch(() => undefined);
    const watchFolder = (folder: string) => {
      try {
        // A new folder is only known by its name, which has no dot. Files are replaced too often to look each time.
        const watcher = watch(folder, { persistent: false }, (event, name) => {
          if (event === 'rename' && (name === null || !name.includes('.') || damagedName.test(name))) lookAgain();
        });
        watchers.set(folder, watcher.on('error', lookAgain));
        return true;
      } catch {
        // It was removed meanwhile, or the system has no watches left. Its files are still found by the next look.
        return false;
      }
    };
    const look = async () => {
      const { files, folders } = await search(this.folder);
      if (!isOpen) return;
      for (const [folder, watcher] of watchers)
        if (!folders.includes(folder) && watchers.delete(folder)) watcher.close();
      // A file can have appeared in a new folder before it was watched.
      if (folders.filter((folder) => !watchers.has(folder) && watchFolder(folder)).length > 0) lookAgain();
      const paths = files.toSorted();
      if (paths.join('\n') !== last) onList(paths.map((path) => ({ name: nameBefore(path), path })));
      last = paths.join('\n');
    };
    const lookAgain = () => void (looking = looking.then(look));
    lookAgain();
    return () => {
      isOpen = false;
      for (const watcher of watchers.values()) watcher.close();
    };
  }

  /** @throws LabError 'input/unknown' if it is not one of the damaged files */
  async remove(path: string): Promise<void> {
    if (!(await damagedFiles(this.folder)).includes(path))
      throw new LabError('input/unknown', `${path} is not a damaged file that Quorate has kept.`, { field: 'path' });
    await rm(path, { force: true });
  }
}

const nameBefore = (aside: string): string => basename(aside).replace(damagedName, '');

/** Does not follow links. A folder that cannot be read is left out. */
async function search(folder: string): Promise<{ readonly files: string[]; readonly folders: string[] }> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => null);
  if (entries === null) return { files: [], folders: [] };
  const below = await Promise.all(
    entries.filter((one) => one.isDirectory()).map(({ name }) => search(join(folder, name))),
  );
  const own = entries.filter((one) => one.isFile() && damagedName.test(one.name)).map(({ name }) => join(folder, name));
  return {
    files: [...own, ...below.flatMap(({ files }) => files)],
    folders: [folder, ...below.flatMap(({ folders }) => folders)],
  };
}
