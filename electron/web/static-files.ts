import { readFile, realpath } from 'node:fs/promises';
import { extname, relative, resolve, sep } from 'node:path';

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.woff2': 'font/woff2',
};

export interface StaticFile {
  readonly body: Buffer;
  readonly type: string;
}

/**
 * Reads the requested file from `folder`; `/` means `index.html`. Returns null if there is no such file, its type is
 * unknown, or it is outside the folder after decoding the path and resolving links.
 * @param folder absolute path
 * @param target as in the request line, e.g. `/assets/index.js?v=1`
 */
export async function readStaticFile(folder: string, target: string): Promise<StaticFile | null> {
  const path = decodePath(target);
  if (path === null) return null;
  const type = contentTypes[extname(path === '/' ? 'index.html' : path)];
  if (type === undefined) return null;
  try {
    const root = await realpath(folder);
    const file = await realpath(resolve(root, `.${path === '/' ? '/index.html' : path}`));
    const relativePath = relative(root, file);
    const isOutsideFolder = relativePath === '..' || relativePath.startsWith(`..${sep}`);
    if (relativePath === '' || isOutsideFolder) return null;
    return { body: await readFile(file), type };
  } catch (error) {
    // There is no such file, or it is a directory.
    if (isFileError(error)) return null;
    throw error;
  }
}

/**
 * Decodes the path of a request. Returns null if it is invalid, or contains `..`, a backslash, a NUL or a doubly
 * encoded character.
 */
function decodePath(target: string): string | null {
  const [encoded = ''] = target.split(/[?#]/, 1);
  let path: string;
  try {
    path = decodeURIComponent(encoded);
  } catch {
    return null;
  }
  const isSafe = path.startsWith('/') && !/[\\\0%]/.test(path) && !path.split('/').includes('..');
  return isSafe ? path : null;
}

function isFileError(error: unknown): boolean {
  return error instanceof Error && 'code' in error && ['ENOENT', 'ENOTDIR', 'EISDIR'].includes(String(error.code));
}
