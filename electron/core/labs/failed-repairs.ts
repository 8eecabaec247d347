import type { HistoryEntry, LabHistory } from '../../../shared/model/history.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { getRepairKey } from '../../../shared/verdict/remedy.ts';

/**
 * How long a failed repair is not offered again. The suppression expires because the user may have fixed the cause of
 * the failure in a terminal, which the history does not show.
 */
const suppressMs = 180_000;

/**
 * Calls `onHistory` with a lab's history at once, and after each change by any process.
 * @returns a function that unsubscribes
 */
export type WatchHistory = (onHistory: (history: LabHistory) => void) => () => void;

/**
 * Keeps a lab from offering the repairs that have failed since its last successful change. It finds them in the lab's
 * command history, where the entry of a failed repair has that repair's key in `failedRepair`.
 */
export class FailedRepairs {
  /** The history entries after the last successful one. Null until the history was read. */
  #failed: readonly HistoryEntry[] | null = null;
  #unwatch: (() => void) | null = null;

  constructor(
    private readonly watch: WatchHistory,
    private readonly onChange: () => void,
  ) {}

  /** False only while the history has been requested and has not arrived yet. */
  get settled(): boolean {
    return this.#unwatch === null || this.#failed !== null;
  }

  /** Returns the view without the failed repairs. The history is only read once the lab has a warning. */
  mark(view: LabView): LabView {
    if (view.warnings.length === 0) return view;
    this.#unwatch ??= this.watch(({ entries }) => {
      this.#failed = entries.slice(entries.findLastIndex(({ state }) => state === 'done') + 1);
      this.onChange();
    });
    const recentFailures = (this.#failed ?? []).filter(
      ({ failedRepair, endedAt }) => failedRepair !== undefined && view.at - (endedAt ?? 0) < suppressMs,
    );
    if (recentFailures.length === 0) return view;
    return {
      ...view,
      failedRepairs: recentFailures.flatMap(({ failedRepair }) => failedRepair ?? []),
      warnings: view.warnings.map((warning) => dropFailedRemedies(recentFailures, warning)),
    };
  }

  close(): void {
    this.#unwatch?.();
  }
}

/** Removes the failed repairs from a warning, and says so in its advice. */
function dropFailedRemedies(failures: readonly HistoryEntry[], warning: Warning): Warning {
  const { remedies = [], ...warningWithoutRemedies } = warning;
  const entry = failures.findLast(({ failedRepair }) =>
    remedies.some((remedy) => getRepairKey(remedy) === failedRepair),
  );
  if (entry === undefined) return warning;
  const remaining = remedies.filter((remedy) =>
    failures.every(({ failedRepair }) => failedRepair !== getRepairKey(remedy)),
  );
  const fix = `"${entry.title}" has just failed.`;
  return remaining.length === 0
    ? { ...warningWithoutRemedies, fix: `${fix} No other repair is known.` }
    : { ...warningWithoutRemedies, fix, remedies: remaining };
}
