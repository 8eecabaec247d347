import { setTimeout as realPause } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';

/**
 * Fakes the clock until the test ends, for code that mixes timeouts with real files or sockets. The clock keeps its
 * usual speed, except in {@link fastForward}.
 */
export function useFastClock(): void {
  vi.useFakeTimers({ shouldAdvanceTime: true, toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
}

/**
 * Runs the clock of {@link useFastClock} about 25 times as fast until `work` settles, and returns its result. Real I/O
 * proceeds between the clock's steps.
 */
export async function fastForward<T>(work: Promise<T>): Promise<T> {
  let hasEnded = false;
  const end = () => (hasEnded = true);
  work.then(end, end);
  while (!hasEnded) {
    await vi.advanceTimersByTimeAsync(50);
    await realPause(2);
  }
  return work;
}
