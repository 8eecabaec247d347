import type { StoredApproval, ApprovalRecords, TrustedFolder } from './approval-store.ts';

/**
 * How many approved versions of one recipe are retained, apart from the added one. An author produces many while
 * working.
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
  const before = records.approvals.find(({ hash }) => hash === approval.hash);
  const { partial, ...merged } = { ...before, ...approval };
  const isPartial = approval.partial === true && (before === undefined || before.partial === true);
  const next: StoredApproval = {
    ...merged,
    allowed: [...new Set([...(before?.allowed ?? []), ...approval.allowed])],
    ...(isPartial ? { partial } : {}),
  };
  const others = records.approvals
    .filter((one) => one !== before)
    .map((one): StoredApproval => (approval.added && one.name === approval.name ? { ...one, added: undefined } : one));
  const overLimit = others
    .filter(({ name, added }) => name === approval.name && !added)
    .slice(0, 1 - maxVersionsPerRecipe);
  return {
    ...records,
    approvals: [...others.filter((one) => !overLimit.includes(one)), next],
    trusted: trust ? [...records.trusted.filter(({ folder }) => folder !== trust.folder), trust] : records.trusted,
  };
}

/** Returns the approval records without the approvals and trusted folders of a recipe. */
export const removeRecipeRecords = (records: ApprovalRecords, recipe: string): ApprovalRecords => ({
  ...records,
  approvals: records.approvals.filter(({ name }) => name !== recipe),
  trusted: records.trusted.filter(({ name }) => name !== recipe),
});
