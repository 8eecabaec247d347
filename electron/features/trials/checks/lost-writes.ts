import type { ClientWrite } from '../write-history.ts';

type NumberedWrite = Pick<ClientWrite, 'n' | 'result'>;

/**
 * The number of one client's writes with each outcome. The last three are null until the client's rows have been read.
 */
export interface WriteOutcomeCounts {
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  readonly lost: number | null;
  /** Writes that were not acknowledged, but whose row exists nonetheless. */
  readonly unknownPresent: number | null;
  readonly refusedPresent: number | null;
}

/**
 * Returns the writes that were acknowledged but have no row. A write without a response never counts as lost.
 * @param presentRows the sequence numbers of the rows that exist
 */
export const findLostWrites = <W extends NumberedWrite>(
  writes: readonly W[],
  presentRows: ReadonlySet<number>,
): readonly W[] => writes.filter(({ n, result }) => result === 'acknowledged' && !presentRows.has(n));

/**
 * Counts a client's writes by outcome.
 * @param presentRows the sequence numbers of the client's rows, or null if they are not known
 */
export function countWrites(
  writes: readonly NumberedWrite[],
  presentRows: ReadonlySet<number> | null,
): WriteOutcomeCounts {
  const count = (outcome: ClientWrite['result']) => writes.filter(({ result }) => result === outcome).length;
  const countPresent = (outcome: ClientWrite['result']) =>
    presentRows === null ? null : writes.filter(({ n, result }) => result === outcome && presentRows.has(n)).length;
  return {
    acknowledged: count('acknowledged'),
    refused: count('refused'),
    unknown: count('unknown'),
    lost: presentRows === null ? null : findLostWrites(writes, presentRows).length,
    unknownPresent: countPresent('unknown'),
    refusedPresent: countPresent('refused'),
  };
}
