import { formatWalPosition } from '../observe/wal-position.ts';
import type { WalState } from './history.ts';

/** A part of one timeline of the write-ahead log. Without `end`, it is the rest of the segment that has `start`. */
export interface WalRange {
  readonly timeline: number;
  readonly start: bigint;
  readonly end?: bigint;
}

/**
 * Lists the arguments with which pg_waldump 17 reads a range. They name its first and last segment, because pg_waldump
 * otherwise takes the segment size from any file of the folder, and fails if the server has only preallocated that one.
 */
export function listWalDumpArguments(
  { walFolder, segmentBytes }: Pick<WalState, 'walFolder' | 'segmentBytes'>,
  { timeline, start, end }: WalRange,
): readonly string[] {
  const formatSegmentName = (position: bigint) =>
    [BigInt(timeline), position >> 32n, BigInt.asUintN(32, position) / segmentBytes]
      .map((field) => field.toString(16).toUpperCase().padStart(8, '0'))
      .join('');
  return [
    `--path=${walFolder}`,
    `--start=${formatWalPosition(start)}`,
    ...(end === undefined ? [] : [`--end=${formatWalPosition(end)}`]),
    formatSegmentName(start),
    ...(end === undefined ? [] : [formatSegmentName(end - 1n)]),
  ];
}
