import type { BoxSize } from '../form.ts';
import type { PlacedNodes } from '../layout.ts';
import { occupyLines, type LabelledLine, type OccupiedAreas } from '../occupied.ts';
import { getPathLength, getSegmentRects, listSegments, type OrthogonalPath } from '../paths.ts';
import { getBoundingRect, getCentredRect, isClearOf, isInside, isOverlapping, type WorldRect } from '../rects.ts';
import { listCandidatePaths } from './candidate-paths.ts';

/** A link between two nodes for which the layout has reserved no space, such as a faulty link or a tunnel. */
export interface LinkToRoute {
  readonly from: string;
  readonly to: string;
  /** The text of the line's label, e.g. `cut` or `50 ms`. */
  readonly short: string;
}

/** The routed line of a link, in world units. */
export interface LinkRoute<Link> extends LabelledLine {
  readonly link: Link;
  /** The label lies on the line. With little room, it is only an icon, and `hasText` is false. */
  readonly label: (WorldRect & { readonly hasText: boolean }) | null;
}

/** Estimates the size of a label, allowing for wide fonts. A label with an empty text is only an icon. */
const estimateLabelSize = (text: string): BoxSize => ({ width: text === '' ? 20 : 30 + text.length * 7.2, height: 18 });

/** The penalties for a candidate path, expressed as extra length. */
const costs = {
  hitsNode: 40_000,
  leavesScreen: 12_000,
  hitsText: 9000,
  runsAlongLine: 6000,
  noLabel: 5000,
  labelWithoutText: 2500,
  crossesLine: 150,
  shortSegment: 120,
  segment: 30,
};

/**
 * Routes lines through the free space of the canvas. Each gets the cheapest path that avoids the nodes, the texts and
 * the lines routed before it, with a free spot for its label.
 */
export function routeLinks<Link extends LinkToRoute>(
  links: readonly Link[],
  { layout, positions }: PlacedNodes,
  alreadyOccupied: OccupiedAreas,
): readonly LinkRoute<Link>[] {
  let occupied = alreadyOccupied;
  return links.flatMap((link) => {
    const [from, to] = [positions.get(link.from), positions.get(link.to)];
    if (from === undefined || to === undefined) return [];
    let best: LinkRoute<Link> = { link, points: [], label: null };
    let lowestCost = Infinity;
    for (const points of listCandidatePaths(from, to, layout.nodeSize)) {
      if (getPathLength(points) >= lowestCost) continue;
      let cost = getPathCost(points, occupied, layout.bounds);
      if (cost >= lowestCost) continue;
      const label = findLabelSpot(points, link.short, occupied, layout.bounds);
      if (label === null) cost += costs.noLabel;
      else if (!label.hasText) cost += costs.labelWithoutText;
      if (cost < lowestCost) [best, lowestCost] = [{ link, points, label }, cost];
    }
    occupied = occupyLines(occupied, [best]);
    return [best];
  });
}

/**
 * Finds the first free spot for a label, from the middle of the longest segment outwards. If the text fits nowhere,
 * tries the icon alone.
 */
function findLabelSpot(
  path: OrthogonalPath,
  text: string,
  { nodes, texts, lines }: OccupiedAreas,
  bounds: WorldRect,
): LinkRoute<unknown>['label'] {
  const spots = listSegments(path)
    .toSorted((a, b) => getPathLength(b) - getPathLength(a))
    .flatMap(([a, b]) =>
      [0.5, 0.35, 0.65, 0.2, 0.8].map((fraction) => ({
        x: a.x + (b.x - a.x) * fraction,
        y: a.y + (b.y - a.y) * fraction,
      })),
    );
  const arrowheads = [...path.slice(0, 1), ...path.slice(-1)].map((end) =>
    getCentredRect(end, { width: 18, height: 18 }),
  );
  const obstacles = [...nodes, ...texts, ...lines, ...arrowheads];
  for (const hasText of [true, false]) {
    const freeSpot = spots
      .map((centre) => getCentredRect(centre, estimateLabelSize(hasText ? text : '')))
      .find((rect) => isInside(rect, bounds) && isClearOf(rect, obstacles));
    if (freeSpot !== undefined) return { ...freeSpot, hasText };
  }
  return null;
}

/** Returns the length of a path, plus the penalties from `costs`. */
function getPathCost(path: OrthogonalPath, { nodes, texts, lines }: OccupiedAreas, bounds: WorldRect): number {
  const isHorizontal = ({ left, right, top, bottom }: WorldRect) => right - left > bottom - top;
  let cost = getPathLength(path) + (isInside(getBoundingRect(path), bounds) ? 0 : costs.leavesScreen);
  for (const segment of listSegments(path)) cost += getPathLength(segment) < 12 ? costs.shortSegment : costs.segment;
  for (const segment of getSegmentRects(path)) {
    if (!isClearOf(segment, nodes)) cost += costs.hitsNode;
    if (!isClearOf(segment, texts)) cost += costs.hitsText;
    for (const line of lines.filter((one) => isOverlapping(segment, one)))
      cost += isHorizontal(line) === isHorizontal(segment) ? costs.runsAlongLine : costs.crossesLine;
  }
  return cost;
}
