import * as v from 'valibot';
import { tryParseJson, StateFile } from '../../../lib/state/state-file.ts';

/** A user's stored progress in one walkthrough. */
const progressSchema = v.object({
  /** The lab in which the walkthrough was last used. */
  lab: v.nullable(v.string()),
  /** The id of that lab. Missing in progress from an earlier release. */
  labId: v.optional(v.string()),
  /** The ID of the step that was last shown. */
  step: v.string(),
  /** The index of `step` in the walkthrough. */
  at: v.number(),
  /** The index of the step to which the user last skipped, without completing the steps before it. */
  reached: v.optional(v.number()),
  /** The IDs of the steps that were completed, in any lab. */
  done: v.array(v.string()),
  /** The indexes of the chosen answers, by the ID of the question. */
  answers: v.record(v.string(), v.array(v.number())),
  /** For a walkthrough that is not shipped with Quorate: the checks whose commands the user has allowed to run. */
  confirmed: v.optional(v.array(v.string())),
  /** The node for which each variable such as `leader` stands. Missing in progress from an earlier release. */
  found: v.optional(v.record(v.string(), v.string())),
});
export type WalkthroughProgress = v.InferOutput<typeof progressSchema>;

/** The schema of the file. It is loose, so that keys which a later version has added are preserved. */
const fileSchema = v.looseObject({ version: v.literal(1), walkthroughs: v.record(v.string(), v.unknown()) });
const laterVersionSchema = v.object({ version: v.pipe(v.number(), v.gtValue(1)) });

/** The progress in all walkthroughs, by the name of the walkthrough. */
export type AllProgress = Readonly<Record<string, WalkthroughProgress>>;

/**
 * Stores the user's progress in all walkthroughs in one JSON file, which all running instances of Quorate read and
 * write.
 */
export class ProgressStore {
  readonly #listeners = new Set<(allProgress: AllProgress) => void>();
  /** The end of the queue of writes. It never rejects. */
  #writeQueue: Promise<void> = Promise.resolve();
  readonly #file: StateFile;
  #unwatch: (() => void) | null = null;

  /** @param path the absolute path of the file */
  constructor(path: string) {
    this.#file = new StateFile(path);
  }

  /** Returns the progress in all walkthroughs, after this instance's pending writes. */
  async readAll(): Promise<AllProgress> {
    await this.#writeQueue;
    // An unreadable file counts as empty here. The next `save` reports the error.
    return parseFile(await this.#file.read().catch(() => null)).walkthroughs;
  }

  /**
   * Stores the progress in one walkthrough; null removes it.
   * @throws Error of the file system if the file cannot be written, or an Error if a later version of Quorate wrote it
   */
  save(name: string, progress: WalkthroughProgress | null): Promise<void> {
    const write = async () => {
      let walkthroughs: AllProgress = {};
      await this.#file.update((text) => {
        if (v.is(laterVersionSchema, tryParseJson(text ?? '')))
          throw new Error(`${this.#file.path} was written by a later version of Quorate, so it is not changed.`);
        const { wholeFile, isDamaged, walkthroughs: storedEntries } = parseFile(text);
        const { [name]: previousEntry, ...otherEntries } = storedEntries;
        walkthroughs =
          progress === null
            ? otherEntries
            : { ...detachLab(otherEntries, progress.lab), [name]: { ...pickUnknownKeys(previousEntry), ...progress } };
        return { text: `${JSON.stringify({ ...wholeFile, version: 1, walkthroughs }, null, 2)}\n`, isDamaged };
      });
      for (const listener of this.#listeners) listener(walkthroughs);
    };
    const thisWrite = this.#writeQueue.then(write);
    this.#writeQueue = thisWrite.catch(() => undefined);
    return thisWrite;
  }

  /** Resolves when all pending writes are done. */
  flush(): Promise<void> {
    return this.#writeQueue;
  }

  /** Calls `onChange` after each change, including those by other instances. Returns a function that unsubscribes. */
  watch(onChange: (allProgress: AllProgress) => void): () => void {
    this.#listeners.add(onChange);
    this.#unwatch ??= this.#file.watch(() => void this.#notify());
    return () => {
      this.#listeners.delete(onChange);
      if (this.#listeners.size > 0) return;
      this.#unwatch?.();
      this.#unwatch = null;
    };
  }

  async #notify(): Promise<void> {
    const allProgress = await this.readAll();
    for (const listener of this.#listeners) listener(allProgress);
  }
}

/** Parses the file and returns every valid entry, so that one damaged entry does not lose the others. */
function parseFile(text: string | null): {
  readonly walkthroughs: AllProgress;
  readonly wholeFile: object;
  readonly isDamaged: boolean;
} {
  const file = v.safeParse(fileSchema, tryParseJson(text ?? ''));
  if (!file.success) return { walkthroughs: {}, wholeFile: {}, isDamaged: text !== null };
  const entries = Object.entries(file.output.walkthroughs);
  const validEntries = entries.flatMap(([name, entry]) =>
    v.is(progressSchema, entry) ? [[name, entry] as const] : [],
  );
  return {
    walkthroughs: Object.fromEntries(validEntries),
    wholeFile: file.output,
    isDamaged: validEntries.length < entries.length,
  };
}

/** Returns the keys of an entry that a later version of Quorate has added, so that they are written back. */
const pickUnknownKeys = (progress: WalkthroughProgress | undefined): object =>
  Object.fromEntries(Object.entries(progress ?? {}).filter(([key]) => !(key in progressSchema.entries)));

/** Detaches a lab from all these walkthroughs, because a lab has only one walkthrough at a time. */
function detachLab(allProgress: AllProgress, lab: string | null): Record<string, WalkthroughProgress> {
  const entries = Object.entries(allProgress).map(([name, progress]) => [
    name,
    lab !== null && progress.lab === lab ? { ...progress, lab: null } : progress,
  ]);
  return Object.fromEntries(entries) as Record<string, WalkthroughProgress>;
}
