import type { Millis } from '../../../../shared/model/observed.ts';
import type { LogLine } from '../../../../shared/model/logs.ts';

/** Milliseconds. A daemon that cannot reach the database says so once a minute. */
const recent = 75_000;

/** Errors of every start in a lab, see the README of the node image. */
const usual = /cpuset|instance types/i;

/** Warnings that concern the cluster, and what the daemon prints without a level when it ends. */
const aboutCluster =
  /heartbeat|time skew|Wait for other cluster|dqlite|cowsql|raft|transaction|global database|^Error: |^panic: |Assertion /i;

/** The lines that can explain a problem of the cluster, the newest first. */
export function recentErrors(lines: readonly LogLine[], now: Millis): readonly LogLine[] {
  return lines
    .filter(
      ({ at, level, text }) => now - at < recent && (level === 'error' ? !usual.test(text) : aboutCluster.test(text)),
    )
    .toReversed();
}

/** Whether the daemon says that other members are older than itself. It repeats this once a minute. */
export const waitsForUpgrade = (lines: readonly LogLine[], now: Millis): boolean =>
  recentErrors(lines, now).some(({ text }) => text.includes('Wait for other cluster'));

const failedStart = /Failed to start the daemon|^panic: |Assertion /;

/**
 * The error with which a daemon ends at each start. Null unless it did so twice in the last 15 s: its supervisor starts
 * it once a second.
 */
export function startError(errors: readonly LogLine[], now: Millis): LogLine | null {
  const [last, before] = errors.filter(({ at, text }) => now - at < 15_000 && failedStart.test(text));
  return before === undefined ? null : (last ?? null);
}
