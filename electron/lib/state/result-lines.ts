import { join } from 'node:path';
import * as v from 'valibot';
import { linesOf, parsed, StateFile, textAt } from './state-file.ts';

/** The file with the results of all trials. It has this name since the first release. @param state the state folder */
export const resultsFile = (state: string): string => join(state, 'drills.jsonl');

/** A kind of results. Lines of other kinds fail its schema. */
interface ResultKind<T> {
  readonly schema: v.GenericSchema<unknown, T> & { readonly entries: v.ObjectEntries };
  /** How many are stored. */
  readonly most: number;
  /** A result replaces an earlier one with the same key. */
  readonly keyOf: (result: T) => string;
}

/** The results of one kind in a file of JSON lines that all processes of the user share. */
export class ResultLines<T extends { readonly at: number }> {
  readonly #file: StateFile;
  readonly #listeners = new Set<() => void>();
  #last: { readonly text: string | null; readonly results: readonly T[] } | undefined;

  /** @param path absolute */
  constructor(
    path: string,
    private readonly kind: ResultKind<T>,
  ) {
    this.#file = new StateFile(path);
  }

  /** Newest first, as they are now. Skips lines that cannot be read. */
  list(): readonly T[] {
    const text = textAt(this.#file.path)?.replace(/^\uFEFF/, '') ?? null;
    if (this.#last?.text !== text) this.#last = { text, results: this.#resultsIn(text) };
    return this.#last.results;
  }

  /** Passes on the list now and after each change by any process. @returns a function that stops it */
  watch(onList: (results: readonly T[]) => void): () => void {
    onList(this.list());
    return this.onChange(() => onList(this.list()));
  }

  /** Calls back after any process has changed a result of this kind. @returns a function that stops it */
  onChange(listener: () => void): () => void {
    let last = JSON.stringify(this.list());
    const look = () => {
      const before = last;
      last = JSON.stringify(this.list());
      if (last !== before) listener();
    };
    this.#listeners.add(look);
    const unwatch = this.#file.watch(look);
    return () => {
      this.#listeners.delete(look);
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
   * Changes a result while no other process does. Does nothing if there is none with this key.
   * @throws Error of the file system
   */
  update(key: string, change: (result: T) => T): Promise<void> {
    return this.#replace(key, (old) => old && change(old));
  }

  /** Succeeds if there is none with this key. @throws Error of the file system */
  remove(key: string): Promise<void> {
    return this.#replace(key, () => undefined);
  }

  async #replace(key: string, next: (old: T | undefined) => T | undefined): Promise<void> {
    const { schema, most, keyOf } = this.kind;
    // A line with other keys is from a later version.
    const exact = v.strictObject(schema.entries);
    const isOwn = (stored: unknown): stored is T => v.is(exact, stored);
    await this.#file.change((text) => {
      let replaced: T | undefined;
      const others = linesOf(text).filter((line) => {
        const stored = parsed(line);
        if (!isOwn(stored) || keyOf(stored) !== key) return true;
        replaced = stored;
        return false;
      });
      const added = next(replaced);
      const lines = added === undefined ? others : [...others, JSON.stringify(added)];
      const whole = lines.filter((line) => parsed(line) !== undefined);
      const old = new Set(whole.filter((line) => isOwn(parsed(line))).slice(0, -most));
      const rest = whole.filter((line) => !old.has(line));
      return { text: rest.map((line) => `${line}\n`).join(''), isDamaged: whole.length < lines.length };
    });
    for (const look of this.#listeners) look();
  }

  #resultsIn(text: string | null): readonly T[] {
    const results = new Map<string, T>();
    for (const line of linesOf(text)) {
      const read = v.safeParse(this.kind.schema, parsed(line));
      if (read.success) results.set(this.kind.keyOf(read.output), read.output);
    }
    return [...results.values()].toSorted((a, b) => b.at - a.at).slice(0, this.kind.most);
  }
}
