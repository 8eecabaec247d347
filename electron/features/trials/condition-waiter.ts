import { LabError } from '../../../shared/errors.ts';

/** The owner of a wait: a step, or anything else that can be cancelled. */
export interface Cancellable {
  readonly signal: AbortSignal;
}

/** Pass this to a wait that must not be cancellable. */
export const neverCancelled: Cancellable = { signal: new AbortController().signal };

/**
 * Awaits `work`. Returns the message of its `LabError`, or null if it succeeds.
 * @throws LabError 'cancelled', and any error that is not a `LabError`
 */
export async function catchFailureMessage(work: Promise<unknown>): Promise<string | null> {
  try {
    await work;
    return null;
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    return error.message;
  }
}

/** Waits for conditions in trials. A condition is checked on each call of {@link notify}, and polled in between. */
export class ConditionWaiter {
  readonly #listeners = new Set<() => void>();
  #abortError: LabError | null = null;

  /** @param pollIntervalMs the time between two checks while no change is reported */
  constructor(private readonly pollIntervalMs: number) {}

  /** Reports a change, so that all pending waits check their conditions again. */
  notify(): void {
    for (const wake of [...this.#listeners]) wake();
  }

  /** Makes all current and future waits fail with this error. */
  abortAll(error: LabError): void {
    this.#abortError = error;
    this.notify();
  }

  /**
   * Waits until `isMet` returns true.
   * @throws LabError 'step/timeout' with the message from `describeUnmet`, 'cancelled', or the error passed to
   *   {@link abortAll}
   */
  async waitUntil(
    { signal }: Cancellable,
    timeoutMs: number,
    describeUnmet: () => string,
    isMet: () => boolean | Promise<boolean>,
  ): Promise<void> {
    const deadlineAt = Date.now() + timeoutMs;
    for (;;) {
      if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
      if (this.#abortError !== null) throw this.#abortError;
      if (await isMet()) return;
      if (Date.now() >= deadlineAt) throw new LabError('step/timeout', describeUnmet());
      await this.#waitForChange(signal);
    }
  }

  /** Like {@link waitUntil}, but does not throw on timeout. @returns whether the condition was met in time */
  async waitAtMost(task: Cancellable, timeoutMs: number, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    const deadlineAt = Date.now() + timeoutMs;
    let wasMet = false;
    const isMetOrTimedOut = async () => {
      wasMet = await isMet();
      return wasMet || Date.now() >= deadlineAt;
    };
    // The inner wait never times out, so it needs no message.
    await this.waitUntil(task, Infinity, () => '', isMetOrTimedOut);
    return wasMet;
  }

  /**
   * Repeats `work` until it succeeds.
   * @throws LabError 'step/timeout' with the message of the last failure, 'cancelled'
   */
  async retry<T>(task: Cancellable, timeoutMs: number, work: () => Promise<T>): Promise<T> {
    let result: T | undefined;
    let lastFailure = '';
    await this.waitUntil(
      task,
      timeoutMs,
      () => lastFailure,
      async () => {
        try {
          result = await work();
          return true;
        } catch (error) {
          if (!(error instanceof LabError)) throw error;
          lastFailure = error.message;
          return false;
        }
      },
    );
    return result as T;
  }

  #waitForChange(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', wake);
        this.#listeners.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, this.pollIntervalMs);
      signal.addEventListener('abort', wake);
      this.#listeners.add(wake);
    });
  }
}
