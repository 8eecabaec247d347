import * as v from 'valibot';
import { parsed, StateFile } from '../../../lib/state/state-file.ts';

/** How far a user is in a walkthrough. */
const progressSchema = v.object({
  /** The lab it was last used in. */
  lab: v.nullable(v.string()),
  /** Id of the step that was last shown. */
  step: v.string(),
  /** Its index. */
  at: v.number(),
  /** The index of the step that the last jump went to. */
  reached: v.optional(v.number()),
  /** Ids of the steps that were complete, in any lab. */
  done: v.array(v.string()),
  /** Indices of the choices that were made, by the id of the question. */
  answers: v.record(v.string(), v.array(v.number())),
  /** For a file that is not part of Quorate: the conditions with commands that the user has confirmed. */
  confirmed: v.optional(v.array(v.string())),
  /** The nodes that were found for names such as `leader`. Missing in what the release wrote. */
  found: v.optional(v.record(v.string(), v.string())),
});
export type Progress = v.InferOutput<typeof progressSchema>;

/** Keys that a later version has added are kept. */
const fileSchema = v.looseObject({ version: v.literal(1), walkthroughs: v.record(v.string(), v.unknown()) });
const laterSchema = v.object({ version: v.pipe(v.number(), v.gtValue(1)) });

export type AllProgress = Readonly<Record<string, Progress>>;

/**
 * The progress of this user in all walkthroughs: one JSON file, which all running instances of Quorate read and write.
 */
export class ProgressStore {
  readonly #listeners = new Set<(all: AllProgress) => void>();
  #writing: Promise<void> = Promise.resolve();
  readonly #file: StateFile;
  #unwatch: (() => void) | null = null;

  /** @param path absolute */
  constructor(path: string) {
    this.#file = new StateFile(path);
  }

  /** By the name of the walkthrough, with all changes that this instance has asked for. */
  async all(): Promise<AllProgress> {
    await this.#writing;
    // The next `keep` reports why the file cannot be read.
    return readFile(await this.#file.read().catch(() => null)).walkthroughs;
  }

  /**
   * Changes the progress in one walkthrough; null removes it.
   * @throws Error of the file system if it cannot be written, or if a later version of Quorate wrote the file
   */
  keep(name: string, progress: Progress | null): Promise<void> {
    const write = async () => {
      let walkthroughs: AllProgress = {};
      await this.#file.change((text) => {
        if (v.is(laterSchema, parsed(text ?? '')))
          throw new Error(`${this.#file.path} was written by a later version of Quorate, so it is not changed.`);
        const { rest, isDamaged, ...before } = readFile(text);
        const { [name]: own, ...others } = before.walkthroughs;
        walkthroughs =
          progress === null
            ? others
            : { ...withoutLab(others, progress.lab), [name]: { ...laterKeys(own), ...progress } };
        return { text: `${JSON.stringify({ ...rest, version: 1, walkthroughs }, null, 2)}\n`, isDamaged };
      });
      for (const listener of this.#listeners) listener(walkthroughs);
    };
    const writing = this.#writing.then(write);
    this.#writing = writing.catch(() => undefined);
    return writing;
  }

  /** Resolves when everything is written. */
  written(): Promise<void> {
    return this.#writing;
  }

  /** Calls back after each change, also those by other instances. Returns a function that stops this. */
  watch(onChange: (all: AllProgress) => void): () => void {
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
    const all = await this.all();
    for (const listener of this.#listeners) listener(all);
  }
}

/** Everything that can be read. One damaged entry does not take the others with it. */
function readFile(text: string | null): {
  readonly walkthroughs: AllProgress;
  readonly rest: object;
  readonly isDamaged: boolean;
} {
  const file = v.safeParse(fileSchema, parsed(text ?? ''));
  if (!file.success) return { walkthroughs: {}, rest: {}, isDamaged: text !== null };
  const entries = Object.entries(file.output.walkthroughs);
  const whole = entries.flatMap(([name, one]) => (v.is(progressSchema, one) ? [[name, one] as const] : []));
  return { walkthroughs: Object.fromEntries(whole), rest: file.output, isDamaged: whole.length < entries.length };
}

const laterKeys = (progress: Progress | undefined): object =>
  Object.fromEntries(Object.entries(progress ?? {}).filter(([key]) => !(key in progressSchema.entries)));

/** A lab has one walkthrough at a time, so the others no longer use it. */
function withoutLab(all: AllProgress, lab: string | null): Record<string, Progress> {
  const entries = Object.entries(all).map(([name, progress]) => [
    name,
    lab !== null && progress.lab === lab ? { ...progress, lab: null } : progress,
  ]);
  return Object.fromEntries(entries) as Record<string, Progress>;
}
