import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../steps/step.ts';
import type { ReplicaComparer, ReplicaDigester } from './replica-comparer.ts';

/**
 * Returns a replica's digest (a checksum of its data without the rows of test clients), or null if the replica cannot
 * be read.
 * @throws LabError 'cancelled'
 */
export async function tryReadDigest(
  readDigest: ReplicaDigester,
  operator: Operator,
  node: string,
): Promise<string | null> {
  try {
    return await readDigest(operator, node);
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    return null;
  }
}

/**
 * Whether the replica that is about to be replaced (`source`) has no unique data apart from the rows of test clients,
 * which may be discarded. That holds if its digest equals `digestBeforeFault`, or the digest of the replica that stays
 * (`survivor`).
 * @param digestBeforeFault the digest of what the primary had replicated before the fault; null if it is not known
 * @returns null if the source cannot be read
 */
export async function hasOnlyTestRows(
  readDigest: ReplicaDigester,
  operator: Operator,
  { source, survivor }: { readonly source: string; readonly survivor: string | null },
  digestBeforeFault: string | null,
): Promise<boolean | null> {
  const sourceDigest = await tryReadDigest(readDigest, operator, source);
  if (sourceDigest === null) return null;
  return (
    sourceDigest === digestBeforeFault ||
    (survivor !== null && sourceDigest === (await tryReadDigest(readDigest, operator, survivor)))
  );
}

/**
 * Says why a primary that stays writable cannot be erased, whatever a comparison shows. The sentence has no full stop.
 */
export const describeUnheldWrites = (primary: string): string =>
  `The writes of ${primary} cannot be held back (\`holdWrites\`), so one that arrives after the comparison would be erased`;

/**
 * Wraps a comparer so that the rows of test clients do not count as a loss. There are three cases for the old primary:
 * - It may have data of its own. The wrapped comparer decides.
 * - It has only test rows of its own, and can be made read-only. Nothing is lost.
 * - It has only test rows of its own so far, but stays writable. A client's next write would be lost.
 * @param canMakeReadOnly whether the recipe can stop the writes to the old primary (`holdWrites` in recipe.yaml)
 */
export const ignoringTestRows = (
  comparer: ReplicaComparer,
  readDigest: ReplicaDigester,
  digestBeforeFault: string | null,
  canMakeReadOnly: boolean,
): ReplicaComparer => ({
  findMissingWrites: async (operator, pair) => {
    const mayHaveUniqueData = (await hasOnlyTestRows(readDigest, operator, pair, digestBeforeFault)) !== true;
    if (mayHaveUniqueData) return comparer.findMissingWrites(operator, pair);
    return canMakeReadOnly ? null : describeUnheldWrites(pair.source);
  },
});
