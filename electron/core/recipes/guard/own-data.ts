import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../steps/step.ts';
import type { Copies, Digest, Pair } from './copies.ts';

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
 * Whether a copy has nothing of its own but rows of test clients: the rest of its data is the same as on the keeper, or
 * is what the primary had passed on before the fault. Null if it cannot be read.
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

/**
 * For an old primary that cannot be made to refuse writes, and has only test rows so far. If the keeper's data has
 * changed, other clients are at work, and their next write can arrive after the comparison.
 * @returns a sentence without its full stop; null if no other client has written
 */
export async function whyStillAtRisk(
  digest: Digest,
  operator: Operator,
  pair: Pick<Pair, 'source' | 'keeper'>,
): Promise<string | null> {
  if ((await hasOnlyTestRows(digest, operator, pair, null)) === true) return null;
  return `Other clients may be writing, and the recipe cannot keep their next write from ${pair.source} (\`holdWrites\`), so they must be stopped first`;
}

/**
 * Copies for which the rows of test clients are no loss; see {@link hasOnlyTestRows}.
 * @param canHold see {@link whyStillAtRisk}
 */
export const besidesTestRows = (copies: Copies, digest: Digest, before: string | null, canHold: boolean): Copies => ({
  lacks: async (operator, pair) => {
    if ((await hasOnlyTestRows(digest, operator, pair, before)) !== true) return copies.lacks(operator, pair);
    return canHold ? null : whyStillAtRisk(digest, operator, pair);
  },
});
