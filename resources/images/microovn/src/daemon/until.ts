import { stretchTimeout } from '../load.ts';

/**
 * Polls `probe` until it returns something other than `null`, with increasing delays of 10 to 60 ms.
 * @param awaited what the caller waits for, for the error message, e.g. `node-1 to catch up`
 * @throws Error on timeout, with the last error of `probe`
 */
export async function pollUntil<T>(awaited: string, timeoutMs: number, probe: () => Promise<T | null>): Promise<T> {
  const deadlineAt = Date.now() + stretchTimeout(timeoutMs);
  let lastError = 'not yet';
  for (let delayMs = 10; ; delayMs = Math.min(delayMs * 1.2, 60)) {
    try {
      const value = await probe();
      if (value !== null) return value;
    } catch (error) {
      lastError = error instanceof Error ? error.message : String(error);
    }
    if (Date.now() + delayMs > deadlineAt) throw new Error(`${awaited} within ${timeoutMs / 1000} s: ${lastError}`);
    await new Promise((resolve) => setTimeout(resolve, delayMs));
  }
}

/** Runs functions one after the other. Continues if one fails. */
export class SerialQueue {
  #tail: Promise<unknown> = Promise.resolve();

  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#tail.then(work);
    this.#tail = result.catch(() => undefined);
    return result;
  }
}
