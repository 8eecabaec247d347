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
 * Milliseconds until the next multiple of a pace. Waking up costs more than a small question, so sources that ask often
 * do it together.
 */
export function untilBeat(pace: number): number {
  const left = pace - (Date.now() % pace);
  // A timer can fire just before its beat.
  return left < pace / 10 ? left + pace : left;
}
