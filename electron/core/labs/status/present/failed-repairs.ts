import type { HistoryEntry, LabHistory } from '../../../../../shared/model/history.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { getRemedyKey } from '../../../../../shared/verdict/remedy.ts';

/**
 * For how long a failed repair is no longer offered. That expires, because the user may have fixed the cause of the
 * failure in a terminal, which the history does not show.
 */
const suppressMs = 180_000;

/**
 * Calls `onHistory` with a lab's history at once, and after each change by any process.
 * @returns a function that unsubscribes
 */
export type WatchHistory = (onHistory: (history: LabHistory) => void) => () => void;

/**
 * Keeps a lab from offering the repairs (the remedies of its warnings) that have failed since its last successful
 * change. It finds them in the lab's command history, where an entry's `failedRepair` is the key of the repair that
 * failed.
 */
export class FailedRepairs {
  /** Null until the history was read. */
  #entriesSinceLastSuccess: readonly HistoryEntry[] | null = null;
  #unwatch: (() => void) | null = null;

  constructor(
    private readonly watchHistory: WatchHistory,
    private readonly onChange: () => void,
  ) {}

  /** False only while the history has been requested and has not arrived yet. */
  get settled(): boolean {
    return this.#unwatch === null || this.#entriesSinceLastSuccess !== null;
  }

  /**
   * Returns the view with the failed repairs removed from its warnings, and listed in `failedRepairs`. The history is
   * only read once the lab has a warning.
   */
  withoutFailedRepairs(view: LabView): LabView {
    if (view.warnings.length === 0) return view;
    this.#unwatch ??= this.watchHistory(({ entries }) => {
      this.#entriesSinceLastSuccess = entries.slice(entries.findLastIndex(({ state }) => state === 'done') + 1);
      this.onChange();
    });
    const recentFailures = (this.#entriesSinceLastSuccess ?? []).filter(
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
  const lastFailure = failures.findLast(({ failedRepair }) =>
    remedies.some((remedy) => getRemedyKey(remedy) === failedRepair),
  );
  if (lastFailure === undefined) return warning;
  const remainingRemedies = remedies.filter((remedy) =>
    failures.every(({ failedRepair }) => failedRepair !== getRemedyKey(remedy)),
  );
  const fix = `"${lastFailure.title}" has just failed.`;
  // The history does not show when the user corrects the cause, so the text keeps the way to try again.
  const retryHint = warning.fix === undefined ? '' : ` Correct the cause before you try again. ${warning.fix}`;
  return remainingRemedies.length === 0
    ? { ...warningWithoutRemedies, fix: `${fix} No other repair is known.${retryHint}` }
    : { ...warningWithoutRemedies, fix, remedies: remainingRemedies };
}
