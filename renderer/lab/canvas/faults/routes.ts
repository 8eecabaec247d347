import type { BoxSize } from '../form.ts';
import type { WorldPoint } from '../layout.ts';
import { getCentredRect, isOverlapping, getBoundingRect, type WorldRect } from './rects.ts';
import { listCandidatePaths, type RoutingSpace, type OrthogonalPath } from './candidate-paths.ts';

/**
 * A faulty link for which a line is to be drawn between two nodes.
 * Positions on the canvas are in *world units*, which the zoom does not affect. Labels and line widths keep their size
 * on the screen, so they are in CSS pixels. `scale` converts: it is the number of world units per pixel.
 */
export interface LinkToRoute {
  readonly from: string;
  readonly to: string;
  /** The text of the line's label, e.g. `cut` or `50 ms`. */
  readonly short: string;
}

/** The routed line of a faulty link, and the centre of its label, in world units. */
export interface FaultLineRoute<Link> {
  readonly link: Link;
  readonly points: OrthogonalPath;
  /** Null if there is no room. With little room, the label is only an icon, and `hasText` is false. */
  readonly label: (WorldPoint & { readonly hasText: boolean }) | null;
}

/** Estimates the size of a label in CSS pixels, allowing for wide fonts. A label with an empty text is only an icon. */
export const estimateFaultLabelSize = (text: string): BoxSize => ({
  width: text === '' ? 20 : 30 + text.length * 7.2,
  height: 18,
});

/** The penalties for a candidate path, expressed as extra length in CSS pixels. */
const costs = {
  hitsNode: 20_000,
  runsAlongLine: 6000,
  noLabel: 5000,
  labelWithoutText: 2500,
  hitsText: 2000,
  crossesLine: 150,
  perPixelBelowNodes: 12,
};

/**
 * Routes the lines of faulty links on the canvas. Each gets the cheapest path that avoids the nodes, the texts and the
 * lines routed before it, with a free spot for its label. Short lines are routed first.
 * @param texts the rectangles of the texts already on the canvas
 */
export function routeFaultLines<Link extends LinkToRoute>(
  links: readonly Link[],
  positions: ReadonlyMap<string, WorldPoint>,
  space: RoutingSpace,
  texts: readonly WorldRect[],
): readonly FaultLineRoute<Link>[] {
  const occupied: OccupiedAreas = {
    nodes: [...positions.values()].map((centre) => getCentredRect(centre, space.nodeSize)),
    texts: [...texts],
    lines: [],
  };
  const linksWithEnds = links.flatMap((link) => {
    const [from, to] = [positions.get(link.from), positions.get(link.to)];
    return from === undefined || to === undefined ? [] : [{ link, from, to }];
  });
  const routes = linksWithEnds
    .toSorted((a, b) => getLength([a.from, a.to]) - getLength([b.from, b.to]))
    .map(({ link, from, to }): FaultLineRoute<Link> => {
      const candidates = listCandidatePaths(from, to, space).map((points) => {
        const label = findLabelSpot(points, link.short, occupied, space.scale);
        return { points, label, cost: getPathCost(points, label, occupied, space) };
      });
      const { points, label } = candidates.reduce((best, next) => (next.cost < best.cost ? next : best));
      occupied.lines.push(...getSegmentRects(points, space.scale));
      if (label !== null) occupied.texts.push(getLabelRect(label, label.hasText ? link.short : '', space.scale));
      return { link, points, label };
    });
  // Restore the order of `links`.
  return links.flatMap((link) => routes.filter((route) => route.link === link));
}

interface OccupiedAreas {
  readonly nodes: readonly WorldRect[];
  readonly texts: WorldRect[];
  readonly lines: WorldRect[];
}

const listSegments = (path: OrthogonalPath) => path.slice(1).map((end, index) => [path[index] ?? end, end] as const);

const getLength = (path: OrthogonalPath): number =>
  listSegments(path).reduce((sum, [a, b]) => sum + Math.abs(b.x - a.x) + Math.abs(b.y - a.y), 0);

/** Returns each straight segment of a path as a thin rectangle. */
function getSegmentRects(path: OrthogonalPath, scale: number): readonly WorldRect[] {
  return listSegments(path).map(([a, b]) =>
    getBoundingRect([a, b], a.y === b.y ? { width: 0, height: 2 * scale } : { width: 2 * scale, height: 0 }),
  );
}

