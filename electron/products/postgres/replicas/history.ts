import { LabError } from '../../../../shared/errors.ts';
import { parseWalPosition } from '../observe/wal-position.ts';

/**
 * A PostgreSQL timeline; each promotion starts a new one. All positions in this file are byte offsets in the
 * write-ahead log (WAL).
 */
export interface WalTimeline {
  readonly number: number;
  readonly startPosition: bigint;
}

/** The WAL state of one node's replica: its timelines, and how far its data goes. */
export interface WalState {
  readonly node: string;
  /** The system identifier, which a primary and all its replicas share. */
  readonly systemId: string;
  /** Whether the server accepts writes, or would if it were started. */
  readonly isPrimary: boolean;
  /** The replica's timelines, the oldest first. */
  readonly history: readonly WalTimeline[];
  /** The position after which the replica has no commit. Null if only reading its WAL can tell, e.g. after a crash. */
  readonly endPosition: bigint | null;
  readonly segmentBytes: bigint;
  /** The folder with the WAL's files. */
  readonly walFolder: string;
}

/**
 * Parses the history file of `currentTimeline`. It has a line for each earlier timeline, with the position at which
 * that one ended, e.g. `1  0/3000060  no recovery target specified` (PostgreSQL 17, timeline.c). Timeline 1 has no
 * file: pass an empty text.
 * @throws LabError 'source/unreadable'
 */
export function parseTimelineHistory(text: string, currentTimeline: number): readonly WalTimeline[] {
  const history: WalTimeline[] = [];
  let timelineStart = 0n;
  for (const line of text.split('\n').filter((one) => !/^\s*(#|$)/.test(one))) {
    const [number = '', switchPosition = ''] = line.trim().split(/\s+/);
    const timelineEnd = parseWalPosition(switchPosition);
    if (timelineEnd === null || !/^\d+$/.test(number))
      throw new LabError('source/unreadable', `The history of timeline ${currentTimeline} cannot be read.`, {
        detail: text,
      });
    history.push({ number: Number(number), startPosition: timelineStart });
    timelineStart = timelineEnd;
  }
  return [...history, { number: currentTimeline, startPosition: timelineStart }];
}

/** Returns the number of the replica's current timeline. */
export const getCurrentTimeline = ({ history }: WalState): number => history.at(-1)?.number ?? 1;

/**
 * The last point in the WAL that two replicas have in common.
 * Two standbys that are promoted at the same position get the same timeline number, and then write different records.
 * Such timelines look alike in the histories, and are called twins.
 */
export interface WalFork {
  /** The index of the last shared timeline in the history of both replicas. */
  readonly historyIndex: number;
  readonly position: bigint;
  /** Set if the replicas are on twin timelines. `position` is then the start of the twins. */
  readonly areTimelinesTwins?: true;
  /** Set if no WAL record is left that would show whether the timelines are twins. */
  readonly mayTimelinesBeTwins?: true;
}

/**
 * A stopped primary has one more record after the end of its commits: the shutdown checkpoint. This is an upper bound
 * for its size. The record has 114 bytes, and can include a page header.
 */
const maxShutdownCheckpointBytes = 256n;

/**
 * Computes from the timeline histories where `replica` and `other` diverge: up to that position, `other` has everything
 * that `replica` has. Returns null if they are not replicas of the same database.
 */
export function computeFork(replica: WalState, other: WalState & { readonly endPosition: bigint }): WalFork | null {
  if (replica.systemId !== other.systemId) return null;
  const historyIndex = countSharedTimelines(replica, other) - 1;
  const lastSharedTimeline = replica.history[historyIndex];
  if (lastSharedTimeline === undefined) return null;
  if (mustBeTwins(replica, other, historyIndex))
    return { historyIndex, position: lastSharedTimeline.startPosition, areTimelinesTwins: true };
  // The fork is where the first of the two leaves the shared timeline, or where the WAL of `other` ends.
  const replicaEnd = findTimelineEnd(replica, historyIndex);
  const otherEnd = findTimelineEnd(other, historyIndex) ?? other.endPosition;
  const replicaLeavesFirst = replicaEnd !== undefined && replicaEnd < otherEnd;
  return { historyIndex, position: replicaLeavesFirst ? replicaEnd : otherEnd };
}

/** Counts the timelines at the start of both histories that have the same number and the same start. */
function countSharedTimelines(replica: WalState, other: WalState): number {
  const firstDifference = replica.history.findIndex(
    ({ number, startPosition }, index) =>
      other.history[index]?.number !== number || other.history[index].startPosition !== startPosition,
  );
  return firstDifference === -1 ? replica.history.length : firstDifference;
}

/** Returns where a replica has left one of its timelines for the next, or undefined if it is still on it. */
function findTimelineEnd({ history }: WalState, historyIndex: number): bigint | undefined {
  return history[historyIndex + 1]?.startPosition;
}

/**
 * Whether a timeline that looks shared must really be two twins. A timeline has only one primary, which has all of its
 * records. So if `replica` is that primary, `other` can neither be its primary too, nor have more of it.
 */
function mustBeTwins(replica: WalState, other: WalState, historyIndex: number): boolean {
  const isPrimaryOfTimeline = findTimelineEnd(replica, historyIndex) === undefined && replica.isPrimary;
  if (!isPrimaryOfTimeline) return false;
  const otherEnd = findTimelineEnd(other, historyIndex);
  const isOtherStillOnTimeline = otherEnd === undefined;
  if (isOtherStillOnTimeline) return other.isPrimary;
  return replica.endPosition !== null && otherEnd > replica.endPosition + maxShutdownCheckpointBytes;
}

/** Whether it is certain, without reading its WAL, that a replica has nothing after the fork. */
export function endsBeforeFork({ history, endPosition }: WalState, { historyIndex, position }: WalFork): boolean {
  const isForkOnCurrentTimeline = historyIndex === history.length - 1;
  return isForkOnCurrentTimeline && endPosition !== null && endPosition <= position;
}

/** A segment file of the write-ahead log. */
export interface WalSegment {
  readonly timeline: number;
  readonly startPosition: bigint;
}

/**
 * Parses the segment names among the files in `pg_wal`, e.g. `000000010000000000000003`, and sorts them by position.
 */
export function parseWalSegments(names: readonly string[], segmentBytes: bigint): readonly WalSegment[] {
  // A name has three numbers of eight hex digits: the timeline, the upper 32 bits of the position, and the number of
  // the segment within those 4 GiB.
  const readHexField = (name: string, offset: number) => BigInt(`0x${name.slice(offset, offset + 8)}`);
  return names
    .filter((name) => /^[0-9A-F]{24}$/.test(name))
    .map((name) => ({
      timeline: Number(readHexField(name, 0)),
      startPosition: (readHexField(name, 8) << 32n) + readHexField(name, 16) * segmentBytes,
    }))
    .toSorted((a, b) => Number(a.startPosition - b.startPosition));
}
