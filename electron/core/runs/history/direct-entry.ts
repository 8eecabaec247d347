import { randomUUID } from 'node:crypto';
import { toWireError } from '../../../../shared/errors.ts';
import type { HistoryAct, HistoryEntry, HistoryRow, PowerChange } from '../../../../shared/model/history.ts';

/**
 * Builds the command history entry of a direct change (one that has no plan). The entry is stored only once it has its
 * first command.
 */
export class DirectEntry {
  #entry: HistoryEntry;

  constructor(
    title: string,
    private readonly store: (entry: HistoryEntry) => void,
    act?: HistoryAct,
  ) {
    const id = `action-${randomUUID().slice(0, 8)}`;
    this.#entry = {
      id,
      kind: 'action',
      title,
      state: 'running',
      startedAt: Date.now(),
      endedAt: null,
      rows: [],
      powerChanges: [],
      ...(act && { act }),
    };
  }

  rename(title: string): void {
    this.#update({ title });
  }

  /**
   * Adds a row for an engine call that is in progress, and updates the row when the call settles. The caller must still
   * handle a failure of the call.
   * @param on the node on which the commands run, if they are not the engine's
   */
  addRow(commandLines: readonly string[], engineCall: Promise<unknown>, on = 'engine'): void {
    const row: HistoryRow = {
      on,
      lines: [...commandLines],
      state: 'running',
      startedAt: Date.now(),
      endedAt: null,
    };
    const endRow = (state: HistoryRow['state']) =>
      this.#update({
        rows: this.#entry.rows.map((one) => (one === row ? { ...row, state, endedAt: Date.now() } : one)),
      });
    this.#update({ rows: [...this.#entry.rows, row] });
    engineCall.then(
      () => endRow('done'),
      () => endRow('failed'),
    );
  }

  /** Records a start, stop or kill once its engine call has succeeded. The caller must handle a failure of the call. */
  addPowerChange(change: PowerChange, engineCall: Promise<unknown>): void {
    engineCall.then(
      () => this.#update({ powerChanges: [...(this.#entry.powerChanges ?? []), change] }),
      () => undefined,
    );
  }

  /** Awaits `work`, then marks the entry as done or failed. */
  async completeWith<T>(work: Promise<T>): Promise<T> {
    try {
      const result = await work;
      this.#update({ state: 'done', endedAt: Date.now() });
      return result;
    } catch (thrown) {
      this.#update({ state: 'failed', endedAt: Date.now(), error: toWireError(thrown).message });
      throw thrown;
    }
  }

  #update(changes: Partial<HistoryEntry>): void {
    this.#entry = { ...this.#entry, ...changes };
    if (this.#entry.rows.length > 0) this.store(this.#entry);
  }
}
