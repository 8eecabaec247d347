import type { Millis } from '../../../shared/model/observed.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import type { Pace } from '../../lib/pace.ts';

/** Records that the problem `key` exists now. @returns whether it has persisted for at least `durationMs` */
export type HasPersisted = (key: string, durationMs: number) => boolean;

/** After this time, a problem that is not due yet is worth a mention. Many come and go between two polls. */
export const suspicionMs = 2000;

/** Options for one round, which is one pass over all current problems. */
export interface RoundOptions {
  /**
   * True if all data that the problems depend on has arrived. Problems in the first such round count as persistent at
   * once, so that a single inspection of a lab shows them.
   */
  readonly hasAllData?: boolean;
}

/** Debounces warnings: tracks how long each problem has persisted, so that a short interruption causes no warning. */
export class ProblemDebouncer {
  #sinceByProblem: ReadonlyMap<string, Millis> = new Map();
  #hasHadAllData = false;
  #hasPendingProblems = false;
  #hasSuspects = false;
  #roundAt: Millis = 0;
  #stopTimer: () => void = () => {};

  /**
   * @param onDue called when the next problem has persisted long enough, so that another round is needed
   * @param pace is hurried until then, since a problem that nobody polls again would seem to persist
   */
  constructor(
    private readonly onDue?: () => void,
    private readonly pace?: Pace,
  ) {}

  /** True if, in the last round, some problem had not persisted long enough yet. */
  get waiting(): boolean {
    return this.#hasPendingProblems;
  }

  /** True if, in the last round, some problem had lasted for `suspicionMs`, but was not due yet. */
  get hasSuspects(): boolean {
    return this.#hasSuspects;
  }

  /** Answers as in the last round, but as if no problem needed more than `suspicionMs`. It records nothing. */
  readonly isSuspected: HasPersisted = (key, durationMs) =>
    this.#roundAt - (this.#sinceByProblem.get(key) ?? this.#roundAt) >= Math.min(durationMs, suspicionMs);

  /**
   * Runs one round. `findProblems` must call `hasPersisted` for each current problem. All other problems are forgotten.
   */
  runRound<T>(
    now: Millis,
    findProblems: (hasPersisted: HasPersisted) => T,
    { hasAllData = false }: RoundOptions = {},
  ): T {
    const skipsDebounce = hasAllData && !this.#hasHadAllData;
    const currentSinceByProblem = new Map<string, Millis>();
    let msUntilNextDue = Number.POSITIVE_INFINITY;
    [this.#roundAt, this.#hasSuspects] = [now, false];
    const result = findProblems((key, durationMs) => {
      // A problem that has existed since minus infinity has persisted for any duration.
      const since = skipsDebounce ? Number.NEGATIVE_INFINITY : (this.#sinceByProblem.get(key) ?? now);
      currentSinceByProblem.set(key, since);
      const remainingMs = since + durationMs - now;
      if (remainingMs <= 0) return true;
      const msUntilSuspect = since + suspicionMs - now;
      this.#hasSuspects ||= msUntilSuspect <= 0;
      msUntilNextDue = Math.min(msUntilNextDue, remainingMs, msUntilSuspect > 0 ? msUntilSuspect : Infinity);
      return false;
    });
    this.#sinceByProblem = currentSinceByProblem;
    this.#hasHadAllData ||= hasAllData;
    this.#hasPendingProblems = Number.isFinite(msUntilNextDue);
    if (this.#hasPendingProblems) this.pace?.hurry(msUntilNextDue);
    this.#stopTimer();
    if (this.#hasPendingProblems && this.onDue !== undefined)
      this.#stopTimer = nodeTimers.after(msUntilNextDue, this.onDue);
    return result;
  }

  close(): void {
    this.#stopTimer();
  }
}
