import type { Millis } from '../../../../shared/model/lab.ts';
import { Lasting } from '../../../observe/lasting.ts';

/**
 * Like {@link Lasting}, but whatever is already true in the first complete observation counts immediately. Only a condition that begins later may
 * be a passing one. So a single look at a lab also shows old problems.
 */
export class LastingOrInitial {
  readonly #lasting: Lasting;
  #initial: ReadonlySet<string> | null = null;
  #seen = new Set<string>();
  #isComplete = false;

  /** @param onDue called when a condition has lasted long enough */
  constructor(onDue?: () => void) {
    this.#lasting = new Lasting(onDue);
  }

  /** In the last round there was a condition that has not lasted long enough yet. */
  get waiting(): boolean {
    return this.#lasting.waiting;
  }

  /** Begins a round. @param isComplete whether everything is known that the conditions depend on */
  begin(now: Millis, isComplete: boolean): void {
    this.#lasting.begin(now);
    this.#seen = new Set();
    this.#isComplete = isComplete;
  }

  /** True if the condition was met in every round for this many milliseconds, or since the first complete observation. */
  lasts(key: string, ms: number): boolean {
    this.#seen.add(key);
    const isInitial = this.#initial === null ? this.#isComplete : this.#initial.has(key);
    return isInitial || this.#lasting.lasts(key, ms);
  }

  end(): void {
    this.#lasting.end();
    if (this.#initial !== null) this.#initial = new Set([...this.#initial].filter((key) => this.#seen.has(key)));
    else if (this.#isComplete) this.#initial = this.#seen;
  }

  close(): void {
    this.#lasting.close();
  }
}
