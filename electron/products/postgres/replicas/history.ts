import { LabError } from '../../../../shared/errors.ts';
import { parseWalPosition } from '../observe/wal-position.ts';

/**
 * A PostgreSQL timeline; each promotion starts a new one. `begin`, like all positions here, is a byte offset in the
 * write-ahead log (WAL).
 */
export interface WalTimeline {
  readonly number: number;
  readonly begin: bigint;
}

/** The WAL state of one node's replica: its timelines, and how far its data goes. */
export interface WalState {
  readonly node: string;
  /** The system identifier, which a primary and all its replicas share. */
  readonly system: string;
  /** Whether the server accepts writes, or would if it were started. */
  readonly isPrimary: boolean;
  /** The replica's timelines, the oldest first. */
  readonly history: readonly WalTimeline[];
  /** The position after which the replica has no commit. Null if only reading its WAL can tell, e.g. after a crash. */
  readonly end: bigint | null;
  readonly segmentBytes: bigint;
}

/**
 * Parses the history file of the timeline `current`. It has a line for each earlier timeline, with the position at
 * which that one ended, e.g. `1  0/3000060  no recovery target specified` (PostgreSQL 17, timeline.c). Timeline 1 has
 * no file: pass an empty text.
 * @throws LabError 'source/unreadable'
 */
export function parseTimelineHistory(text: string, current: number): readonly WalTimeline[] {
  const history: WalTimeline[] = [];
  let begin = 0n;
  for (const line of text.split('\n').filter((one) => !/^\s*(#|$)/.test(one))) {
    const [number = '', switchPosition = ''] = line.trim().split(/\s+/);
    const timelineEnd = parseWalPosition(switchPosition);
    if (timelineEnd === null || !/^\d+$/.test(number))
      throw new LabError('source/unreadable', `The history of timeline ${current} cannot be read.`, { detail: text });
    history.push({ number: Number(number), begin });
    begin = timelineEnd;
  }
  return [...history, { number: current, begin }];
}

/** Returns the number of the replica's current timeline. */
export const getCurrentTimeline = ({ history }: WalState): number => history.at(-1)?.number ?? 1;

/** The last point in the WAL that two replicas have in common. */
export interface WalFork {
  /** The index of the last shared timeline in the history of both replicas. */
  readonly index: number;
  readonly position: bigint;
  /** Set if each replica has its own, different timeline with this number and this beginning. */
  readonly isTwin?: true;
  /** Set if no WAL record is left that would show whether the timelines are twins. */
  readonly mayBeTwin?: true;
}

/**
 * An upper bound for the shutdown checkpoint that a stopped primary has after `WalState.end`. The record has 114 bytes,
 * and can include a page header.
 */
const lastRecordBytes = 256n;

/**
 * Computes from the timeline histories up to which position `other` has everything that `replica` has. Returns null if
 * they are not replicas of the same database.
 */
export function computeFork(replica: WalState, other: WalState & { readonly end: bigint }): WalFork | null {
  if (replica.system !== other.system) return null;
  const firstDifference = replica.history.findIndex(
    ({ number, begin }, at) => other.history[at]?.number !== number || other.history[at].begin !== begin,
  );
  const sharedTimelineCount = firstDifference === -1 ? replica.history.length : firstDifference;
  const index = sharedTimelineCount - 1;
  const lastSharedTimeline = replica.history[index];
  if (lastSharedTimeline === undefined) return null;
  // Where each replica has left the shared timeline. Undefined if it is still on it.
  const timelineEnd = replica.history[index + 1]?.begin;
  const otherTimelineEnd = other.history[index + 1]?.begin;
  // Two standbys that are promoted at the same position get the same timeline number, and then write different records
  // to it: their timelines are twins. A real timeline has only one primary, which has all of its records. So if
  // `replica` is the primary of the shared timeline, there are twins if `other` is its primary too, or has more of it.
  const isPrimaryOfTimeline = timelineEnd === undefined && replica.isPrimary;
  const hasOtherMoreOfTimeline =
    otherTimelineEnd !== undefined && replica.end !== null && otherTimelineEnd > replica.end + lastRecordBytes;
  const isOtherPrimaryOfTimeline = otherTimelineEnd === undefined && other.isPrimary;
  if (isPrimaryOfTimeline && (hasOtherMoreOfTimeline || isOtherPrimaryOfTimeline))
    return { index, position: lastSharedTimeline.begin, isTwin: true };
  // The fork is where the first of the two leaves the shared timeline, or where the WAL of `other` ends.
  const otherEnd = otherTimelineEnd ?? other.end;
  return { index, position: timelineEnd !== undefined && timelineEnd < otherEnd ? timelineEnd : otherEnd };
}

/** Whether it is certain, without reading its WAL, that a replica has nothing after the fork. */
export function endsBeforeFork({ history, end }: WalState, { index, position }: WalFork): boolean {
  return index === history.length - 1 && end !== null && end <= position;
}

/** A segment file of the write-ahead log. */
export interface WalSegment {
  readonly timeline: number;
  readonly begin: bigint;
}

/**
 * Parses the segment names among the files in `pg_wal`, e.g. `000000010000000000000003`, and sorts them by position.
 */
export function parseWalSegments(names: readonly string[], segmentBytes: bigint): readonly WalSegment[] {
  // A name has three numbers of eight digits: the timeline, the upper 32 bits of the position, and the segment.
  const readHexField = (name: string, at: number) => BigInt(`0x${name.slice(at, at + 8)}`);
  return names
    .filter((name) => /^[0-9A-F]{24}$/.test(name))
    .map((name) => ({
      timeline: Number(readHexField(name, 0)),
      begin: (readHexField(name, 8) << 32n) + readHexField(name, 16) * segmentBytes,
    }))
    .toSorted((a, b) => Number(a.begin - b.begin));
}
