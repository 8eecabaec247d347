import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { removePath, renamePath } from '../file-in-use.ts';
import type { TarFile } from '../tar.ts';

/**
 * Replaces a folder with these files, which only the user can read. If the process is killed, the folder is either
 * complete or missing. The caller must hold a lock.
 * @param draft the temporary folder. Always pass the same path, so that the next writer removes what a killed one has
 *   left
 */
export async function writeFolder(folder: string, draft: string, files: readonly TarFile[]): Promise<void> {
  for (const old of [draft, folder]) await removePath(old);
  for (const { path, content, mode } of files) {
    await mkdir(dirname(join(draft, path)), { recursive: true, mode: 0o700 });
    await writeFile(join(draft, path), content, { mode: mode & 0o700, flush: true });
  }
  await renamePath(draft, folder);
}
