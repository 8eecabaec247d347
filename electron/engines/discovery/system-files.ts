import { access, readdir, readFile } from 'node:fs/promises';

/** Reads the files that show which programs a computer has. A file that cannot be read counts as missing. */
export interface SystemFiles {
  exists(path: string): Promise<boolean>;
  /** Returns `''` for a missing file. */
  read(path: string): Promise<string>;
  /** Lists the names in a folder. Returns none for a missing folder. */
  list(folder: string): Promise<readonly string[]>;
}

/** The files of this computer. Tests pass those of other systems instead. */
export const localSystemFiles: SystemFiles = {
  exists: (path) =>
    access(path).then(
      () => true,
      () => false,
    ),
  read: (path) => readFile(path, 'utf8').catch(() => ''),
  list: (folder) => readdir(folder).catch(() => []),
};
