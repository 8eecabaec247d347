import * as v from 'valibot';
import { linesOf, parsed, StateFile } from '../../state/state-file.ts';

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
  readonly #listeners = new Set<(results: readonly T[]) => void>();
  #unwatch: (() => void) | null = null;
  #lastList = '';

  /** @param path absolute */
  constructor(
    path: string,
    private readonly kind: ResultKind<T>,
  ) {
    this.#file = new StateFile(path);
  }

  /** Newest first. Skips lines that cannot be read. */
  async list(): Promise<readonly T[]> {
    const results = new Map<string, T>();
    // The next `add` reports why the file cannot be read.
    for (const line of linesOf(await this.#file.read().catch(() => null))) {
      const read = v.safeParse(this.kind.schema, parsed(line));
      if (read.success) results.set(this.kind.keyOf(read.output), read.output);
    }
    return [...results.values()].toSorted((a, b) => b.at - a.at).slice(0, this.kind.most);
  }

  /** Passes on the list now and after each change by any process. @returns a function that stops it */
  watch(onList: (results: readonly T[]) => void): () => void {
    this.#listeners.add(onList);
    void this.list().then((results) => {
      if (this.#listeners.has(onList)) onList(results);
    });
    this.#unwatch ??= this.#file.watch(() => void this.#notify());
    return () => {
      this.#listeners.delete(onList);
      if (this.#listeners.size > 0) return;
      this.#unwatch?.();
      this.#unwatch = null;
    };
  }

  /** Adds or replaces a result, and drops the oldest ones. Lines of other kinds and of later versions stay. @throws Error of the file system */
  protected async add(result: T): Promise<void> {
    const { schema, most, keyOf } = this.kind;
    // A line with other keys is from a later version.
    const exact = v.strictObject(schema.entries);
    const isOwn = (stored: unknown): stored is T => v.is(exact, stored);
    await this.#file.change((text) => {
      const others = linesOf(text).filter((line) => {
        const stored = parsed(line);
        return !(isOwn(stored) && keyOf(stored) === keyOf(result));
      });
      const lines = [...others, JSON.stringify(result)];
      const whole = lines.filter((line) => parsed(line) !== undefined);
      const old = new Set(whole.filter((line) => isOwn(parsed(line))).slice(0, -most));
      const rest = whole.filter((line) => !old.has(line));
      return { text: `${rest.join('\n')}\n`, isDamaged: whole.length < lines.length };
    });
    await this.#notify();
  }

  async #notify(): Promise<void> {
    const results = await this.list();
    const text = JSON.stringify(results);
    if (text === this.#lastList) return;
    this.#lastList = text;
    for (const listener of this.#listeners) listener(results);
  }
}
