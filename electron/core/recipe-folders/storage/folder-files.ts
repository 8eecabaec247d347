import { isUtf8 } from 'node:buffer';
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { folderLimits, isLeftOut, type FolderProblem } from '../../../../shared/model/recipe-folder.ts';
import { printable } from '../../../../shared/text/printable.ts';
import { decodeText } from '../../../lib/files/decode-text.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { recipeFileNames } from '../format/recipe-file.ts';

/** The files of a recipe as they are hashed, shown, kept and built: the same on every system, sorted by path. */
export interface FolderFiles {
  readonly files: readonly TarFile[];
  readonly problems: readonly FolderProblem[];
}

/** Deepest folder in a recipe. */
const deepest = 16;

export const isRecipeFile = (path: string): boolean => recipeFileNames.some((name) => name === path);

export const problemIn = (file: string, message: string, fix?: string): FolderProblem => ({
  file: printable(file).replaceAll('\n', '\\n'),
  line: 1,
  column: 1,
  message,
  ...(fix === undefined ? {} : { fix }),
});

/**
 * The real path of a recipe's folder.
 * @param path the folder, or its recipe.yaml
 * @throws LabError 'input/invalid' if it is neither
 */
export function recipeFolder(path: string): string {
  const refuse = (why: string, fix = 'A recipe is a folder with a recipe.yaml and a Dockerfile.') =>
    new LabError('input/invalid', `${path} is not a recipe: ${why}.`, { field: 'recipe', fix });
  if (!isAbsolute(path)) throw refuse('the path is not absolute', 'Pass the whole path.');
  try {
    const isFolder = statSync(path).isDirectory();
    if (!isFolder && !isRecipeFile(basename(path))) throw refuse('it is no folder');
    const folder = realpathSync.native(isFolder ? path : dirname(path));
    // Before anything else is read, since this can be any folder.
    if (!readdirSync(folder).some(isRecipeFile)) throw refuse('it has no recipe.yaml');
    return folder;
  } catch (error) {
    throw error instanceof LabError ? error : refuse(reasonOf(error), 'Check the path.');
  }
}

/** Reads only regular files within the folder, and stops at the limits. @param folder its real path */
export function readFolder(folder: string): FolderFiles {
  const found = new Collected();
  const walk = (below: readonly string[]) => {
    for (const entry of readdirSync(join(folder, ...below), { withFileTypes: true })) {
      const parts = [...below, entry.name];
      if (isLeftOut(entry.name) || !found.takes(parts)) continue;
      try {
        if (entry.isDirectory()) walk(parts);
        else found.add(parts.join('/'), readWithin(folder, parts, found.bytesLeft));
      } catch (error) {
        found.refuse(parts.join('/'), `It cannot be part of a recipe: ${reasonOf(error)}.`);
      }
    }
  };
  try {
    walk([]);
  } catch (error) {
    found.refuse('.', `The folder cannot be read: ${reasonOf(error)}.`);
  }
  return found.all();
}

/** A text that changes with the files of a recipe, without reading them. Null if its recipe.yaml is gone. */
export function stampOf(folder: string): string | null {
  const stamps: string[] = [];
  const walk = (path: string) => {
    for (const entry of readdirSync(path, { withFileTypes: true })) {
      if (isLeftOut(entry.name) || stamps.length > folderLimits.files) continue;
      const below = join(path, entry.name);
      const stats = lstatSync(below, { bigint: true });
      stamps.push(`${below} ${stats.size} ${stats.ctimeNs}`);
      if (entry.isDirectory()) walk(below);
    }
  };
  try {
    if (!readdirSync(folder).some(isRecipeFile)) return null;
    walk(folder);
  } catch (error) {
    if (stamps.length === 0) return null;
    stamps.push(reasonOf(error));
  }
  return stamps.join('\n');
}

/** The same as {@link readFolder} for files that a browser has sent. */
export function readUpload(files: readonly { readonly path: string; readonly base64: string }[]): FolderFiles {
  const found = new Collected();
  for (const { path, base64 } of files) {
    const parts = path.split('/');
    if (parts.some((part) => ['', '.', '..'].includes(part))) found.refuse(path, 'This is no path within the folder.');
    else if (!parts.some(isLeftOut) && found.takes(parts)) found.add(path, Buffer.from(base64, 'base64'));
  }
  return found.all();
}

