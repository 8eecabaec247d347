import { LabError } from '../../../shared/errors.ts';
import type { Operator } from '../../steps/step.ts';
import type { Copies, Digest } from './copies.ts';

/** A digest, or null if the copy cannot be read. @throws LabError 'cancelled' */
export async function digestIfReadable(digest: Digest, operator: Operator, node: string): Promise<string | null> {
  try {
    return await digest(operator, node);
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    return null;
  }
}

/**
 * Whether a copy has nothing of its own but rows of test clients: the rest of its data is the same as on the keeper, or is what the primary had
 * passed on before the fault. Null if it cannot be read.
 * @param before the digest of that; null if it is not known
 */
export async function hasOnlyTestRows(
  digest: Digest,
  operator: Operator,
  { source, keeper }: { readonly source: string; readonly keeper: string | null },
  before: string | null,
): Promise<boolean | null> {
  const own = await digestIfReadable(digest, operator, source);
  if (own === null) return null;
  return own === before || (keeper !== null && own === (await digestIfReadable(digest, operator, keeper)));
}

/** Copies for which the rows of test clients are no loss; see {@link hasOnlyTestRows}. */
export const besidesTestRows = (copies: Copies, digest: Digest, before: string | null): Copies => ({
  lacks: async (operator, pair) =>
    (await hasOnlyTestRows(digest, operator, pair, before)) === true ? null : copies.lacks(operator, pair),
});
