import { randomUUID } from 'node:crypto';
import { toWireError } from '../../../../shared/errors.ts';
import type { HistoryEntry, HistoryRow } from '../../../../shared/model/history.ts';

/** The entry of a change without a plan. It is kept from its first command on. */
export class DirectEntry {
  #entry: HistoryEntry;

  constructor(
    title: string,
    private readonly keep: (entry: HistoryEntry) => void,
  ) {
    const id = `action-${randomUUID().slice(0, 8)}`;
    this.#entry = { id, kind: 'action', title, state: 'running', startedAt: Date.now(), endedAt: null, rows: [] };
  }

  rename(title: string): void {
    this.#change({ title });
  }

  /** Adds a call of the engine that has begun. Its failure is left to the caller. */
  add(lines: readonly string[], calling: Promise<unknown>): void {
    const row: HistoryRow = { on: 'engine', lines: [...lines], state: 'running', startedAt: Date.now(), endedAt: null };
    const end = (state: HistoryRow['state']) =>
      this.#change({
        rows: this.#entry.rows.map((one) => (one === row ? { ...row, state, endedAt: Date.now() } : one)),
      });
    this.#change({ rows: [...this.#entry.rows, row] });
    calling.then(
      () => end('done'),
      () => end('failed'),
    );
  }

  /** Ends the entry as the work ends. */
  async until<T>(work: Promise<T>): Promise<T> {
    try {
      const result = await work;
      this.#change({ state: 'done', endedAt: Date.now() });
      return result;
    } catch (thrown) {
      this.#change({ state: 'failed', endedAt: Date.now(), error: toWireError(thrown).message });
      throw thrown;
    }
  }

  #change(next: Partial<HistoryEntry>): void {
    this.#entry = { ...this.#entry, ...next };
    if (this.#entry.rows.length > 0) this.keep(this.#entry);
  }
}
