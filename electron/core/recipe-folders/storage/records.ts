import type { StoredApproval, ApprovalRecords, TrustedFolder } from './approval-store.ts';

/**
 * How many approved versions of one recipe are retained. An author produces many while working. The version that is
 * listed in the user's catalogue (marked `added`) does not count, and is never dropped.
 */
const maxVersionsPerRecipe = 20;

/**
 * Returns the records with this approval included, and the oldest versions beyond the limit dropped. Whatever an
 * earlier approval of the same version granted is preserved.
 */
export function addApprovalRecord(
  records: ApprovalRecords,
  approval: StoredApproval,
  trustedFolder?: TrustedFolder,
): ApprovalRecords {
  const earlierApproval = records.approvals.find(({ hash }) => hash === approval.hash);
  const { partial, ...merged } = { ...earlierApproval, ...approval };
  // A partial approval covers only recipe.yaml. It must not downgrade an earlier full approval.
  const isPartial = approval.partial === true && (earlierApproval === undefined || earlierApproval.partial === true);
  const newApproval: StoredApproval = {
    ...merged,
    allowed: [...new Set([...(earlierApproval?.allowed ?? []), ...approval.allowed])],
    ...(isPartial ? { partial } : {}),
  };
  // Only one version of a recipe can be marked `added`.
  const otherApprovals = records.approvals
    .filter((other) => other !== earlierApproval)
    .map((other): StoredApproval =>
      approval.added && other.name === approval.name ? { ...other, added: undefined } : other,
    );
  // The oldest entries come first. The new approval counts towards the limit.
  const retainedOtherCount = maxVersionsPerRecipe - 1;
  const approvalsToDrop = otherApprovals
    .filter(({ name, added }) => name === approval.name && !added)
    .slice(0, -retainedOtherCount);
  return {
    ...records,
    approvals: [...otherApprovals.filter((other) => !approvalsToDrop.includes(other)), newApproval],
    trusted: trustedFolder
      ? [...records.trusted.filter(({ folder }) => folder !== trustedFolder.folder), trustedFolder]
      : records.trusted,
  };
}

/** Returns the approval records without the approvals and trusted folders of a recipe. */
export const removeRecipeRecords = (records: ApprovalRecords, recipe: string): ApprovalRecords => ({
  ...records,
  approvals: records.approvals.filter(({ name }) => name !== recipe),
  trusted: records.trusted.filter(({ name }) => name !== recipe),
});
