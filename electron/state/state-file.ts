import { randomUUID } from 'node:crypto';
import { watch, type FSWatcher } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { withProcessLock } from './process-lock.mjs';

/** Milliseconds to wait for another process, which only reads and writes one small file. */
const lockLimit = 10_000;

const damagedName = /\.damaged-\d{8}T\d{6}-\w+$/;

/** A file in the user's state folder. All processes of the user share it, and any of them can be killed at any time. */
export class StateFile {
  /** @param path absolute; missing folders are created */
  constructor(readonly path: string) {}

  /** Its text, without a byte order mark. Null if it does not exist. @throws Error of the file system: a file that cannot be read is not empty */
  async read(): Promise<string | null> {
    try {
      return (await readFile(this.path, 'utf8')).replace(/^\uFEFF/, '');
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
      throw error;
    }
  }

  /** Replaces the file in one step, so that a crash leaves the old or the new one. Only this user can read it. */
  write(content: string | Uint8Array): Promise<void> {
    return this.#locked(() => this.#replace(content));
  }

  /**
   * Reads and replaces the file while no other process does.
   * @param change gets the text, and returns the new one. With `isDamaged`, the old file is kept beside it, and the user is told
   * @throws Error of the file system, or of `change`. The file is then unchanged
   */
  change(change: (text: string | null) => { readonly text: string; readonly isDamaged?: boolean }): Promise<void> {
    return this.#locked(async () => {
      const { text, isDamaged = false } = change(await this.read());
      if (isDamaged) await this.#keepAside();
      await this.#replace(text);
    });
  }

  /** Calls back after each change by any process. If the folder cannot be watched, it never does. @returns a function that stops this */
  watch(onChange: () => void): () => void {
    let watcher: FSWatcher | null = null;
    let isOpen = true;
    const start = () => {
      if (!isOpen) return;
      watcher = watch(dirname(this.path), { persistent: false }, (_event, name) => {
        if (name === null || name === basename(this.path)) onChange();
      });
      watcher.on('error', () => undefined);
    };
    this.#makeFolder()
      .then(start)
      .catch(() => undefined);
    return () => {
      isOpen = false;
      watcher?.close();
    };
  }

  async #makeFolder(): Promise<void> {
    await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
  }

  async #locked(work: () => Promise<void>): Promise<void> {
    await this.#makeFolder();
    const tooLong = () => new Error(`Another process has been writing ${this.path} for ${lockLimit / 1000} s.`);
    await withProcessLock(this.path, work, { limit: lockLimit, tooLong });
  }

  async #replace(content: string | Uint8Array, path = this.path): Promise<void> {
    // Always the same name, so that the next writer removes what a killed one has left.
    const next = `${this.path}.next`;
    await rm(next, { force: true });
    const file = await open(next, 'wx', 0o600);
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(next, path);
  }

  async #keepAside(): Promise<void> {
    const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, '');
    const aside = `${this.path}.damaged-${time}-${randomUUID().slice(0, 4)}`;
    await this.#replace(await readFile(this.path), aside);
    process.stderr.write(`${damagedWords(aside)}\n`);
  }
}

/** The damaged files that were kept in a folder. */
export async function damagedFiles(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => damagedName.test(name)).map((name) => join(folder, name));
}

/** Tells the user about one of {@link damagedFiles}. */
export const damagedWords = (aside: string): string =>
  `${basename(aside).replace(damagedName, '')} was damaged. What could be read was kept, and the old file is now ${aside}`;

/** The value of a JSON text. Undefined if it is not one. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
