import type { WriteSpan } from '../../../shared/model/writing.ts';

/** The kind that is drawn where several fall into one place comes first. */
export const tickKinds = ['lost', 'failed', 'at-risk', 'acknowledged'] as const satisfies WriteSpan['kind'][];

/** A part of the time, in milliseconds since 1970. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

/** Cuts a time into equal places, and says what to draw in each. Null where no write was tried. */
export function ticksOf(
  spans: readonly WriteSpan[],
  { from, to }: Range,
  places: number,
): readonly (WriteSpan['kind'] | null)[] {
  const ticks = new Array<WriteSpan['kind'] | null>(places).fill(null);
  const placeOf = (at: number) => Math.floor(((at - from) / (to - from)) * places);
  for (const kind of tickKinds.toReversed())
    for (const span of spans)
      if (span.kind === kind && span.to >= from)
        ticks.fill(kind, Math.max(0, placeOf(span.from)), placeOf(span.to) + 1);
  return ticks;
}
