import type { Operator } from '../../../core/steps/step.ts';
import { formatWalPosition } from '../observe/wal-position.ts';
import { asPostgres, postgresBinFolder, walFolder } from '../commands.ts';
import { computeFork, type WalState, type WalFork, type WalTimeline } from './history.ts';
import type { LiveWalState } from './read-wal-state.ts';

/**
 * Finds the fork: the point at which the write-ahead logs (WAL) of two replicas diverge.
 * `computeFork` only compares their timeline histories, and can miss twins: two different timelines with the same
 * number, from two promotions at the same position. So this function also compares the first WAL record of the
 * timeline, which has the time of the promotion.
 * @throws LabError 'command/timeout'
 */
export async function findFork(operator: Operator, replica: WalState, other: LiveWalState): Promise<WalFork | null> {
  const fork = computeFork(replica, other);
  const currentTimeline = replica.history.at(-1);
  if (fork === null || currentTimeline === undefined || fork.isTwin === true) return fork;
  // The first timeline comes from no promotion, so it has no twin. An earlier fork makes the check unnecessary.
  const isFirstTimeline = fork.index === 0;
  const forksBeforeCurrentTimeline = fork.index < replica.history.length - 1;
  if (isFirstTimeline || forksBeforeCurrentTimeline) return fork;
  // Returns null if either record cannot be read.
  const hasSameRecord = async (begin: bigint) => {
    const location = { number: currentTimeline.number, begin };
    const [record, otherRecord] = [
      await readFirstRecord(operator, replica.node, location),
      await readFirstRecord(operator, other.node, location),
    ];
    return record === '' || otherRecord === '' ? null : record === otherRecord;
  };
  // Compare the timeline's first record. If that record is gone, `computeFork` is trusted, because it has compared the
  // timeline's length. A crashed primary has no known end of its WAL and so no length. For it, the first record of the
  // last shared segment (WAL file) is compared instead.
  const hasCrashed = replica.isPrimary && replica.end === null;
  const lastSegmentBegin = ((fork.position - 1n) / replica.segmentBytes) * replica.segmentBytes;
  let isSameTimeline = await hasSameRecord(currentTimeline.begin);
  isSameTimeline ??= hasCrashed ? await hasSameRecord(lastSegmentBegin) : true;
  if (isSameTimeline === null) return { ...fork, mayBeTwin: true };
  return isSameTimeline ? fork : { index: fork.index, position: currentTimeline.begin, isTwin: true };
}

/**
 * Returns the first WAL record at or after this position as `pg_waldump` prints it, or an empty string if it cannot be
 * read.
 */
async function readFirstRecord(operator: Operator, node: string, { number, begin }: WalTimeline): Promise<string> {
  const range = [`--timeline=${number}`, `--start=${formatWalPosition(begin)}`, '--limit=1'];
  const { stdout } = await operator.attempt(
    asPostgres(node, `${postgresBinFolder}/pg_waldump`, `--path=${walFolder}`, ...range),
  );
  return /^rmgr: .*/m.exec(stdout)?.[0] ?? '';
}
