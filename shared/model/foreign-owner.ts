import type { LabSummary } from './lab.ts';

/** Who deployed a lab, if it is known and somebody else. */
export const foreignOwner = ({ owner }: Pick<LabSummary, 'owner'>): string | null =>
  owner?.isYou === false ? owner.name : null;
