import type { Millis } from '../../../../shared/model/observed.ts';
import type { LogLine } from '../../../../shared/model/logs.ts';

/**
 * The age up to which a log line counts as recent. It exceeds a minute, because a daemon only repeats some errors once
 * a minute.
 */
const maxAgeMs = 75_000;

/** Matches warnings that concern the cluster, and the lines without a level that the daemon prints when it exits. */
const clusterMessagePattern =
  /heartbeat|time skew|Wait for other cluster|dqlite|cowsql|raft|transaction|global database|^Error: |^panic: |Assertion /i;

/** Selects the recent lines of a daemon's log that can explain a problem of the cluster, the newest first. */
export function selectRecentErrors(lines: readonly LogLine[], now: Millis): readonly LogLine[] {
  const isRelevant = ({ level, text, isRoutine }: LogLine) =>
    isRoutine !== true && (level === 'error' || clusterMessagePattern.test(text));
  return lines.filter((line) => now - line.at < maxAgeMs && isRelevant(line)).toReversed();
}

/** Whether the daemon has recently logged that it waits for older members to be upgraded. */
export const isWaitingForUpgrade = (lines: readonly LogLine[], now: Millis): boolean =>
  selectRecentErrors(lines, now).some(({ text }) => text.includes('Wait for other cluster'));

/** Matches the lines that a daemon prints when its start fails. */
const failedStartPattern = /Failed to start the daemon|^panic: |Assertion /;

/**
 * Returns the error of a daemon in a crash loop, or null if it is not in one. A crash loop means at least two failed
 * starts in the last 15 s; the supervisor restarts the daemon once a second.
 * @param errors the recent errors, the newest first
 */
export function findCrashLoopError(errors: readonly LogLine[], now: Millis): LogLine | null {
  const [newestFailure, previousFailure] = errors.filter(
    ({ at, text }) => now - at < 15_000 && failedStartPattern.test(text),
  );
  const hasFailedTwice = previousFailure !== undefined;
  return hasFailedTwice ? (newestFailure ?? null) : null;
}

/**
 * Returns the last line of a log that ends in repetitions of a line without a timestamp, or null. A daemon that exits
 * before it has set up its logging leaves such lines, e.g. because of a missing library or an unknown option.
 */
export function findRepeatedExitLine(lines: readonly LogLine[]): LogLine | null {
  const untimedEnd = lines.slice(lines.findLastIndex(({ untimed }) => untimed !== true) + 1);
  const lastLine = untimedEnd.findLast(({ text }) => text.startsWith('Error: ')) ?? untimedEnd.at(-1) ?? null;
  return untimedEnd.filter(({ text }) => text === lastLine?.text).length >= 3 ? lastLine : null;
}
