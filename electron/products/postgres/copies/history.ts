import { LabError } from '../../../../shared/errors.ts';
import { readPosition } from '../observe/wal-position.ts';

/** Each promotion starts a timeline. Positions are bytes of the write-ahead log. */
export interface Timeline {
  readonly number: number;
  readonly begin: bigint;
}

/** How far the data of one node goes. */
export interface Copy {
  readonly node: string;
  /** The same for a primary and all copies of it. */
  readonly system: string;
  /** It accepts writes, or would if it was started. */
  readonly isPrimary: boolean;
  /** Oldest first. */
  readonly history: readonly Timeline[];
  /** It has no commit after this position. Null if only its write-ahead log can tell, e.g. after a crash. */
  readonly end: bigint | null;
  readonly segmentBytes: bigint;
}

/**
 * Reads the history file of a timeline. It has a line for each earlier one, with the position at which that was left,
 * e.g. `1  0/3000060  no recovery target specified` (PostgreSQL 17, timeline.c). Timeline 1 has no file: pass an empty
 * text.
 * @throws LabError 'source/unreadable'
 */
export function readHistory(text: string, current: number): readonly Timeline[] {
  const history: Timeline[] = [];
  let begin = 0n;
  for (const line of text.split('\n').filter((one) => !/^\s*(#|$)/.test(one))) {
    const [number = '', left = ''] = line.trim().split(/\s+/);
    const next = readPosition(left);
    if (next === null || !/^\d+$/.test(number))
      throw new LabError('source/unreadable', `The history of timeline ${current} cannot be read.`, { detail: text });
    history.push({ number: Number(number), begin });
    begin = next;
  }
  return [...history, { number: current, begin }];
}

export const timelineOf = ({ history }: Copy): number => history.at(-1)?.number ?? 1;

/** The last point that two copies have in common. */
export interface Fork {
  /** Of the timeline, in the history of both. */
  readonly index: number;
  readonly position: bigint;
  /** Each has its own timeline with this number and this beginning. */
  readonly isTwin?: true;
  /** No record is left that would tell. */
  readonly mayBeTwin?: true;
}

/**
 * A stopped primary ends with a checkpoint after `Copy.end`. It has 114 bytes, and can include the header of a page.
 */
const lastRecordBytes = 256n;

/** Up to where `other` has everything that `copy` has. Null if they are not copies of the same database. */
export function forkOf(copy: Copy, other: Copy & { readonly end: bigint }): Fork | null {
  if (copy.system !== other.system) return null;
  const differs = copy.history.findIndex(
    ({ number, begin }, at) => other.history[at]?.number !== number || other.history[at].begin !== begin,
  );
  const index = (differs === -1 ? copy.history.length : differs) - 1;
  const common = copy.history[index];
  if (common === undefined) return null;
  const [left, otherLeft] = [copy.history[index + 1]?.begin, other.history[index + 1]?.begin];
  // Two standbys that are promoted at the same position get the same timeline, and then write different things to it. A
  // timeline has only one primary, and that one has all of it.
  const isOwn = left === undefined && copy.isPrimary;
  const goesFurther = otherLeft !== undefined && copy.end !== null && otherLeft > copy.end + lastRecordBytes;
  if (isOwn && (goesFurther || (otherLeft === undefined && other.isPrimary)))
    return { index, position: common.begin, isTwin: true };
  const reach = otherLeft ?? other.end;
  return { index, position: left !== undefined && left < reach ? left : reach };
}

/** Whether it is known without reading its write-ahead log that a copy has nothing after the fork. */
export function endsBefore({ history, end }: Copy, { index, position }: Fork): boolean {
  return index === history.length - 1 && end !== null && end <= position;
}

/** A file of the write-ahead log. */
export interface Segment {
  readonly timeline: number;
  readonly begin: bigint;
}

/** The segments among the names in `pg_wal`, e.g. `000000010000000000000003`, oldest position first. */
export function readSegments(names: readonly string[], segmentBytes: bigint): readonly Segment[] {
  const hex = (name: string, at: number) => BigInt(`0x${name.slice(at, at + 8)}`);
  return names
    .filter((name) => /^[0-9A-F]{24}$/.test(name))
    .map((name) => ({ timeline: Number(hex(name, 0)), begin: (hex(name, 8) << 32n) + hex(name, 16) * segmentBytes }))
    .toSorted((a, b) => Number(a.begin - b.begin));
}
