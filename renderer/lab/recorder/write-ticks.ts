import type { WriteSpan } from '../../../shared/model/writing.ts';

/**
 * The kinds of ticks (the symbols for writes in the flight recorder), by priority: if several fall into one slot, the
 * first of these is drawn.
 */
export const tickKinds = ['lost', 'failed', 'at-risk', 'acknowledged'] as const satisfies WriteSpan['kind'][];

/** A period of time, in milliseconds since 1970. */
export interface TimeRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Divides a period into equal slots, and returns the kind of write to draw in each, or null where no write was
 * attempted.
 */
export function assignWriteTicks(
  spans: readonly WriteSpan[],
  { from, to }: TimeRange,
  slotCount: number,
): readonly (WriteSpan['kind'] | null)[] {
  const ticks = new Array<WriteSpan['kind'] | null>(slotCount).fill(null);
  const getSlot = (at: number) => Math.floor(((at - from) / (to - from)) * slotCount);
  // Fill in the lowest priority first, so that higher ones overwrite it.
  for (const kind of tickKinds.toReversed())
    for (const span of spans)
      if (span.kind === kind && span.to >= from)
        ticks.fill(kind, Math.max(0, getSlot(span.from)), getSlot(span.to) + 1);
  return ticks;
}