function getLabelRect(centre: WorldPoint, text: string, scale: number): WorldRect {
  const { width, height } = estimateFaultLabelSize(text);
  return getCentredRect(centre, { width: width * scale, height: height * scale });
}

/**
 * Finds the first free spot for a label, from the middle of the longest segment outwards. If the text fits nowhere,
 * tries the icon alone.
 */
function findLabelSpot(
  path: OrthogonalPath,
  text: string,
  { nodes, texts, lines }: OccupiedAreas,
  scale: number,
): FaultLineRoute<unknown>['label'] {
  const spots = listSegments(path)
    .toSorted((a, b) => getLength(b) - getLength(a))
    .flatMap(([a, b]) =>
      [0.5, 0.35, 0.65, 0.2, 0.8].map((fraction) => ({
        x: a.x + (b.x - a.x) * fraction,
        y: a.y + (b.y - a.y) * fraction,
      })),
    );
  const arrowheads = [...path.slice(0, 1), ...path.slice(-1)].map((end) =>
    getCentredRect(end, { width: 18 * scale, height: 18 * scale }),
  );
  const obstacles = [...nodes, ...texts, ...lines, ...arrowheads];
  for (const hasText of [true, false]) {
    const freeSpot = spots.find((centre) => {
      const rect = getLabelRect(centre, hasText ? text : '', scale);
      return !obstacles.some((other) => isOverlapping(rect, other));
    });
    if (freeSpot !== undefined) return { ...freeSpot, hasText };
  }
  return null;
}

/** Returns the length of a path in CSS pixels, plus the penalties from `costs`. */
function getPathCost(
  path: OrthogonalPath,
  label: FaultLineRoute<unknown>['label'],
  occupied: OccupiedAreas,
  { nodeSize, scale, lastRowY }: RoutingSpace,
): number {
  const isHorizontal = ({ left, right, top, bottom }: WorldRect) => right - left > bottom - top;
  const collisionCosts = getSegmentRects(path, scale).flatMap((segment) => [
    ...occupied.nodes.filter((node) => isOverlapping(segment, node)).map(() => costs.hitsNode),
    ...occupied.texts.filter((text) => isOverlapping(segment, text)).map(() => costs.hitsText),
    ...occupied.lines
      .filter((line) => isOverlapping(segment, line))
      .map((line) => (isHorizontal(line) === isHorizontal(segment) ? costs.runsAlongLine : costs.crossesLine)),
  ]);
  // A line below the nodes makes the picture taller, and so everything smaller.
  // `lastRowY` is the centre of the lowest row of nodes.
  const depthBelowNodes = Math.max(0, getBoundingRect(path).bottom - lastRowY - nodeSize.height / 2);
  let labelCost = 0;
  if (label === null) labelCost = costs.noLabel;
  else if (!label.hasText) labelCost = costs.labelWithoutText;
  const lengthCost = (getLength(path) + depthBelowNodes * costs.perPixelBelowNodes) / scale;
  return collisionCosts.reduce((sum, cost) => sum + cost, labelCost + lengthCost);
}

/**
 * Returns the SVG paths of a line and its arrowheads.
 * @param isBothWays whether the line also has an arrowhead at its start
 * @param arrowheadSize in world units
 */
export function buildFaultLinePaths(
  path: OrthogonalPath,
  isBothWays: boolean,
  arrowheadSize: number,
): { line: string; arrowheads: string } {
  // Builds a triangle at the first point of a path. (dx, dy) leads from its tip to the middle of its base, which is 1.2
  // times as wide as the triangle is long.
  const buildArrowhead = ([tip, neighbour]: OrthogonalPath): string => {
    if (tip === undefined || neighbour === undefined) return '';
    const [dx, dy] = [Math.sign(neighbour.x - tip.x) * arrowheadSize, Math.sign(neighbour.y - tip.y) * arrowheadSize];
    return `M${tip.x} ${tip.y}l${dx - dy * 0.6} ${dy - dx * 0.6}l${dy * 1.2} ${dx * 1.2}Z`;
  };
  return {
    line: `M${path.map(({ x, y }) => `${x} ${y}`).join('L')}`,
    arrowheads: buildArrowhead(path.toReversed()) + (isBothWays ? buildArrowhead(path) : ''),
  };
}
