import type { Operator } from '../../../core/steps/step.ts';
import { formatWalPosition } from '../observe/wal-position.ts';
import { asPostgres, postgresBinFolder, walFolder } from '../commands.ts';
import { computeFork, type WalState, type WalFork, type WalTimeline } from './history.ts';
import type { LiveWalState } from './read-wal-state.ts';

/**
 * Finds the point at which the WAL histories of two replicas diverge. Unlike `computeFork`, it also reads WAL records
 * to check that the current timeline of `replica` is really the one that `other` knows by that number. Two promotions
 * at the same position produce the same history file, but the first record of each has the time of its promotion.
 * @throws LabError 'command/timeout'
 */
export async function findFork(operator: Operator, replica: WalState, other: LiveWalState): Promise<WalFork | null> {
  const fork = computeFork(replica, other);
  const currentTimeline = replica.history.at(-1);
  if (fork === null || currentTimeline === undefined || fork.isTwin === true) return fork;
  if (fork.index === 0 || fork.index < replica.history.length - 1) return fork;
  const hasSameRecord = async (begin: bigint) => {
    const location = { number: currentTimeline.number, begin };
    const [record, otherRecord] = [
      await readFirstRecord(operator, replica.node, location),
      await readFirstRecord(operator, other.node, location),
    ];
    return record === '' || otherRecord === '' ? null : record === otherRecord;
  };
  // If the timeline's first record is gone, rely on `computeFork`, which has compared the timeline's length. The length
  // of a crashed primary's WAL is unknown, so compare the last shared segment instead.
  const hasCrashed = replica.isPrimary && replica.end === null;
  const lastSegment = ((fork.position - 1n) / replica.segmentBytes) * replica.segmentBytes;
  const isSame = (await hasSameRecord(currentTimeline.begin)) ?? (hasCrashed ? await hasSameRecord(lastSegment) : true);
  if (isSame === null) return { ...fork, mayBeTwin: true };
  return isSame ? fork : { index: fork.index, position: currentTimeline.begin, isTwin: true };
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
