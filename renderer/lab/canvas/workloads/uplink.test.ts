import { expect, test } from 'vitest';
import { arrangeNodes } from '../arrange/arrange.ts';
import { listNodeRects, listTextAreas } from '../layout.ts';
import { getSegmentRects } from '../paths.ts';
import { getCentredRect, isClearOf, isInside, isOverlapping, type WorldRect } from '../rects.ts';
import { hostSize, placeUplink } from './uplink.ts';

const screens = [
  { width: 1800, height: 700 },
  { width: 1064, height: 373 },
  { width: 904, height: 256 },
  { width: 684, height: 157 },
];
const cases = screens.flatMap((screen) =>
  [1, 2, 3, 4, 5, 6, 7, 8, 9].flatMap((count) => [0, 3].map((zoneCount) => ({ screen, count, zoneCount }))),
);

/** A line may touch what it starts or ends at. */
const shrink = ({ left, top, right, bottom }: WorldRect) => ({ left, right, top: top + 4, bottom: bottom - 4 });

test.each(cases)('the lines to the uplink cross no card or text, and their labels are apart: %j', (one) => {
  const nodes = Array.from({ length: one.count }, (_, index) => `node-${index + 1}`);
  const groups = Array.from({ length: Math.min(one.zoneCount, one.count) }, (_, zone) => ({
    name: `zone-${zone}`,
    nodes: nodes.filter((_node, index) => index % one.zoneCount === zone),
  }));
  const layout = arrangeNodes({ nodes, groups, hasUplink: true }, one.screen);
  const placed = { layout, positions: layout.positions };
  const { drops = [], hostCentre = { x: 0, y: 0 } } = placeUplink(placed) ?? {};
  const cards = listNodeRects(placed);
  const crossing = drops.filter(({ parts }, index) => {
    const obstacles = [...cards.toSpliced(index, 1), ...listTextAreas(layout).filter((a) => a.top < a.bottom)];
    return !parts.flatMap(getSegmentRects).every((segment) => isClearOf(segment, obstacles.map(shrink)));
  });
  const crowded = drops.filter((a) => drops.some((b) => a !== b && isOverlapping(a.label, b.label)));
  const host = getCentredRect(hostCentre, hostSize);
  expect({ count: drops.length, crossing, crowded }).toEqual({ count: one.count, crossing: [], crowded: [] });
  expect(isInside(host, layout.bounds) && isClearOf(host, cards)).toBe(true);
});
