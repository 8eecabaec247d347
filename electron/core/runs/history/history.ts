import { join } from 'node:path';
import { toWireError, type WireError } from '../../../../shared/errors.ts';
import type { HistoryEntry, LabHistory } from '../../../../shared/model/history.ts';
import { Poller } from '../../../lib/poller.ts';
import { StateFile } from '../../../lib/state/state-file.ts';
import { parseHistoryFile, upsertHistoryEntry } from './history-file.ts';

/** How long updates to a running entry are batched before they are written. The final update is written at once. */
const progressDelayMs = 500;

/** How often a watcher polls whether the process of a running entry still exists. */
const livenessPollIntervalMs = 2000;

/** The command history of all labs: one file per lab, in a folder that all of the user's Quorate processes share. */
export class CommandHistory {
  readonly #unwrittenEntriesById = new Map<string, { readonly lab: string; readonly entry: HistoryEntry }>();
  readonly #writeErrorsByLab = new Map<string, WireError>();
  readonly #watchers = new Set<{ readonly lab: string; readonly refresh: () => void }>();
  #flushTimer: NodeJS.Timeout | undefined;
  #writeQueue: Promise<void> = Promise.resolve();

  /** @param folder the absolute path of the history folder */
  constructor(private readonly folder: string) {}

  /**
   * Adds an entry, or replaces the one with the same id. Never throws: a change must not fail because its history
   * cannot be written.
   */
  store(lab: string, entry: HistoryEntry): void {
    this.#unwrittenEntriesById.set(entry.id, { lab, entry });
    if (entry.state !== 'running') void this.flush();
    else this.#flushTimer ??= setTimeout(() => void this.flush(), progressDelayMs).unref();
  }

  /** Removes the history of a lab if `isGone` confirms that the lab no longer exists. */
  removeIfLabGone(lab: string, isGone: () => Promise<boolean>): void {
    void this.flush();
    this.#enqueueWrite(lab, async (file) => ((await isGone()) ? file.remove() : undefined));
  }

  /** Writes the pending entries, and resolves when all writes have finished. */
  flush(): Promise<void> {
    clearTimeout(this.#flushTimer);
    this.#flushTimer = undefined;
    for (const { lab, entry } of this.#unwrittenEntriesById.values())
      this.#enqueueWrite(lab, (file) => file.update((text) => upsertHistoryEntry(text, entry)));
    this.#unwrittenEntriesById.clear();
    return this.#writeQueue;
  }

  /** Reads a lab's history. An error of this read, or of an earlier write, is returned in `error` instead of thrown. */
  async read(lab: string): Promise<LabHistory> {
    try {
      const entries = parseHistoryFile(await this.#getFile(lab).read());
      const error = this.#writeErrorsByLab.get(lab);
      return error === undefined ? { entries } : { entries, error };
    } catch (thrown) {
      return { entries: [], error: createHistoryError('read', thrown) };
    }
  }

  /**
   * Calls `onHistory` with the current history, and again after each change by any process.
   * @returns a function that unsubscribes
   */
  watch(lab: string, onHistory: (history: LabHistory) => void): () => void {
    let lastJson = '';
    const poller = new Poller(async (signal) => {
      const history = await this.read(lab);
      const json = JSON.stringify(history);
      if (json !== lastJson && !signal.aborted) onHistory(history);
      lastJson = json;
      // If the process of a running entry dies, the file does not change, so poll.
      return history.entries.some(({ state }) => state === 'running') ? livenessPollIntervalMs : null;
    });
    const watcher = { lab, refresh: () => poller.request() };
    this.#watchers.add(watcher);
    const unwatch = this.#getFile(lab).watch(watcher.refresh);
    poller.request();
    return () => {
      this.#watchers.delete(watcher);
      poller.close();
      unwatch();
    };
  }

  /**
   * Runs `work` on a lab's file after all earlier writes, then notifies the lab's watchers. A failure is not thrown: it
   * is stored for `read`, and the first one of each lab is printed.
   */
  #enqueueWrite(lab: string, work: (file: StateFile) => Promise<void>): void {
    this.#writeQueue = this.#writeQueue.then(async () => {
      try {
        await work(this.#getFile(lab));
      } catch (thrown) {
        const error = createHistoryError('written', thrown);
        if (!this.#writeErrorsByLab.has(lab)) process.stderr.write(`${error.message}\n`);
        this.#writeErrorsByLab.set(lab, error);
      }
      for (const watcher of this.#watchers) if (watcher.lab === lab) watcher.refresh();
    });
  }

  #getFile(lab: string): StateFile {
    return new StateFile(join(this.folder, `${encodeURIComponent(lab)}.jsonl`));
  }
}

const createHistoryError = (failedOperation: string, thrown: unknown): WireError => ({
  code: 'internal',
  message: `The command history could not be ${failedOperation}: ${toWireError(thrown).message}`,
});
