import { join } from 'node:path';
import * as v from 'valibot';
import { splitNonEmptyLines, tryParseJson, StateFile, tryReadTextSync } from './state-file.ts';

/**
 * Returns the path of the file that stores the results of all kinds of trial. It is named after drills because released
 * versions use that name.
 */
export const getResultsFilePath = (stateFolder: string): string => join(stateFolder, 'drills.jsonl');

/** One kind of result. Lines of other kinds must fail its schema. */
interface ResultKind<T> {
  readonly schema: v.GenericSchema<unknown, T> & { readonly entries: v.ObjectEntries };
  /** The maximum number of results that are stored. */
  readonly maxCount: number;
  /** Returns a result's key. A result replaces an earlier one with the same key. */
  readonly keyOf: (result: T) => string;
}

/** Stores the results of one kind in a JSON Lines file, which other kinds and all of the user's processes share. */
export class ResultLines<T extends { readonly at: number }> {
  readonly #file: StateFile;
  readonly #listeners = new Set<() => void>();
  #cache: { readonly text: string | null; readonly results: readonly T[] } | undefined;

  /** @param path the absolute path of the file */
  constructor(
    path: string,
    private readonly kind: ResultKind<T>,
  ) {
    this.#file = new StateFile(path);
  }

  /** Reads the current results, newest first. Skips lines that cannot be parsed. */
  list(): readonly T[] {
    const text = tryReadTextSync(this.#file.path)?.replace(/^\uFEFF/, '') ?? null;
    if (this.#cache?.text !== text) this.#cache = { text, results: this.#parseResults(text) };
    return this.#cache.results;
  }

  /**
   * Calls `onList` with the current list, and again after each change by any process.
   * @returns a function that stops watching
   */
  watch(onList: (results: readonly T[]) => void): () => void {
    onList(this.list());
    return this.onChange(() => onList(this.list()));
  }

  /** Calls back after any process has changed a result of this kind. @returns a function that stops watching */
  onChange(listener: () => void): () => void {
    let lastJson = JSON.stringify(this.list());
    const checkForChange = () => {
      const previousJson = lastJson;
      lastJson = JSON.stringify(this.list());
      if (lastJson !== previousJson) listener();
    };
    this.#listeners.add(checkForChange);
    const unwatch = this.#file.watch(checkForChange);
    return () => {
      this.#listeners.delete(checkForChange);
      unwatch();
    };
  }

  /**
   * Adds or replaces a result, and drops the oldest ones. Lines of other kinds and of later versions stay.
   * @throws Error of the file system
   */
  add(result: T): Promise<void> {
    return this.#replace(this.kind.keyOf(result), () => result);
  }

  /**
   * Changes a result under the file's lock. Does nothing if there is none with this key.
   * @throws Error of the file system
   */
  update(key: string, change: (result: T) => T): Promise<void> {
    return this.#replace(key, (old) => (old === undefined ? undefined : change(old)));
  }

  /** Removes a result. Succeeds if there is none with this key. @throws Error of the file system */
  remove(key: string): Promise<void> {
    return this.#replace(key, () => undefined);
  }

  /**
   * Rewrites the file: removes the line of the result with this key, and appends the new result, if there is one.
   * Lines that are not JSON are dropped, and so are all but the last `maxCount` results of this kind.
   */
  async #replace(key: string, computeNewResult: (old: T | undefined) => T | undefined): Promise<void> {
    const { schema, maxCount, keyOf } = this.kind;
    // A line with additional fields is from a later version, and is left alone.
    const exactSchema = v.strictObject(schema.entries);
    const isOfThisKind = (stored: unknown): stored is T => v.is(exactSchema, stored);
    await this.#file.update((text) => {
      let oldResult: T | undefined;
      const otherLines = splitNonEmptyLines(text).filter((line) => {
        const stored = tryParseJson(line);
        if (!isOfThisKind(stored) || keyOf(stored) !== key) return true;
        oldResult = stored;
        return false;
      });
      const newResult = computeNewResult(oldResult);
      const lines = newResult === undefined ? otherLines : [...otherLines, JSON.stringify(newResult)];
      const validLines = lines.filter((line) => tryParseJson(line) !== undefined);
      const expiredLines = new Set(validLines.filter((line) => isOfThisKind(tryParseJson(line))).slice(0, -maxCount));
      const retainedLines = validLines.filter((line) => !expiredLines.has(line));
      return { text: retainedLines.map((line) => `${line}\n`).join(''), isDamaged: validLines.length < lines.length };
    });
    for (const checkForChange of this.#listeners) checkForChange();
  }

  #parseResults(text: string | null): readonly T[] {
    const results = new Map<string, T>();
    for (const line of splitNonEmptyLines(text)) {
      const parsed = v.safeParse(this.kind.schema, tryParseJson(line));
      if (parsed.success) results.set(this.kind.keyOf(parsed.output), parsed.output);
    }
    return [...results.values()].toSorted((a, b) => b.at - a.at).slice(0, this.kind.maxCount);
  }
}
