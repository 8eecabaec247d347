import type { StoredDrill } from '../../../shared/model/drill.ts';

/** A drill's failover as a bar with two parts. Their lengths are fractions of the axis that all bars share. */
export interface DrillBar {
  readonly drill: StoredDrill;
  /** The time from the fault until there was a new leader. */
  readonly leader: number;
  /** The time from then until the first successful write. */
  readonly write: number;
}

/**
 * Describes a drill's variant: its recipe, unless the lab's name starts with it, and `way`, the route by which clients
 * reach the servers, if the recipe has several.
 */
export function describeDrillVariant({ lab, recipe, way }: Pick<StoredDrill, 'lab' | 'recipe' | 'way'>): string {
  return [...(lab.startsWith(recipe) ? [] : [recipe]), ...(way === undefined ? [] : [way])].join(', ');
}

/**
 * Builds the drills' bars on a shared axis. `end` is the length of the axis in milliseconds, which the longest bar
 * reaches.
 */
export function buildDrillBars(drills: readonly StoredDrill[]): {
  readonly end: number;
  readonly bars: readonly DrillBar[];
} {
  // A drill's `leader` and `write` both count from the fault, in milliseconds, and are null if they never happened.
  const end = Math.max(0, ...drills.flatMap(({ leader, write }) => [leader ?? 0, write ?? 0]));
  const toFraction = (ms: number) => (end === 0 ? 0 : ms / end);
  return {
    end,
    bars: drills.map((drill) => {
      const leader = Math.max(0, drill.leader ?? 0);
      return { drill, leader: toFraction(leader), write: toFraction(Math.max(0, (drill.write ?? 0) - leader)) };
    }),
  };
}
