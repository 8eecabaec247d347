import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

// Names in a node or on Linux need not be UTF-8, so these paths are bytes. Latin-1 has one character for each byte.
const text = (path: Buffer) => path.toString('latin1');
const bytes = (path: string) => Buffer.from(path, 'latin1');

/** The path of a name in a folder. */
export const inFolder = (folder: Buffer, name: Buffer | string): Buffer =>
  bytes(join(text(folder), text(Buffer.from(name))));

/** The folder that a path is in. */
export const folderOf = (path: Buffer): Buffer => bytes(dirname(text(path)));

/** A path that exists, without links. */
export const realPath = (path: Buffer): Buffer => realpathSync.native(path, 'buffer');

/** A path without links in its folder. Its last name is kept, and need not exist. */
export const inRealFolder = (path: Buffer): Buffer => inFolder(realPath(folderOf(path)), bytes(basename(text(path))));
