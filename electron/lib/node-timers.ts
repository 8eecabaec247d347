import type { Timers } from '../../shared/ovsdb/session.ts';

/** Timers that do not keep this process running. */
export const nodeTimers: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, ms);
    timer.unref();
    return () => clearTimeout(timer);
  },
};

/**
 * Returns the time until the next wall-clock multiple of an interval. Sources that poll often use it to wake up
 * together, because waking the process costs more than a small query.
 */
export function getMsUntilAlignedTick(intervalMs: number): number {
  const remainingMs = intervalMs - (Date.now() % intervalMs);
  // A timer can fire just before its tick. Skip to the next tick then, so that it does not fire twice.
  return remainingMs < intervalMs / 10 ? remainingMs + intervalMs : remainingMs;
}
