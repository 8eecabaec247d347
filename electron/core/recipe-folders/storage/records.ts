import type { Approval, Records, Trust } from './approval-store.ts';

/** Approved versions of one recipe that are kept, apart from the added one. An author makes many. */
const mostVersions = 20;

/** The records after a version was approved. What an earlier approval of it has granted stays. */
export function withApproval(records: Records, given: Approval, trust?: Trust): Records {
  const before = records.approvals.find(({ hash }) => hash === given.hash);
  const { partial, ...merged } = { ...before, ...given };
  const isPartial = given.partial === true && (before === undefined || before.partial === true);
  const next: Approval = {
    ...merged,
    allowed: [...new Set([...(before?.allowed ?? []), ...given.allowed])],
    ...(isPartial ? { partial } : {}),
  };
  const others = records.approvals
    .filter((one) => one !== before)
    .map((one): Approval => (given.added && one.name === given.name ? { ...one, added: undefined } : one));
  const old = others.filter(({ name, added }) => name === given.name && !added).slice(0, 1 - mostVersions);
  return {
    ...records,
    approvals: [...others.filter((one) => !old.includes(one)), next],
    trusted: trust ? [...records.trusted.filter(({ folder }) => folder !== trust.folder), trust] : records.trusted,
  };
}

/** The records without the approvals and trusted folders of a recipe. */
export const withoutRecipe = (records: Records, recipe: string): Records => ({
  ...records,
  approvals: records.approvals.filter(({ name }) => name !== recipe),
  trusted: records.trusted.filter(({ name }) => name !== recipe),
});
