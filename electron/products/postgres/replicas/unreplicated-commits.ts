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
  other: LiveWalState,
): Promise<string | null> {
  const fork = await findFork(operator, replica, other);
  if (fork === null) return `${replica.node} has another database than ${other.node}, with nothing in common`;
  if (endsBeforeFork(replica, fork)) return null;
  const segments = await listWalSegments(operator, replica);
  let commits = 0;
  let isWalIncomplete = fork.mayBeTwin === true;
  for (const [index, { number, begin }] of replica.history.entries()) {
    // Count the commits in the part of this timeline that lies after the fork, between `from` and `to`.
    const timelineEnd = replica.history[index + 1]?.begin;
    const from = index === fork.index ? fork.position : begin;
    if (index < fork.index || timelineEnd === from) continue;
    const timelineSegments = segments.filter(({ timeline }) => timeline === number);
    const [oldest, newest] = [timelineSegments[0], timelineSegments.at(-1)];
    // The server has already removed some of the segments (WAL files) after the fork.
    if (oldest === undefined || oldest.begin > from) isWalIncomplete = true;
    if (oldest === undefined || newest === undefined) continue;
    const to = timelineEnd ?? newest.begin + replica.segmentBytes;
    if (to <= from) continue;
    // Count from the start of a segment, and subtract the commits before `from`. That position can be within a commit
    // record, which pg_waldump would skip if it started there.
    const start = timelineSegments.findLast((segment) => segment.begin < from)?.begin ?? oldest.begin;
    const countUpTo = (end: bigint) => countCommits(operator, { node: replica.node, timeline: number, start, end });
    const commitsBeforeTo = start < to ? await countUpTo(to) : 0;
    const commitsBeforeFrom = commitsBeforeTo > 0 && start < from ? await countUpTo(from) : 0;
    commits += commitsBeforeTo - commitsBeforeFrom;
  }
  const lacksClause = `that ${other.node} lacks`;
  if (commits > 0)
    return `${replica.node} has ${isWalIncomplete ? 'at least ' : ''}${commits} committed ${plural(commits, 'transaction', 'transactions')} ${lacksClause}`;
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
  const range = [`--timeline=${timeline}`, `--start=${formatWalPosition(start)}`, `--end=${formatWalPosition(end)}`];
  const { exitCode, stdout, stderr } = await operator.attempt(
    asPostgres(
      node,
      `${postgresBinFolder}/pg_waldump`,
      `--path=${walFolder}`,
      ...range,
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
