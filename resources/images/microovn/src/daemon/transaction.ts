import type { Json } from '../../../../../shared/ovsdb/session.ts';

/** One operation of an OVSDB transaction (RFC 7047 section 5.2). */
export type OvsdbOperation = { readonly [key: string]: Json };

/**
 * A failed transaction. Its `kind` is `wait` if a `wait` operation found that the rows have changed, and `unique` if a
 * name is already used.
 */
export class TransactionError extends Error {
  override readonly name = 'TransactionError';

  constructor(
    readonly kind: 'wait' | 'unique' | 'other',
    message: string,
  ) {
    super(message);
  }
}

/** Checks the results of an OVSDB transaction. @throws TransactionError for the first operation that failed */
export function checkTransactionResults(results: Json): void {
  for (const result of Array.isArray(results) ? (results as readonly Json[]) : []) checkResult(result);
}

function checkResult(result: Json): void {
  if (result === null || typeof result !== 'object' || Array.isArray(result)) return;
  const { error, details } = result as { error?: Json; details?: Json };
  if (typeof error !== 'string') return;
  let kind: TransactionError['kind'] = 'other';
  // OVSDB reports a `wait` operation whose condition is false as `timed out`.
  if (error === 'timed out') kind = 'wait';
  else if (error === 'constraint violation') kind = 'unique';
  throw new TransactionError(kind, `${error}: ${typeof details === 'string' ? details : ''}`);
}

/**
 * Builds the operations for optimistic concurrency on `generation`, the change counter in table Cluster. They increment
 * the counter. If it no longer equals `expectedGeneration`, the transaction fails with kind `wait` instead.
 */
export function checkAndBumpGeneration(expectedGeneration: number): readonly OvsdbOperation[] {
  return [
    {
      op: 'wait',
      table: 'Cluster',
      where: [],
      columns: ['generation'],
      until: '==',
      rows: [{ generation: expectedGeneration }],
      timeout: 0,
    },
    { op: 'mutate', table: 'Cluster', where: [], mutations: [['generation', '+=', 1]] },
  ];
}
