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

/** Whether both copies can be read, and are the same apart from the rows of test clients. */
export async function haveSameData(
  digest: Digest,
  operator: Operator,
  [a, b]: readonly [string, string],
): Promise<boolean> {
  const own = await digestIfReadable(digest, operator, a);
  return own !== null && own === (await digestIfReadable(digest, operator, b));
}

/**
 * Copies for which the rows of test clients are no loss. Nothing else is lost if the rest of the data is the same on both nodes, or is what the
 * primary had passed on before the fault.
 * @param before the digest of that; null if it is not known
 */
export const besidesTestRows = (copies: Copies, digest: Digest, before: string | null): Copies => ({
  lacks: async (operator, pair) => {
    const own = await digestIfReadable(digest, operator, pair.source);
    const isKept = own !== null && (own === before || own === (await digestIfReadable(digest, operator, pair.keeper)));
    return isKept ? null : copies.lacks(operator, pair);
  },
});
