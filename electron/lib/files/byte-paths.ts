import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

// Path functions for paths as bytes, since file names in a node or on Linux need not be UTF-8. Latin-1 has one
// character for each byte, so a path survives the trip through the string functions of `node:path`.
const toLatin1 = (path: Buffer) => path.toString('latin1');
const fromLatin1 = (path: string) => Buffer.from(path, 'latin1');

/** Returns the path of a name in a folder. */
export const joinBytePath = (folder: Buffer, name: Buffer | string): Buffer =>
  fromLatin1(join(toLatin1(folder), toLatin1(Buffer.from(name))));

/** Returns the folder that contains a path. */
export const getBytePathFolder = (path: Buffer): Buffer => fromLatin1(dirname(toLatin1(path)));

/** Resolves the symbolic links in a path, which must exist. */
export const resolveBytePath = (path: Buffer): Buffer => realpathSync.native(path, 'buffer');

/** Resolves the symbolic links in a path's folder. The last component stays as it is, and need not exist. */
export const resolveBytePathFolder = (path: Buffer): Buffer =>
  joinBytePath(resolveBytePath(getBytePathFolder(path)), fromLatin1(basename(toLatin1(path))));