/** The text of a file. Null if it is binary, or not in UTF-8. */
export function textOf(content: Uint8Array): string | null {
  return content.includes(0) || !isUtf8(content) ? null : Buffer.from(content).toString();
}

/** Null if it has more than `most` bytes. */
function readWithin(folder: string, parts: readonly string[], most: number): Buffer | null {
  const real = realpathSync.native(join(folder, ...parts));
  const within = relative(folder, real);
  if (isAbsolute(within) || within.split(sep)[0] === '..') throw new Error('it is a link that leaves the folder');
  if (within.split(sep).some(isLeftOut)) throw new Error('it is a link to a hidden file');
  const refuseOthers = (stats: { isFile(): boolean; isDirectory(): boolean }) => {
    if (stats.isDirectory()) throw new Error('it is a link to a folder');
    if (!stats.isFile()) throw new Error('it is a pipe, a socket or a device');
  };
  refuseOthers(statSync(real));
  // It can be replaced after the checks, and opening a pipe would wait for ever.
  const file = openSync(real, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
  try {
    const stats = fstatSync(file);
    refuseOthers(stats);
    if (stats.size > most) return null;
    const content = Buffer.alloc(stats.size);
    for (let filled = 0; filled < content.length;) {
      const count = readSync(file, content, filled, content.length - filled, null);
      if (count === 0) return content.subarray(0, filled);
      filled += count;
    }
    return content;
  } finally {
    closeSync(file);
  }
}

function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT' || code === 'ENOTDIR') return 'it does not exist, or is a link to nothing';
  if (code === 'ELOOP') return 'it is a link to itself';
  return code === 'EACCES' || code === 'EPERM' ? 'you do not have permission to read it' : message;
}

/** Applies the rules for names and sizes. */
class Collected {
  bytesLeft: number = folderLimits.bytes;
  readonly #files: TarFile[] = [];
  readonly #problems: FolderProblem[] = [];
  #entries = 0;
  #isFull = false;

  refuse(path: string, message: string, fix?: string): void {
    this.#problems.push(problemIn(path, message, fix));
  }

  /** Whether a file or folder with this path is read. */
  takes(parts: readonly string[]): boolean {
    if (this.#isFull) return false;
    const path = parts.join('/');
    if (++this.#entries > folderLimits.files) this.#full(path, `${folderLimits.files} files and folders`);
    else if (parts.length > deepest) this.refuse(path, `A recipe can have at most ${deepest} levels of folders.`);
    // Quorate's copy must have the same names on every system.
    else if (/[\p{Cc}\p{Cf}\\:*?"<>|]/u.test(path))
      this.refuse(path, 'Its name has a control character or one of \\ : * ? " < > |.', 'Rename it.');
    else return true;
    return false;
  }

  add(path: string, bytes: Uint8Array | null): void {
    if (bytes === null || bytes.length > this.bytesLeft) return this.#full(path, `${folderLimits.bytes / 2 ** 20} MiB`);
    this.bytesLeft -= bytes.length;
    try {
      const content = plain(path, bytes);
      // By the content, since a checkout, an archive or a browser can lose the mode.
      const isProgram = /^(#!|\x7fELF)/.test(Buffer.from(content.subarray(0, 4)).toString('latin1'));
      this.#files.push({ path: path.normalize(), content, mode: isProgram ? 0o755 : 0o644 });
    } catch (error) {
      this.refuse(path, `It cannot be read: ${reasonOf(error)}.`);
    }
  }

  all(): FolderFiles {
    const files = this.#files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
    const paths = files.map(({ path }) => path.toLowerCase());
    const clashes = files.filter((_, index) =>
      paths.some((other, at) => at !== index && `${paths[index]}/`.startsWith(`${other}/`)),
    );
    for (const { path } of clashes)
      this.refuse(path, 'Another file has this path, apart from capitals.', 'Rename one.');
    return { files, problems: this.#problems };
  }

  #full(path: string, limit: string): void {
    this.#isFull = true;
    this.refuse(path, `A recipe can have at most ${limit}.`, 'Let the Dockerfile download what is large.');
  }
}

/** Text without a byte order mark, and with the line ends of Linux: a script does not run with others. */
function plain(path: string, bytes: Uint8Array): Uint8Array {
  if (isRecipeFile(path) || path === 'Dockerfile') return Buffer.from(decodeText(bytes).text);
  const text = textOf(bytes);
  return text === null ? bytes : Buffer.from(text.replace(/^\ufeff+/, '').replaceAll(/(?<!\r)\r+\n/g, '\n'));
}
