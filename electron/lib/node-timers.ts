import type { Timers } from '../../shared/ovsdb/session.ts';

/** Timers that do not keep this process running. */
export const nodeTimers: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, ms);
    timer.unref();
    return () => clearTimeout(timer);
  },
};
