import { readFileSync, watch, type FSWatcher } from 'node:fs';
import { mkdir, open, readFile } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { removePath, renamePath } from '../file-in-use.ts';
import { createDamagedFilePath, describeDamagedFile } from './damaged-files.ts';
import { withProcessLock } from './process-lock.mjs';

/** How long to wait for another process, which only reads and writes one small file. */
const lockTimeoutMs = 10_000;

export interface StateFileOptions {
  /** The file's permissions. Default: only this user can read and write it. */
  readonly mode?: number;
  /**
   * Makes writing fail if the file's folder is missing, instead of creating the folder. Use it if someone may remove
   * the folder on purpose, so that a late write does not bring it back.
   */
  readonly requiresExistingFolder?: true;
}

/**
 * A file in the user's state folder. Writes are locked and atomic, because all of the user's processes share the file,
 * and any of them can be killed at any time.
 */
export class StateFile {
  readonly path: string;

  /** @param path its folder is created when needed, unless `requiresExistingFolder` is set */
  constructor(
    path: string,
    private readonly options: StateFileOptions = {},
  ) {
    this.path = resolve(path);
  }

  /**
   * Reads the file's text, without a byte order mark. Null if it does not exist.
   * @throws Error of the file system, so that an unreadable file is not mistaken for a missing one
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
   * Reads the file as JSON. Undefined if it does not exist. A file that is not JSON is moved aside, and the user is
   * told.
   * @throws Error of the file system
   */
  async readJson(): Promise<unknown> {
    const text = await this.read();
    if (text === null) return undefined;
    const value = tryParseJson(text);
    if (value !== undefined) return value;
    return this.#withLock(async () => {
      // Read it again under the lock, because another process may have replaced it meanwhile.
      const currentText = await this.read();
      if (currentText === null) return undefined;
      const currentValue = tryParseJson(currentText);
      if (currentValue !== undefined) return currentValue;
      await this.#backUpDamagedFile();
      await removePath(this.path);
      return undefined;
    });
  }

  /** Replaces the file atomically, so that a crash leaves either the old or the new content. */
  write(content: string | Uint8Array): Promise<void> {
    return this.#withLock(() => this.#writeAtomically(content));
  }

  /** Like {@link write}, but only if the file does not exist. @returns whether it was written */
  writeIfMissing(content: string | Uint8Array): Promise<boolean> {
    return this.#withLock(async () => {
      if ((await this.read()) !== null) return false;
      await this.#writeAtomically(content);
      return true;
    });
  }

  /** Removes the file, and any temporary file that a killed writer has left. Succeeds if they do not exist. */
  remove(): Promise<void> {
    return this.#withLock(async () => {
      for (const path of [this.path, `${this.path}.next`]) await removePath(path);
    });
  }

  /**
   * Reads and replaces the file under its lock.
   * @param transform receives the old text, and returns the new one. If it returns `isDamaged`, the old file is
   *   preserved under another name, and the user is told
   * @throws Error of the file system, or of `transform`. The file is then unchanged
   */
  update(transform: (text: string | null) => { readonly text: string; readonly isDamaged?: boolean }): Promise<void> {
    return this.#withLock(async () => {
      const { text, isDamaged = false } = transform(await this.read());
      if (isDamaged) await this.#backUpDamagedFile();
      await this.#writeAtomically(text);
    });
  }

  /**
   * Calls back after each change by any process, or never if the folder cannot be watched.
   * @returns a function that stops watching
   */
  watch(onChange: () => void): () => void {
    let watcher: FSWatcher | null = null;
    let isWanted = true;
    const startWatching = () => {
      if (!isWanted) return;
      watcher = watch(dirname(this.path), { persistent: false }, (_event, name) => {
        if (name === null || name === basename(this.path)) onChange();
      });
      watcher.on('error', () => undefined);
    };
    this.#ensureFolder()
      .then(startWatching)
      .catch(() => undefined);
    return () => {
      isWanted = false;
      watcher?.close();
    };
  }

  async #ensureFolder(): Promise<void> {
    if (this.options.requiresExistingFolder !== true) await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
  }

  async #withLock<T>(work: () => Promise<T>): Promise<T> {
    await this.#ensureFolder();
    const tooLong = () => new Error(`Another process has been writing ${this.path} for ${lockTimeoutMs / 1000} s.`);
    return withProcessLock(this.path, work, { limit: lockTimeoutMs, tooLong });
  }

  async #writeAtomically(content: string | Uint8Array, destinationPath = this.path): Promise<void> {
    // The temporary file always has the same name, so that the next writer removes what a killed one has left.
    const tempPath = `${this.path}.next`;
    await removePath(tempPath);
    const file = await open(tempPath, 'wx', this.options.mode ?? 0o600);
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await renamePath(tempPath, destinationPath);
  }

  async #backUpDamagedFile(): Promise<void> {
    const damagedPath = createDamagedFilePath(this.path);
    await this.#writeAtomically(await readFile(this.path), damagedPath);
    process.stderr.write(`${describeDamagedFile(damagedPath)}\n`);
  }
}

/** Reads a file's text as it is, including a byte order mark. Null if it cannot be read. */
export function tryReadTextSync(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}

/** Splits a text into its non-empty lines. */
export const splitNonEmptyLines = (text: string | null): readonly string[] =>
  (text ?? '').split(/\r?\n/).filter((line) => line.trim() !== '');

/** Parses a JSON text. Undefined if it is not valid. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
