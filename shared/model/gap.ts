import * as v from 'valibot';
import type { Millis } from './observed.ts';

/** A gap in an observation: a period of which nothing is known. `to` is null while it lasts. */
export const observationGap = v.object({ from: v.number(), to: v.nullable(v.number()) });
export type ObservationGap = v.InferOutput<typeof observationGap>;

/** A shorter gap is no longer than the timeout of a request, and is not shown. */
export const minShownGapMs = 2000;

/** Returns how much of a period lies in gaps, which must not overlap. An open gap lasts to the period's end. */
export const measureUnobservedMs = (gaps: readonly ObservationGap[], from: Millis, to: Millis): number =>
  gaps.reduce((sum, gap) => sum + Math.max(0, Math.min(gap.to ?? to, to) - Math.max(gap.from, from)), 0);

/** Opens or closes the last of a list of gaps, and drops it if it has been too short to show. */
export function updateGaps(gaps: readonly ObservationGap[], isObserved: boolean, now: Millis): ObservationGap[] {
  const last = gaps.at(-1);
  if (last?.to !== null) return isObserved ? [...gaps] : [...gaps, { from: now, to: null }];
  if (!isObserved) return [...gaps];
  return [...gaps.slice(0, -1), ...(now - last.from < minShownGapMs ? [] : [{ from: last.from, to: now }])];
}
