import { LabError } from '../../shared/errors.ts';

export interface TimeoutOptions {
  /** Aborting it rejects the wait with LabError 'cancelled'. */
  readonly signal?: AbortSignal;
  /** With `false`, the timer does not keep this process running. */
  readonly ref?: boolean;
}

const timedOut = Symbol('timed out');

/** Waits for a promise, but resolves with `fallback` after the timeout. The work itself is not stopped. */
export function withFallback<T, const F>(
  work: Promise<T>,
  timeoutMs: number,
  fallback: F,
  { signal, ref = true }: TimeoutOptions = {},
): Promise<T | F> {
  let cleanUp = () => {};
  return new Promise<T | F>((resolve, reject) => {
    const timer = setTimeout(() => resolve(fallback), timeoutMs);
    if (!ref) timer.unref();
    const cancel = () => reject(new LabError('cancelled', 'Cancelled.'));
    signal?.addEventListener('abort', cancel);
    if (signal?.aborted === true) cancel();
    cleanUp = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
    };
    work.then(resolve, reject);
  }).finally(cleanUp);
}

/**
 * Waits for a promise, but rejects with the result of `onTimeout` after the timeout. The work itself is not stopped.
 */
export async function withTimeout<T>(
  work: Promise<T>,
  timeoutMs: number,
  onTimeout: () => Error,
  options?: TimeoutOptions,
): Promise<T> {
  const result = await withFallback(work, timeoutMs, timedOut, options);
  if (result === timedOut) throw onTimeout();
  return result;
}
