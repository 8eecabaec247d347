import type { Operator } from '../../../core/steps/step.ts';
import { formatWalPosition } from '../observe/wal-position.ts';
import { asPostgres, postgresBinFolder, walFolder } from '../commands.ts';
import { computeFork, type WalState, type WalFork, type WalTimeline } from './history.ts';
import type { LiveWalState } from './read-wal-state.ts';

/**
 * Finds the fork: the point at which the write-ahead logs (WAL) of two replicas diverge.
 * Two promotions at the same position create *twins*: different timelines with the same number. `computeFork` can miss
 * twins, since it only compares timeline histories. So this function also compares the timeline's first WAL record,
 * which has the time of the promotion.
 * @throws LabError 'command/timeout'
 */
export async function findFork(
  operator: Operator,
  replica: WalState,
  otherReplica: LiveWalState,
): Promise<WalFork | null> {
  const fork = computeFork(replica, otherReplica);
  const currentTimeline = replica.history.at(-1);
  if (fork === null || currentTimeline === undefined || fork.areTimelinesTwins === true) return fork;
  // `fork.historyIndex` is an index into `replica.history`. The first timeline comes from no promotion, so it has no
  // twin. A fork before the current timeline makes the check unnecessary.
  const isFirstTimeline = fork.historyIndex === 0;
  const forksBeforeCurrentTimeline = fork.historyIndex < replica.history.length - 1;
  if (isFirstTimeline || forksBeforeCurrentTimeline) return fork;
  // Compares the first record at or after a position. Returns null if either replica's record cannot be read.
  const hasSameRecord = async (begin: bigint) => {
    const location = { number: currentTimeline.number, startPosition: begin };
    const [record, otherRecord] = [
      await readFirstRecord(operator, replica.node, location),
      await readFirstRecord(operator, otherReplica.node, location),
    ];
    const isEitherUnreadable = record === '' || otherRecord === '';
    return isEitherUnreadable ? null : record === otherRecord;
  };
  // A crashed primary has not recorded where its WAL ends.
  const hasCrashed = replica.isPrimary && replica.endPosition === null;
  const lastSharedWalFileBegin = ((fork.position - 1n) / replica.segmentBytes) * replica.segmentBytes;
  let isSameTimeline = await hasSameRecord(currentTimeline.startPosition);
  if (isSameTimeline === null) {
    // The first record is gone. Trust `computeFork`, which has compared the timelines' lengths. After a crash it could
    // not do that, so compare the first record of the last WAL file that both replicas have.
    isSameTimeline = hasCrashed ? await hasSameRecord(lastSharedWalFileBegin) : true;
  }
  if (isSameTimeline === null) return { ...fork, mayTimelinesBeTwins: true };
  return isSameTimeline
    ? fork
    : { historyIndex: fork.historyIndex, position: currentTimeline.startPosition, areTimelinesTwins: true };
}

/**
 * Returns the first WAL record at or after this position as `pg_waldump` prints it, or an empty string if it cannot be
 * read.
 */
async function readFirstRecord(
  operator: Operator,
  node: string,
  { number, startPosition }: WalTimeline,
): Promise<string> {
  const range = [`--timeline=${number}`, `--start=${formatWalPosition(startPosition)}`, '--limit=1'];
  const { stdout } = await operator.attempt(
    asPostgres(node, `${postgresBinFolder}/pg_waldump`, `--path=${walFolder}`, ...range),
  );
  return /^rmgr: .*/m.exec(stdout)?.[0] ?? '';
}
