import type { StoredDrill } from '../../../shared/model/drill.ts';

/** A drill's failover as a bar with two parts. Their lengths are fractions of the axis that all bars share. */
export interface DrillBar {
  readonly drill: StoredDrill;
  /** The time from the fault until there was a new leader. */
  readonly electionFraction: number;
  /** The time from then until the first successful write. */
  readonly firstWriteFraction: number;
}

/**
 * Describes a drill's variant: its recipe, unless the lab's name starts with it, and the route by which clients reach
 * the servers, if the recipe has several.
 */
export function describeDrillVariant({
  lab,
  recipe,
  way: clientRoute,
}: Pick<StoredDrill, 'lab' | 'recipe' | 'way'>): string {
  return [...(lab.startsWith(recipe) ? [] : [recipe]), ...(clientRoute === undefined ? [] : [clientRoute])].join(', ');
}

/** Builds the drills' bars on a shared axis, which is as long as the longest bar. */
export function buildDrillBars(drills: readonly StoredDrill[]): {
  readonly axisLengthMs: number;
  readonly bars: readonly DrillBar[];
} {
  // A drill has the times from the fault until the new leader (`leader`) and until the first write (`write`). A time is
  // null if that never happened.
  const axisLengthMs = Math.max(
    0,
    ...drills.flatMap(({ leader: leaderMs, write: writeMs }) => [leaderMs ?? 0, writeMs ?? 0]),
  );
  const toFraction = (ms: number) => (axisLengthMs === 0 ? 0 : ms / axisLengthMs);
  return {
    axisLengthMs,
    bars: drills.map((drill) => {
      const electionMs = Math.max(0, drill.leader ?? 0);
      const electionToWriteMs = Math.max(0, (drill.write ?? 0) - electionMs);
      return { drill, electionFraction: toFraction(electionMs), firstWriteFraction: toFraction(electionToWriteMs) };
    }),
  };
}
