import type { EntitiesView } from '../../../shared/model/entity.ts';
import { labWords } from '../words.ts';
import { countKinds } from './entities.ts';
import { hasFailed } from './failed.ts';

const words = labWords.entities;

/** The objects that only one node has, for a tile with room for just their number. */
export interface CardHolds {
  readonly count: number;
  /** Some are defined, but not yet created. */
  readonly pending: boolean;
  /** Some have failed. */
  readonly failed: boolean;
  /** These are the last known values. */
  readonly old: boolean;
  /** `2 instances, 1 storage volume; c1 Error` */
  readonly label: string;
}

/** Null if a node has no objects of its own, and no failed or pending ones. @param nodes number of nodes */
export function holdsOf(kept: EntitiesView | null, node: string, nodes: number): CardHolds | null {
  const here = (kept?.entities ?? []).filter(({ on }) => on.some((one) => one.node === node));
  const own = here.filter((one) => one.on.length < nodes || nodes === 1 || one.pending || hasFailed(one, node));
  if (own.length === 0 || kept === null || kept.replicated === true) return null;
  const odd = own.filter((one) => one.pending || hasFailed(one, node));
  const problems = odd.map((one) => {
    const state = one.on.find((at) => at.node === node)?.state ?? one.state ?? '';
    return `${one.kind} ${one.name} ${state}`.trim();
  });
  const parts = [countKinds(own), ...problems];
  return {
    count: own.length,
    pending: own.some(({ pending }) => pending),
    failed: own.some((one) => hasFailed(one, node)),
    old: !kept.answers,
    label: words.holds(parts.join('; '), kept.answers ? null : kept.observedAt),
  };
}
