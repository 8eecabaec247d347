import type { Millis } from '../../../shared/model/observed.ts';
import { nodeTimers } from '../../lib/node-timers.ts';

/** Reports that a problem exists now. @returns whether it has lasted for this many milliseconds */
export type Lasts = (key: string, ms: number) => boolean;

export interface RoundOptions {
  /**
   * Everything is known that the problems depend on. Those of the first such round count as old for as long as they
   * last, so a single look at a lab shows them. Only a problem that begins later may be a passing one.
   */
  readonly isComplete?: boolean;
}

/** Remembers for how long problems have lasted, for warnings that should not appear because of a short interruption. */
export class Lasting {
  #since: ReadonlyMap<string, Millis> = new Map();
  #wasComplete = false;
  #waiting = false;
  #stopTimer: () => void = () => {};

  /** @param onDue called when the next problem has lasted long enough, so that another round is needed */
  constructor(private readonly onDue?: () => void) {}

  /** In the last round, a problem had not lasted long enough. */
  get waiting(): boolean {
    return this.#waiting;
  }

  /** Checks all problems. One that `check` does not report is over. */
  round<T>(now: Millis, check: (lasts: Lasts) => T, { isComplete = false }: RoundOptions = {}): T {
    const areOld = isComplete && !this.#wasComplete;
    const seen = new Map<string, Millis>();
    let due = Number.POSITIVE_INFINITY;
    const result = check((key, ms) => {
      const since = areOld ? Number.NEGATIVE_INFINITY : (this.#since.get(key) ?? now);
      seen.set(key, since);
      const left = since + ms - now;
      if (left > 0) due = Math.min(due, left);
      return left <= 0;
    });
    this.#since = seen;
    this.#wasComplete ||= isComplete;
    this.#waiting = Number.isFinite(due);
    this.#stopTimer();
    if (this.#waiting && this.onDue !== undefined) this.#stopTimer = nodeTimers.after(due, this.onDue);
    return result;
  }

  close(): void {
    this.#stopTimer();
  }
}
