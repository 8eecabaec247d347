import { join } from 'node:path';
import { toWireError, type WireError } from '../../../../shared/errors.ts';
import type { HistoryEntry, LabHistory } from '../../../../shared/model/history.ts';
import { StateFile } from '../../../lib/state/state-file.ts';
import { entriesOf, withEntry } from './history-file.ts';

/**
 * Milliseconds for which the progress of a running change is collected before it is written. Its end is written at
 * once.
 */
const progressDelay = 500;

/** Milliseconds between two looks at whether the process of a running change still exists. */
const aliveInterval = 2000;

/** The command history of all labs: a file for each in a folder that all processes of the user share. */
export class History {
  /** What is not written yet, by the id of the entry. */
  readonly #waiting = new Map<string, { readonly lab: string; readonly entry: HistoryEntry }>();
  readonly #errors = new Map<string, WireError>();
  readonly #watchers = new Set<{ readonly lab: string; readonly look: () => void }>();
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> = Promise.resolve();

  /** @param folder absolute */
  constructor(private readonly folder: string) {}

  /**
   * Adds an entry, or replaces the one with its id. Never throws: a change does not fail because its history cannot be
   * written.
   */
  keep(lab: string, entry: HistoryEntry): void {
    this.#waiting.set(entry.id, { lab, entry });
    if (entry.state !== 'running') void this.written();
    else this.#timer ??= setTimeout(() => void this.written(), progressDelay).unref();
  }

  /** Removes the history of a lab, if it no longer exists. */
  forget(lab: string, isGone: () => Promise<boolean>): void {
    void this.written();
    this.#queue(lab, async (file) => ((await isGone()) ? file.remove() : undefined));
  }

  /** Writes what is waiting, and resolves when everything is written. */
  written(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const { lab, entry } of this.#waiting.values())
      this.#queue(lab, (file) => file.change((text) => withEntry(text, entry)));
    this.#waiting.clear();
    return this.#writing;
  }

  async read(lab: string): Promise<LabHistory> {
    try {
      const entries = entriesOf(await this.#file(lab).read());
      const error = this.#errors.get(lab);
      return error === undefined ? { entries } : { entries, error };
    } catch (thrown) {
      return { entries: [], error: failure('read', thrown) };
    }
  }

  /** Passes on the history now, and after each change by any process. @returns a function that stops this */
  watch(lab: string, onHistory: (history: LabHistory) => void): () => void {
    let last = '';
    let again: NodeJS.Timeout | undefined;
    let looking = Promise.resolve();
    const pass = async () => {
      const history = await this.read(lab);
      if (!this.#watchers.has(watcher)) return;
      clearTimeout(again);
      if (history.entries.some(({ state }) => state === 'running')) again = setTimeout(look, aliveInterval).unref();
      const text = JSON.stringify(history);
      if (text !== last) onHistory(history);
      last = text;
    };
    const look = () => void (looking = looking.then(pass));
    const watcher = { lab, look };
    this.#watchers.add(watcher);
    const unwatch = this.#file(lab).watch(look);
    look();
    return () => {
      this.#watchers.delete(watcher);
      clearTimeout(again);
      unwatch();
    };
  }

  #queue(lab: string, work: (file: StateFile) => Promise<void>): void {
    this.#writing = this.#writing.then(async () => {
      try {
        await work(this.#file(lab));
      } catch (thrown) {
        const error = failure('written', thrown);
        if (!this.#errors.has(lab)) process.stderr.write(`${error.message}\n`);
        this.#errors.set(lab, error);
      }
      for (const watcher of this.#watchers) if (watcher.lab === lab) watcher.look();
    });
  }

  #file(lab: string): StateFile {
    return new StateFile(join(this.folder, `${encodeURIComponent(lab)}.jsonl`));
  }
}

const failure = (what: string, thrown: unknown): WireError => ({
  code: 'internal',
  message: `The command history could not be ${what}: ${toWireError(thrown).message}`,
});
