import type { LabSummary } from './lab.ts';

/** Returns who deployed a lab, if that is known and is not the current user. */
export const getForeignOwner = ({ owner }: Pick<LabSummary, 'owner'>): string | null =>
  owner?.isYou === false ? owner.name : null;
