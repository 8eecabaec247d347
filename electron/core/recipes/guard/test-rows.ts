import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../steps/step.ts';
import type { ReplicaComparer, ReplicaDigester, ReplicaPair } from './replica-comparer.ts';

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
 * Whether the replica on `source`, which is about to be replaced, has no unique data apart from the rows of test
 * clients. Those rows may be discarded. The result is:
 * - true if the source's digest equals `digestBeforeFault`, or the digest of the `survivor` (the replica that stays)
 * - null if the source cannot be read
 * - false otherwise
 * @param digestBeforeFault the digest of what the primary had replicated before the fault; null if it is not known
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
 * Checks whether clients other than Quorate's are writing to an old primary (`source`) that cannot be made read-only.
 * Different digests of the source and the survivor show that other clients write. Their next write could reach the old
 * primary after the comparison, and be lost.
 * @returns the risk in a sentence without its full stop; null if no other client has written
 */
export async function explainConcurrentWriteRisk(
  readDigest: ReplicaDigester,
  operator: Operator,
  pair: Pick<ReplicaPair, 'source' | 'survivor'>,
): Promise<string | null> {
  if ((await hasOnlyTestRows(readDigest, operator, pair, null)) === true) return null;
  return `Other clients may be writing, and the recipe cannot keep their next write from ${pair.source} (\`holdWrites\`), so they must be stopped first`;
}

/**
 * Wraps a comparer so that the rows of test clients do not count as a loss; see {@link hasOnlyTestRows}.
 * @param canHoldWrites whether the recipe can make the old primary read-only; see {@link explainConcurrentWriteRisk}
 */
export const ignoringTestRows = (
  comparer: ReplicaComparer,
  readDigest: ReplicaDigester,
  digestBeforeFault: string | null,
  canHoldWrites: boolean,
): ReplicaComparer => ({
  findMissingWrites: async (operator, pair) => {
    if ((await hasOnlyTestRows(readDigest, operator, pair, digestBeforeFault)) !== true)
      return comparer.findMissingWrites(operator, pair);
    return canHoldWrites ? null : explainConcurrentWriteRisk(readDigest, operator, pair);
  },
});
