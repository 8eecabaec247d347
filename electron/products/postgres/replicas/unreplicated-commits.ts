import { LabError } from '../../../../shared/errors.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { formatWalPosition } from '../observe/wal-position.ts';
import { asPostgres, postgresBinFolder, walFolder } from '../commands.ts';
import { findFork } from './find-fork.ts';
import { endsBeforeFork, type WalState } from './history.ts';
import { listWalSegments, type LiveWalState } from './read-wal-state.ts';

/**
 * Describes the commits that `replica` has and `other` lacks, as a sentence without its full stop, or returns null if
 * there are none. It counts the commit records in the write-ahead log (WAL) after the fork, the last point that both
 * have in common. Positions alone would mislead: an old primary that comes back writes checkpoints, but has lost
 * nothing.
 * @throws LabError 'command/*'
 */
export async function describeUnreplicatedCommits(
  operator: Operator,
  replica: WalState,
  otherReplica: LiveWalState,
): Promise<string | null> {
  const fork = await findFork(operator, replica, otherReplica);
  if (fork === null) return `${replica.node} has another database than ${otherReplica.node}, with nothing in common`;
  if (endsBeforeFork(replica, fork)) return null;
  const segments = await listWalSegments(operator, replica);
  let commitCount = 0;
  // `mayTimelinesBeTwins`: the WAL that would show whether the replicas really share the fork's timeline is gone.
  let isWalIncomplete = fork.mayTimelinesBeTwins === true;
  for (const [index, { number: timelineId, startPosition: timelineStart }] of replica.history.entries()) {
    // Only the part of this timeline that lies after the fork counts.
    const timelineEnd = replica.history[index + 1]?.startPosition;
    const rangeStart = index === fork.historyIndex ? fork.position : timelineStart;
    if (index < fork.historyIndex || timelineEnd === rangeStart) continue;
    const timelineSegments = segments.filter(({ timeline }) => timeline === timelineId);
    const [oldestSegment, newestSegment] = [timelineSegments[0], timelineSegments.at(-1)];
    // The server has already removed some of the segments (WAL files) after the fork.
    if (oldestSegment === undefined || oldestSegment.startPosition > rangeStart) isWalIncomplete = true;
    if (oldestSegment === undefined || newestSegment === undefined) continue;
    const rangeEnd = timelineEnd ?? newestSegment.startPosition + replica.segmentBytes;
    if (rangeEnd <= rangeStart) continue;
    // Count from the start of a segment, and subtract the commits before `rangeStart`. That position can be within a
    // commit record, which pg_waldump would skip if it started there.
    const segmentStart =
      timelineSegments.findLast((segment) => segment.startPosition < rangeStart)?.startPosition ??
      oldestSegment.startPosition;
    const countUpTo = (end: bigint) =>
      countCommits(operator, { node: replica.node, timeline: timelineId, start: segmentStart, end });
    const commitsBeforeRangeEnd = segmentStart < rangeEnd ? await countUpTo(rangeEnd) : 0;
    const commitsBeforeRangeStart =
      commitsBeforeRangeEnd > 0 && segmentStart < rangeStart ? await countUpTo(rangeStart) : 0;
    commitCount += commitsBeforeRangeEnd - commitsBeforeRangeStart;
  }
  const lacksClause = `that ${otherReplica.node} lacks`;
  if (commitCount > 0)
    return `${replica.node} has ${isWalIncomplete ? 'at least ' : ''}${commitCount} committed ${plural(commitCount, 'transaction', 'transactions')} ${lacksClause}`;
  return isWalIncomplete
    ? `${replica.node} may have transactions ${lacksClause}: its write-ahead log since they separated is gone`
    : null;
}

interface WalRange {
  readonly node: string;
  readonly timeline: number;
  readonly start: bigint;
  readonly end: bigint;
}

/**
 * Matches the error of pg_waldump 17 when the log ends before `--end`. It still prints its statistics first, unless it
 * found no record.
 */
export const endOfWalError = /error in WAL record at|could not find a valid record after/;

async function countCommits(operator: Operator, { node, timeline, start, end }: WalRange): Promise<number> {
  const rangeOptions = [
    `--timeline=${timeline}`,
    `--start=${formatWalPosition(start)}`,
    `--end=${formatWalPosition(end)}`,
  ];
  const { exitCode, stdout, stderr } = await operator.attempt(
    asPostgres(
      node,
      `${postgresBinFolder}/pg_waldump`,
      `--path=${walFolder}`,
      ...rangeOptions,
      '--rmgr=Transaction',
      '--stats=record',
    ),
  );
  if (exitCode !== 0 && !endOfWalError.test(stderr))
    throw new LabError('source/unreadable', `The write-ahead log of ${node} cannot be read.`, { detail: stderr });
  // A row of the statistics is e.g. `Transaction/COMMIT      2 (100.00)`.
  const rows = [...stdout.matchAll(/^Transaction\/(?:COMMIT|COMMIT_PREPARED|PREPARE) +(\d+)/gm)];
  return rows.reduce((sum, [, count]) => sum + Number(count), 0);
}
