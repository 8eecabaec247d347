import { LabError } from '../../shared/errors.ts';
import type { Timers } from '../../shared/ovsdb/session.ts';
import { nodeTimers } from './node-timers.ts';

export interface TimeoutOptions {
  /** Aborting it rejects the wait with LabError 'cancelled'. */
  readonly signal?: AbortSignal;
  /** With `false`, the timer does not keep this process running. */
  readonly ref?: boolean;
  /** Measure the timeout in place of this process's clock. */
  readonly timers?: Timers;
}

const keepingTimers: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

const timedOut = Symbol('timed out');

/** Waits for a promise, but resolves with `fallback` after the timeout. The work itself is not stopped. */
export function withFallback<T, const F>(
  work: Promise<T>,
  timeoutMs: number,
  fallback: F,
  { signal, ref = true, timers }: TimeoutOptions = {},
): Promise<T | F> {
  let cleanUp = () => {};
  return new Promise<T | F>((resolve, reject) => {
    const stopTimer = (timers ?? (ref ? keepingTimers : nodeTimers)).after(timeoutMs, () => resolve(fallback));
    const cancel = () => reject(new LabError('cancelled', 'Cancelled.'));
    signal?.addEventListener('abort', cancel);
    if (signal?.aborted === true) cancel();
    cleanUp = () => {
      stopTimer();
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
