import type { StoredApproval, ApprovalRecords, TrustedFolder } from './approval-store.ts';

/**
 * How many approved versions of one recipe are retained. An author produces many while working. The version that the
 * user has added to the catalogue (`added`) does not count, and is never dropped.
 */
const maxVersionsPerRecipe = 20;

/**
 * Returns the approval records with this approval added, and the oldest versions beyond the limit dropped. Whatever an
 * earlier approval of the same version granted is preserved.
 */
export function addApprovalRecord(
  records: ApprovalRecords,
  approval: StoredApproval,
  trust?: TrustedFolder,
): ApprovalRecords {
  const earlierRecord = records.approvals.find(({ hash }) => hash === approval.hash);
  const { partial, ...merged } = { ...earlierRecord, ...approval };
  // A partial approval covers only recipe.yaml. It must not downgrade an earlier full approval.
  const isPartial = approval.partial === true && (earlierRecord === undefined || earlierRecord.partial === true);
  const newRecord: StoredApproval = {
    ...merged,
    allowed: [...new Set([...(earlierRecord?.allowed ?? []), ...approval.allowed])],
    ...(isPartial ? { partial } : {}),
  };
  // Only one version of a recipe can be the added one.
  const others = records.approvals
    .filter((one) => one !== earlierRecord)
    .map((one): StoredApproval => (approval.added && one.name === approval.name ? { ...one, added: undefined } : one));
  // The list has its oldest entry first, and the new approval takes one of the places.
  const retainedCount = maxVersionsPerRecipe - 1;
  const overLimit = others.filter(({ name, added }) => name === approval.name && !added).slice(0, -retainedCount);
  return {
    ...records,
    approvals: [...others.filter((one) => !overLimit.includes(one)), newRecord],
    trusted: trust ? [...records.trusted.filter(({ folder }) => folder !== trust.folder), trust] : records.trusted,
  };
}

/** Returns the approval records without the approvals and trusted folders of a recipe. */
export const removeRecipeRecords = (records: ApprovalRecords, recipe: string): ApprovalRecords => ({
  ...records,
  approvals: records.approvals.filter(({ name }) => name !== recipe),
  trusted: records.trusted.filter(({ name }) => name !== recipe),
});
