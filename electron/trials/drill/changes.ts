import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/lab.ts';

/** Waits for conditions. Checks them at each change, and regularly in between. */
export class Changes {
  readonly #listeners = new Set<() => void>();
  #ended: LabError | null = null;

  /** @param interval time between two checks without a change, in ms */
  constructor(
    readonly now: () => Millis,
    private readonly interval: number,
  ) {}

  /** Reports a change. */
  notify(): void {
    for (const wake of [...this.#listeners]) wake();
  }

  /** Ends all current and future waits with this error. */
  end(why: LabError): void {
    this.#ended = why;
    this.notify();
  }

  get ended(): boolean {
    return this.#ended !== null;
  }

  /**
   * @param timeout milliseconds
   * @throws LabError 'step/timeout' with the message from `unmet`, 'cancelled', or the error of {@link end}
   */
  async until(
    { signal }: { readonly signal: AbortSignal },
    timeout: number,
    unmet: () => string,
    done: () => boolean | Promise<boolean>,
  ): Promise<void> {
    const end = this.now() + timeout;
    for (;;) {
      if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
      if (this.#ended !== null) throw this.#ended;
      if (await done()) return;
      if (this.now() >= end) throw new LabError('step/timeout', unmet());
      await this.#next(signal);
    }
  }

  /**
   * Repeats `work` until it succeeds.
   * @param timeout milliseconds
   * @throws LabError 'step/timeout' with the message of the last failure, 'cancelled'
   */
  async retry<T>(task: { readonly signal: AbortSignal }, timeout: number, work: () => Promise<T>): Promise<T> {
    const results: T[] = [];
    let last = '';
    await this.until(
      task,
      timeout,
      () => last,
      async () => {
        try {
          results.push(await work());
        } catch (error) {
          if (!(error instanceof LabError)) throw error;
          last = error.message;
        }
        return results.length > 0;
      },
    );
    return results[0] as T;
  }

  #next(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', wake);
        this.#listeners.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, this.interval);
      signal.addEventListener('abort', wake);
      this.#listeners.add(wake);
    });
  }
}
