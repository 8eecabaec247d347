import type { ChangedTimer } from '../../../shared/model/timer.ts';

/** Two timers of a new `valkey` lab: one with a setting, and one with a command. */
export const changedTimers: readonly ChangedTimer[] = [
  { name: 'down-after-milliseconds', valueMs: 3000, defaultMs: 30_000, isObserved: true, setting: 'downAfter=30000' },
  {
    name: 'failover-timeout',
    valueMs: 4000,
    defaultMs: 180_000,
    isObserved: true,
    command: { on: 'each node', line: 'valkey-cli -p 26379 SENTINEL SET lab failover-timeout 180000' },
  },
];

/** A part of what a screen says about {@link changedTimers}. */
export const changedTimerText = 'down-after-milliseconds is 3 s instead of 30 s';
