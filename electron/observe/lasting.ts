import type { Millis } from '../../shared/model/lab.ts';
import { nodeTimers } from '../lib/node-timers.ts';

/** Reports that a problem exists now. @returns whether it has lasted for this many milliseconds */
export type Lasts = (key: string, ms: number) => boolean;

/**
 * Remembers for how long problems have lasted, for warnings that should not appear because of a short interruption. Every round checks all of them,
 * between `begin` and `end`; a problem that is not checked in a round is over.
 */
export class Lasting {
  readonly #since = new Map<string, Millis>();
  readonly #seen = new Set<string>();
  #now: Millis = 0;
  /** Milliseconds until the next problem has lasted long enough; null if there is none. */
  #due: number | null = null;
  #stopTimer: () => void = () => {};

  /** @param onDue called when the next problem has lasted long enough, so that another round is needed */
  constructor(private readonly onDue?: () => void) {}

  /** In the last round, a problem had not lasted long enough. */
  get waiting(): boolean {
    return this.#due !== null;
  }

  round<T>(now: Millis, check: (lasts: Lasts) => T): T {
    this.begin(now);
    const result = check((key, ms) => this.lasts(key, ms));
    this.end();
    return result;
  }

  /** Begins a round. */
  begin(now: Millis): void {
    this.#now = now;
    this.#due = null;
    this.#seen.clear();
  }

  /** Reports that a problem exists in this round. @returns whether it has lasted for this many milliseconds */
  lasts(key: string, ms: number): boolean {
    const since = this.#since.get(key) ?? this.#now;
    this.#since.set(key, since);
    this.#seen.add(key);
    const left = ms - (this.#now - since);
    if (left <= 0) return true;
    this.#due = Math.min(this.#due ?? left, left);
    return false;
  }

  end(): void {
    for (const key of this.#since.keys()) if (!this.#seen.has(key)) this.#since.delete(key);
    this.#stopTimer();
    if (this.#due !== null && this.onDue !== undefined) this.#stopTimer = nodeTimers.after(this.#due, this.onDue);
  }

  close(): void {
    this.#stopTimer();
  }
}
