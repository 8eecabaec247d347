import type { Operator } from '../../../core/steps/step.ts';
import { asPostgres, postgresBinFolder } from '../commands.ts';
import { computeFork, type WalState, type WalFork, type WalTimeline } from './history.ts';
import type { LiveWalState } from './read-wal-state.ts';
import { listWalDumpArguments } from './wal-dump.ts';

/**
 * Finds the fork: the last point that the write-ahead logs (WAL) of two replicas have in common. Returns null if they
 * are not replicas of the same database.
 * `computeFork` finds the fork from the timeline histories alone, and so can miss *twins*. If node-2 and node-3 are
 * promoted at the same position, both call their new timeline 2. Their histories then look alike, but their records
 * differ, so the real fork is at the start of that timeline. This function detects twins by comparing WAL records.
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
  // Twins only matter if the histories put the fork on the current timeline of `replica`, since an earlier fork stands
  // either way. The first timeline comes from no promotion, so it has no twin.
  const isFirstTimeline = fork.historyIndex === 0;
  const forksBeforeCurrentTimeline = fork.historyIndex < replica.history.length - 1;
  if (isFirstTimeline || forksBeforeCurrentTimeline) return fork;

  const compareRecordsAt = (position: bigint) =>
    compareRecords(operator, replica, otherReplica, {
      number: currentTimeline.number,
      startPosition: position,
    });
  // The last segment (WAL file) that both replicas have according to their histories.
  const lastSharedSegmentStart = ((fork.position - 1n) / replica.segmentBytes) * replica.segmentBytes;
  // A timeline's first record has the time of the promotion, so it differs between twins.
  let comparison = await compareRecordsAt(currentTimeline.startPosition);
  if (comparison === 'unreadable') {
    // That record is gone. `computeFork` has made a weaker check: it reports twins if `otherReplica` has more of a
    // timeline than its primary. Rely on that check, unless a crash has kept the primary from recording its WAL's end.
    const isCrashedPrimary = replica.isPrimary && replica.endPosition === null;
    if (!isCrashedPrimary) return fork;
    comparison = await compareRecordsAt(lastSharedSegmentStart);
  }
  if (comparison === 'unreadable') return { ...fork, mayTimelinesBeTwins: true };
  if (comparison === 'same') return fork;
  return { historyIndex: fork.historyIndex, position: currentTimeline.startPosition, areTimelinesTwins: true };
}

/** Compares the first WAL record that each of two nodes has at or after a position on a timeline. */
async function compareRecords(
  operator: Operator,
  replica: WalState,
  otherReplica: WalState,
  location: WalTimeline,
): Promise<'same' | 'different' | 'unreadable'> {
  const record = await readFirstRecord(operator, replica, location);
  const otherRecord = await readFirstRecord(operator, otherReplica, location);
  if (record === '' || otherRecord === '') return 'unreadable';
  return record === otherRecord ? 'same' : 'different';
}

/**
 * Returns the first WAL record at or after this position as `pg_waldump` prints it, or an empty string if it cannot be
 * read.
 */
async function readFirstRecord(
  operator: Operator,
  replica: WalState,
  { number, startPosition }: WalTimeline,
): Promise<string> {
  const range = listWalDumpArguments(replica, { timeline: number, start: startPosition });
  const { stdout } = await operator.attempt(
    asPostgres(replica.node, `${postgresBinFolder}/pg_waldump`, '--limit=1', ...range),
  );
  return /^rmgr: .*/m.exec(stdout)?.[0] ?? '';
}
