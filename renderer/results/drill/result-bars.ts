import type { StoredDrill } from '../../../shared/model/drill.ts';

/** A drill as a bar with two parts, which are fractions of the axis that all bars share. */
export interface DrillBar {
  readonly drill: StoredDrill;
  /** Time until there was a new leader. */
  readonly leader: number;
  /** Time from then until the first write. */
  readonly write: number;
}

/** What the name of the lab does not say: the recipe, and how clients reach the servers if its labs differ in that. */
export function variantOf({ lab, recipe, way }: Pick<StoredDrill, 'lab' | 'recipe' | 'way'>): string {
  return [...(lab.startsWith(recipe) ? [] : [recipe]), ...(way === undefined ? [] : [way])].join(', ');
}

/** Bars on a shared axis. The longest bar reaches its end. */
export function barsOf(drills: readonly StoredDrill[]): { readonly end: number; readonly bars: readonly DrillBar[] } {
  const end = Math.max(0, ...drills.flatMap(({ leader, write }) => [leader ?? 0, write ?? 0]));
  const part = (ms: number) => (end === 0 ? 0 : ms / end);
  return {
    end,
    bars: drills.map((drill) => {
      const leader = Math.max(0, drill.leader ?? 0);
      return { drill, leader: part(leader), write: part(Math.max(0, (drill.write ?? 0) - leader)) };
    }),
  };
}
