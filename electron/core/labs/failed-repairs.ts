import type { HistoryEntry, LabHistory } from '../../../shared/model/history.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { repairKey } from '../../../shared/verdict/remedy.ts';

/**
 * Milliseconds for which a repair that has failed is left out. The user may remove its obstacle in a terminal, which no
 * history shows.
 */
const memory = 180_000;

/** Passes on the history of a lab now, and after each change by any process. @returns a function that stops this */
export type WatchHistory = (onHistory: (history: LabHistory) => void) => () => void;

/** Keeps a lab from offering the repairs that have failed since its last change. */
export class FailedRepairs {
  /** Null until the history was read. */
  #failed: readonly HistoryEntry[] | null = null;
  #unwatch: (() => void) | null = null;

  constructor(
    private readonly watch: WatchHistory,
    private readonly onChange: () => void,
  ) {}

  get settled(): boolean {
    return this.#unwatch === null || this.#failed !== null;
  }

  /** The view without those repairs. Only a lab with a warning needs its history. */
  mark(view: LabView): LabView {
    if (view.warnings.length === 0) return view;
    this.#unwatch ??= this.watch(({ entries }) => {
      this.#failed = entries.slice(entries.findLastIndex(({ state }) => state === 'done') + 1);
      this.onChange();
    });
    const failed = (this.#failed ?? []).filter(
      ({ failedRepair, endedAt }) => failedRepair !== undefined && view.at - (endedAt ?? 0) < memory,
    );
    if (failed.length === 0) return view;
    return {
      ...view,
      failedRepairs: failed.flatMap(({ failedRepair }) => failedRepair ?? []),
      warnings: view.warnings.map((warning) => without(failed, warning)),
    };
  }

  close(): void {
    this.#unwatch?.();
  }
}

function without(failed: readonly HistoryEntry[], warning: Warning): Warning {
  const { remedies = [], ...rest } = warning;
  const entry = failed.findLast(({ failedRepair }) => remedies.some((one) => repairKey(one) === failedRepair));
  if (entry === undefined) return warning;
  const left = remedies.filter((one) => failed.every(({ failedRepair }) => failedRepair !== repairKey(one)));
  const fix = `"${entry.title}" has just failed.`;
  return left.length === 0 ? { ...rest, fix: `${fix} No other repair is known.` } : { ...rest, fix, remedies: left };
}
