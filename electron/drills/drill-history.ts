import { join } from 'node:path';
import * as v from 'valibot';
import {
  storedDrill,
  storedResult,
  maxStoredDrills,
  type DrillView,
  type StoredDrill,
} from '../../shared/model/drill.ts';
import { linesOf, parsed, StateFile } from '../state/state-file.ts';
import { stateFolder } from '../lib/user-folders.ts';

/** The file with the results of this user's drills. They are not stored in the engine, because they outlive their labs. */
export const drillsFile = (host: Parameters<typeof stateFolder>[0]): string => join(stateFolder(host), 'drills.jsonl');

/** The results of drills: one JSON line each, in a file that all processes of the user share. */
export class DrillHistory {
  readonly #file: StateFile;
  readonly #listeners = new Set<(drills: readonly StoredDrill[]) => void>();
  #unwatch: (() => void) | null = null;
  #lastList = '';

  /** @param path absolute */
  constructor(path: string) {
    this.#file = new StateFile(path);
  }

  /** Adds a result or replaces that of the same drill, and drops the oldest beyond {@link maxStoredDrills}. Lines of later versions stay. @throws Error of the file system */
  async keep(drill: DrillView): Promise<void> {
    const kept = storedResult(drill);
    if (kept === null) return;
    await this.#file.change((text) => {
      const others = linesOf(text).filter((line) => {
        const stored = parsed(line);
        return !(v.is(exactDrill, stored) && stored.lab === kept.lab && stored.at === kept.at);
      });
      const lines = [...others, JSON.stringify(kept)];
      const whole = lines.filter((line) => parsed(line) !== undefined);
      const old = new Set(whole.filter((line) => v.is(exactDrill, parsed(line))).slice(0, -maxStoredDrills));
      const rest = whole.filter((line) => !old.has(line));
      return { text: `${rest.join('\n')}\n`, isDamaged: whole.length < lines.length };
    });
    await this.#notify();
  }

  /** Newest first, at most {@link maxStoredDrills}. Skips lines that cannot be read. */
  async list(): Promise<readonly StoredDrill[]> {
    const drills = new Map<string, StoredDrill>();
    // The next `keep` reports why the file cannot be read.
    for (const line of linesOf(await this.#file.read().catch(() => null))) {
      const read = v.safeParse(storedDrill, parsed(line));
      if (read.success) drills.set(`${read.output.lab} ${read.output.at}`, read.output);
    }
    return [...drills.values()].toSorted((a, b) => b.at - a.at).slice(0, maxStoredDrills);
  }

  /** Passes on the list now and after each change by any process. @returns a function that stops it */
  watch(onList: (drills: readonly StoredDrill[]) => void): () => void {
    this.#listeners.add(onList);
    void this.list().then((drills) => {
      if (this.#listeners.has(onList)) onList(drills);
    });
    this.#unwatch ??= this.#file.watch(() => void this.#notify());
    return () => {
      this.#listeners.delete(onList);
      if (this.#listeners.size > 0) return;
      this.#unwatch?.();
      this.#unwatch = null;
    };
  }

  async #notify(): Promise<void> {
    const drills = await this.list();
    const text = JSON.stringify(drills);
    if (text === this.#lastList) return;
    this.#lastList = text;
    for (const listener of this.#listeners) listener(drills);
  }
}

/** A line with other keys is from a later version. */
const exactDrill = v.strictObject(storedDrill.entries);
