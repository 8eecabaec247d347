import { LabError } from '../../../shared/errors.ts';

/** Who waits: a step, or anything else that can be cancelled. */
export interface Waiting {
  readonly signal: AbortSignal;
}

/** For a wait that nothing cancels. */
export const toTheEnd: Waiting = { signal: new AbortController().signal };

/** The message of a failure, or null. @throws LabError 'cancelled' */
export async function whyNot(work: Promise<unknown>): Promise<string | null> {
  try {
    await work;
    return null;
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    return error.message;
  }
}

/** Waits for conditions. Checks them at each change, and regularly in between. */
export class Changes {
  readonly #listeners = new Set<() => void>();
  #ended: LabError | null = null;

  /** @param interval time between two checks without a change, in ms */
  constructor(private readonly interval: number) {}

  /** Reports a change. */
  notify(): void {
    for (const wake of [...this.#listeners]) wake();
  }

  /** Ends all current and future waits with this error. */
  end(why: LabError): void {
    this.#ended = why;
    this.notify();
  }

  /**
   * @param timeout milliseconds
   * @throws LabError 'step/timeout' with the message from `unmet`, 'cancelled', or the error of {@link end}
   */
  async until(
    { signal }: Waiting,
    timeout: number,
    unmet: () => string,
    done: () => boolean | Promise<boolean>,
  ): Promise<void> {
    const end = Date.now() + timeout;
    for (;;) {
      if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
      if (this.#ended !== null) throw this.#ended;
      if (await done()) return;
      if (Date.now() >= end) throw new LabError('step/timeout', unmet());
      await this.#next(signal);
    }
  }

  /** Like {@link until}, but reaching the limit is a result. @returns whether the condition was met */
  async within(task: Waiting, timeout: number, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    const end = Date.now() + timeout;
    let wasMet = false;
    await this.until(task, Infinity, String, async () => (wasMet = await isMet()) || Date.now() >= end);
    return wasMet;
  }

  /**
   * Repeats `work` until it succeeds.
   * @param timeout milliseconds
   * @throws LabError 'step/timeout' with the message of the last failure, 'cancelled'
   */
  async retry<T>(task: Waiting, timeout: number, work: () => Promise<T>): Promise<T> {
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
