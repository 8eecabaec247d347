import type { Json } from '../../../../../shared/ovsdb/session.ts';

/** One operation of an OVSDB transaction (RFC 7047 section 5.2). */
export type OvsdbOperation = { readonly [key: string]: Json };

/** Why a transaction failed. `wait`: the contents have changed in the meantime. `unique`: a name is already used. */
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
 * Builds the operations for optimistic concurrency. The generation is a change counter in table Cluster. The
 * transaction fails with kind `wait` if the counter differs from `generation`, and otherwise increases it.
 */
export function checkAndBumpGeneration(generation: number): readonly OvsdbOperation[] {
  return [
    {
      op: 'wait',
      table: 'Cluster',
      where: [],
      columns: ['generation'],
      until: '==',
      rows: [{ generation }],
      timeout: 0,
    },
    { op: 'mutate', table: 'Cluster', where: [], mutations: [['generation', '+=', 1]] },
  ];
}
