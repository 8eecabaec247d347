import type { BoxSize } from '../form.ts';
import { getCentredRect, isClearOf, isInside, type WorldRect, type WorldPoint } from '../rects.ts';
import type { DrawnLink } from './drawn-links.ts';

/** The label of a replication arrow, with as much of its text as fits. */
export interface ArrowLabel extends WorldRect {
  readonly title: string;
  readonly detail: string;
  readonly align: 'left' | 'center' | 'right';
}

type Segment = readonly [WorldPoint, WorldPoint];

/** Estimates the size of a label from the average widths of letters in its two fonts. */
const estimateSize = (title: string, detail: string): BoxSize => ({
  width: 2 * Math.ceil(Math.max(title.length * 6.4 + 14, detail.length * 6.1 + 10) / 2),
  height: detail === '' ? 24 : 32,
});

/** Finds a free place beside one of an arrow's segments. It shortens the text if needed, and returns null at worst. */
export function placeArrowLabel(
  { labelTitle, shortTitle = labelTitle, detail }: DrawnLink,
  segments: readonly Segment[],
  obstacles: readonly WorldRect[],
  bounds: WorldRect,
): ArrowLabel | null {
  const texts = [
    { title: labelTitle, detail },
    { title: shortTitle, detail },
    { title: shortTitle, detail: '' },
  ];
  for (const text of texts) {
    const spot = segments
      .flatMap((segment) => listSpots(segment, estimateSize(text.title, text.detail)))
      .find((rect) => isInside(rect, bounds) && isClearOf(rect, obstacles));
    if (spot !== undefined) return { ...spot, ...text };
  }
  return null;
}

function listSpots([a, b]: Segment, size: BoxSize): readonly Omit<ArrowLabel, 'title' | 'detail'>[] {
  const build = (x: number, y: number, align: ArrowLabel['align']) => ({
    ...getCentredRect({ x: Math.round(x), y: Math.round(y) }, size),
    align,
  });
  if (a.y === b.y)
    return [10, -10, -20].map((gap) =>
      build((a.x + b.x) / 2, a.y + gap + (Math.sign(gap) * size.height) / 2, 'center'),
    );
  const ys = [(a.y + b.y) / 2, b.y + Math.sign(a.y - b.y) * (size.height / 2 + 5)];
  const offset = size.width / 2 + 10;
  return [...ys.map((y) => build(a.x + offset, y, 'left')), ...ys.map((y) => build(a.x - offset, y, 'right'))];
}
