import { LabError } from '../../../../shared/errors.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { asPostgres, postgresBinFolder } from '../commands.ts';
import { findFork } from './find-fork.ts';
import { endsBeforeFork, type WalFork, type WalSegment, type WalState } from './history.ts';
import { listWalSegments, type LiveWalState } from './read-wal-state.ts';
import { listWalDumpArguments, type WalRange } from './wal-dump.ts';

/**
 * Describes the commits that `replica` has and `otherReplica` lacks, as a sentence without its full stop, or returns
 * null if there are none. It counts the commit records in the write-ahead log (WAL) after the fork, the last point that
 * both have in common. Positions alone would mislead: an old primary that comes back writes checkpoints, but has lost
 * nothing. If the server has already removed some of the segments (WAL files) that it needs, the count is only a lower
 * bound.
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
  // Two standbys that are promoted at the same position get the same timeline number, and then write different records.
  // If the WAL that would rule out such twin timelines is gone, the real fork may be earlier.
  let isWalIncomplete = fork.mayTimelinesBeTwins === true;
  for (const part of listTimelinePartsAfterFork(replica, fork)) {
    const timelineSegments = segments.filter(({ timeline }) => timeline === part.timeline);
    const [oldestSegment] = timelineSegments;
    const isStartRemoved = oldestSegment === undefined || oldestSegment.startPosition > part.start;
    if (isStartRemoved) isWalIncomplete = true;
    commitCount += await countCommitsInPart(operator, replica, part, timelineSegments);
  }
  const lacksClause = `that ${otherReplica.node} lacks`;
  if (commitCount > 0)
    return `${replica.node} has ${isWalIncomplete ? 'at least ' : ''}${commitCount} committed ${plural(commitCount, 'transaction', 'transactions')} ${lacksClause}`;
  return isWalIncomplete
    ? `${replica.node} may have transactions ${lacksClause}: its write-ahead log since they separated is gone`
    : null;
}

/** The part of one timeline that lies after the fork. */
interface TimelinePart {
  readonly timeline: number;
  readonly start: bigint;
  /** Where the next timeline begins. Undefined for the current timeline. */
  readonly end: bigint | undefined;
}

/** Lists the rest of the timeline on which the fork lies, and all later timelines. Empty parts are left out. */
function listTimelinePartsAfterFork({ history }: WalState, fork: WalFork): readonly TimelinePart[] {
  return history
    .map(({ number, startPosition }, index) => ({
      timeline: number,
      start: index === fork.historyIndex ? fork.position : startPosition,
      end: history[index + 1]?.startPosition,
    }))
    .filter(({ start, end }, index) => index >= fork.historyIndex && end !== start);
}

/**
 * Counts the commits in a part of a timeline, as far as its segments still exist.
 * @param segments the segments of that timeline, the oldest first
 */
async function countCommitsInPart(
  operator: Operator,
  replica: WalState,
  part: TimelinePart,
  segments: readonly WalSegment[],
): Promise<number> {
  const [oldestSegment, newestSegment] = [segments[0], segments.at(-1)];
  if (oldestSegment === undefined || newestSegment === undefined) return 0;
  const partEnd = part.end ?? newestSegment.startPosition + replica.segmentBytes;
  if (partEnd <= part.start) return 0;
  // Count from the start of a segment, and subtract the commits before the part. The part can begin within a commit
  // record, which pg_waldump would skip if it started there.
  const segmentStart =
    segments.findLast((segment) => segment.startPosition < part.start)?.startPosition ?? oldestSegment.startPosition;
  const countUpTo = (end: bigint) =>
    countCommits(operator, replica, { timeline: part.timeline, start: segmentStart, end });
  const commitsBeforeEnd = segmentStart < partEnd ? await countUpTo(partEnd) : 0;
  const commitsBeforeStart = commitsBeforeEnd > 0 && segmentStart < part.start ? await countUpTo(part.start) : 0;
  return commitsBeforeEnd - commitsBeforeStart;
}

/**
 * Matches the error of pg_waldump 17 when the log ends before `--end`. It still prints its statistics first, unless it
 * found no record.
 */
export const endOfWalError = /error in WAL record at|could not find a valid record after/;

async function countCommits(operator: Operator, replica: WalState, range: WalRange): Promise<number> {
  const { node } = replica;
  const args = ['--rmgr=Transaction', '--stats=record', ...listWalDumpArguments(replica, range)];
  const { exitCode, stdout, stderr } = await operator.attempt(
    asPostgres(node, `${postgresBinFolder}/pg_waldump`, ...args),
  );
  if (exitCode !== 0 && !endOfWalError.test(stderr))
    throw new LabError('source/unreadable', `The write-ahead log of ${node} cannot be read.`, { detail: stderr });
  // A row of the statistics is e.g. `Transaction/COMMIT      2 (100.00)`.
  const rows = [...stdout.matchAll(/^Transaction\/(?:COMMIT|COMMIT_PREPARED|PREPARE) +(\d+)/gm)];
  return rows.reduce((sum, [, count]) => sum + Number(count), 0);
}
