import { readFileSync, watch, type FSWatcher } from 'node:fs';
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { asideName, damagedWords } from './damaged-files.ts';
import { withProcessLock } from './process-lock.mjs';

/** Milliseconds to wait for another process, which only reads and writes one small file. */
const lockLimit = 10_000;

export interface StateFileOptions {
  /** Default: only this user can read and write it. */
  readonly mode?: number;
  /** Writing fails if its folder is missing. For a folder whose removal means that the thing it describes is gone. */
  readonly needsFolder?: true;
}

/** A file in the user's state folder. All processes of the user share it, and any of them can be killed at any time. */
export class StateFile {
  readonly path: string;

  /** @param path missing folders are created */
  constructor(
    path: string,
    private readonly options: StateFileOptions = {},
  ) {
    this.path = resolve(path);
  }

  /**
   * Its text, without a byte order mark. Null if it does not exist.
   * @throws Error of the file system: a file that cannot be read is not empty
   */
  async read(): Promise<string | null> {
    try {
      return (await readFile(this.path, 'utf8')).replace(/^\uFEFF/, '');
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
      throw error;
    }
  }

  /**
   * The value of a JSON file. Undefined if there is none. A file that is not JSON is moved aside, and the user is told.
   * @throws Error of the file system
   */
  async readJson(): Promise<unknown> {
    const text = await this.read();
    if (text === null) return undefined;
    const value = parsed(text);
    if (value !== undefined) return value;
    return this.#locked(async () => {
      // Another process may have replaced it meanwhile.
      const now = await this.read();
      if (now === null || parsed(now) !== undefined) return now === null ? undefined : parsed(now);
      await this.#keepAside();
      await rm(this.path);
      return undefined;
    });
  }

  /** Replaces the file in one step, so that a crash leaves the old or the new one. */
  write(content: string | Uint8Array): Promise<void> {
    return this.#locked(() => this.#replace(content));
  }

  /** Like {@link write}, but only if the file does not exist. @returns whether it was written */
  create(content: string | Uint8Array): Promise<boolean> {
    return this.#locked(async () => {
      if ((await this.read()) !== null) return false;
      await this.#replace(content);
      return true;
    });
  }

  /** Removes the file, and what a killed writer has left of it. Succeeds if there is none. */
  remove(): Promise<void> {
    return this.#locked(async () => {
      for (const path of [this.path, `${this.path}.next`]) await rm(path, { force: true });
    });
  }

  /**
   * Reads and replaces the file while no other process does.
   * @param change gets the text, and returns the new one. With `isDamaged`, the old file is kept beside it, and the
   *   user is told
   * @throws Error of the file system, or of `change`. The file is then unchanged
   */
  change(change: (text: string | null) => { readonly text: string; readonly isDamaged?: boolean }): Promise<void> {
    return this.#locked(async () => {
      const { text, isDamaged = false } = change(await this.read());
      if (isDamaged) await this.#keepAside();
      await this.#replace(text);
    });
  }

  /**
   * Calls back after each change by any process. If the folder cannot be watched, it never does.
   * @returns a function that stops this
   */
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
    if (this.options.needsFolder !== true) await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
  }

  async #locked<T>(work: () => Promise<T>): Promise<T> {
    await this.#makeFolder();
    const tooLong = () => new Error(`Another process has been writing ${this.path} for ${lockLimit / 1000} s.`);
    return withProcessLock(this.path, work, { limit: lockLimit, tooLong });
  }

  async #replace(content: string | Uint8Array, path = this.path): Promise<void> {
    // Always the same name, so that the next writer removes what a killed one has left.
    const next = `${this.path}.next`;
    await rm(next, { force: true });
    const file = await open(next, 'wx', this.options.mode ?? 0o600);
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(next, path);
  }

  async #keepAside(): Promise<void> {
    const aside = asideName(this.path);
    await this.#replace(await readFile(this.path), aside);
    process.stderr.write(`${damagedWords(aside)}\n`);
  }
}

/** The text of a file as it is, also with a byte order mark. Null if it cannot be read. */
export function textAt(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}

/** The lines of a file that are not empty. */
export const linesOf = (text: string | null): readonly string[] =>
  (text ?? '').split(/\r?\n/).filter((line) => line.trim() !== '');

/** The value of a JSON text. Undefined if it is not one. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
