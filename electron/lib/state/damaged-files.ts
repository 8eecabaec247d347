import { randomUUID } from 'node:crypto';
import fs, { type FSWatcher } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { removePath } from '../file-in-use.ts';
import type { DamagedFile } from '../../../shared/model/damaged-file.ts';
import { LabError } from '../../../shared/errors.ts';

/** Matches the end of a damaged file's name, e.g. `.damaged-20260131T120000-1a2b`. */
const damagedSuffix = /\.damaged-\d{8}T\d{6}-\w+$/;

/** How soon a damaged file is noticed in a folder that is not watched. */
const scanIntervalMs = 60_000;

/**
 * Returns a new path to which a state file that cannot be parsed is moved aside. The moved file is a *damaged file*.
 */
export function createDamagedFilePath(path: string): string {
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, '');
  return `${path}.damaged-${time}-${randomUUID().slice(0, 4)}`;
}

/** Lists the damaged files in a folder and below it, sorted. */
export async function listDamagedFiles(folder: string): Promise<readonly string[]> {
  return (await searchFolderTree(folder)).files.toSorted();
}

/** Returns the sentence that tells the user about one of the files from {@link listDamagedFiles}. */
export const describeDamagedFile = (damagedPath: string): string =>
  `${getOriginalName(damagedPath)} was damaged. What could be read was kept, and the old file is now ${damagedPath}`;

/**
 * Lets the app list and delete the state files that could not be parsed, and that Quorate has therefore moved aside.
 */
export class DamagedFiles {
  /** For each subscriber, the function that schedules a scan. */
  readonly #scanRequests = new Set<() => void>();

  constructor(private readonly folder: string) {}

  /**
   * Calls `onList` with the current list, and again after any process has changed the list. Scans run one after the
   * other, and at most one waits.
   *
   * Only the state folder and its direct subfolders are watched, which Quorate never renames or removes. Deeper ones,
   * such as drafts, copies of recipes and virtual machines, are polled: Windows refuses to rename the parent of a
   * watched folder, and removing a watched folder can flood Node with events.
   * @returns a function that stops watching
   */
  watch(onList: (files: readonly DamagedFile[]) => void): () => void {
    const watchers = new Map<string, FSWatcher>();
    let isSubscribed = true;
    let lastListing: string | null = null;
    let isScanWaiting = false;
    let pendingScan: Promise<unknown> = mkdir(this.folder, { recursive: true, mode: 0o700 }).catch(() => undefined);
    const tryWatchFolder = (folder: string) => {
      try {
        // Only rescan for damaged files and folders. Other files are replaced too often to scan each time.
        const watcher = fs.watch(folder, { persistent: false }, (event, name) => {
          const mayBeFolder = folder === this.folder && name?.includes('.') === false;
          if (event === 'rename' && (name === null || mayBeFolder || damagedSuffix.test(name))) scheduleScan();
        });
        watchers.set(folder, watcher.on('error', scheduleScan));
        return true;
      } catch {
        // The folder was removed meanwhile, or the system has no watches left. The next scan still finds its files.
        return false;
      }
    };
    const scan = async () => {
      isScanWaiting = false;
      const { files, folders: allFolders } = await searchFolderTree(this.folder);
      if (!isSubscribed) return;
      const folders = allFolders.filter((folder) => folder === this.folder || dirname(folder) === this.folder);
      for (const [folder, watcher] of watchers) {
        if (folders.includes(folder)) continue;
        watchers.delete(folder);
        watcher.close();
      }
      let isWatchingNewFolder = false;
      for (const folder of folders) {
        if (watchers.has(folder)) continue;
        const isWatched = tryWatchFolder(folder);
        if (isWatched) isWatchingNewFolder = true;
      }
      // Scan again after watching a new folder, because a file can have appeared in it before that.
      if (isWatchingNewFolder) scheduleScan();
      const paths = files.toSorted();
      if (paths.join('\n') !== lastListing) onList(paths.map((path) => ({ name: getOriginalName(path), path })));
      lastListing = paths.join('\n');
    };
    const scheduleScan = () => {
      if (isScanWaiting) return;
      isScanWaiting = true;
      pendingScan = pendingScan.then(scan);
    };
    scheduleScan();
    const timer = setInterval(scheduleScan, scanIntervalMs).unref();
    this.#scanRequests.add(scheduleScan);
    return () => {
      isSubscribed = false;
      clearInterval(timer);
      this.#scanRequests.delete(scheduleScan);
      for (const watcher of watchers.values()) watcher.close();
    };
  }

  /** Deletes a damaged file. @throws LabError 'input/unknown' if it is not one of the damaged files */
  async remove(path: string): Promise<void> {
    if (!(await listDamagedFiles(this.folder)).includes(path))
      throw new LabError('input/unknown', `${path} is not a damaged file that Quorate has kept.`, { field: 'path' });
    await removePath(path);
    for (const scheduleScan of this.#scanRequests) scheduleScan();
  }
}

const getOriginalName = (damagedPath: string): string => basename(damagedPath).replace(damagedSuffix, '');

/**
 * Finds the damaged files and all folders, recursively. It does not follow symlinks, and skips folders that cannot be
 * read.
 */
async function searchFolderTree(folder: string): Promise<{ readonly files: string[]; readonly folders: string[] }> {
  const entries = await fs.promises.readdir(folder, { withFileTypes: true }).catch(() => null);
  if (entries === null) return { files: [], folders: [] };
  const subfolderResults = await Promise.all(
    entries.filter((entry) => entry.isDirectory()).map(({ name }) => searchFolderTree(join(folder, name))),
  );
  const directFiles = entries
    .filter((entry) => entry.isFile() && damagedSuffix.test(entry.name))
    .map(({ name }) => join(folder, name));
  return {
    files: [...directFiles, ...subfolderResults.flatMap(({ files }) => files)],
    folders: [folder, ...subfolderResults.flatMap(({ folders }) => folders)],
  };
}
