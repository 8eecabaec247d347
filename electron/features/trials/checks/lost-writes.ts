import type { Write } from '../history.ts';

type Numbered = Pick<Write, 'n' | 'result'>;

/** The writes of one client with each result. The last three are null until its rows were read. */
export interface Counts {
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  readonly lost: number | null;
  /** Those that were not acknowledged, and have a row all the same. */
  readonly unknownPresent: number | null;
  readonly refusedPresent: number | null;
}

/**
 * The writes that were acknowledged and have no row. One without an answer is never lost.
 * @param found the numbers of the rows
 */
export const lostAmong = <W extends Numbered>(writes: readonly W[], found: ReadonlySet<number>): readonly W[] =>
  writes.filter(({ n, result }) => result === 'acknowledged' && !found.has(n));

/** @param found the numbers of the client's rows; null if they are not known */
export function countWrites(writes: readonly Numbered[], found: ReadonlySet<number> | null): Counts {
  const count = (wanted: Write['result']) => writes.filter(({ result }) => result === wanted).length;
  const present = (wanted: Write['result']) =>
    found && writes.filter(({ n, result }) => result === wanted && found.has(n)).length;
  return {
    acknowledged: count('acknowledged'),
    refused: count('refused'),
    unknown: count('unknown'),
    lost: found && lostAmong(writes, found).length,
    unknownPresent: present('unknown'),
    refusedPresent: present('refused'),
  };
}
