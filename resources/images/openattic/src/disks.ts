import { existsSync, mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The folder in which this openATTIC host stores its disks and pools. */
export const storageRoot = '/srv/openattic';

/** The file behind a disk. */
export const diskFile = (name: string): string => join(storageRoot, 'disks', name);

/** Creates a sparse file of `megs` MiB. @throws if the file exists */
export function makeSparseFile(path: string, megs: number): void {
  writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
  truncateSync(path, megs * 1024 * 1024);
}

/** Whether this host was set up: it then has a disk. */
export const isSetUp = (): boolean => existsSync(join(storageRoot, 'disks'));

/** Creates the file behind a disk, unless it exists. */
export function makeDisk(name: string, megs: number): void {
  mkdirSync(join(storageRoot, 'disks'), { recursive: true });
  if (!existsSync(diskFile(name))) makeSparseFile(diskFile(name), megs);
}
