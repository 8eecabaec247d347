import { routeLinks } from '../faults/routes.ts';
import { listCuts, listFrameBorders, type CanvasLayout, type NodeBlock, type PlacedNodes } from '../layout.ts';
import { occupyLines, type LabelledLine, type OccupiedAreas } from '../occupied.ts';
import { getPathLength, getSegmentRects, listSegments, moveTowards, type OrthogonalPath } from '../paths.ts';
import { isClearOf, type WorldPoint } from '../rects.ts';
import { bracketHeight, planArrowPaths, type FieldSlot } from './arrow-paths.ts';
import { bundleLinks } from './bundles.ts';
import { hasStopped, type DrawnLink } from './drawn-links.ts';
import { placeArrowLabel, type ArrowLabel } from './label-spots.ts';

/** The arrow of a replication link on the canvas, in world units. */
export interface ReplicationArrow extends LabelledLine {
  readonly link: DrawnLink;
  readonly label: ArrowLabel | null;
  /** Whether the line ends at the cut of a partition, and so has no arrowhead. */
  readonly endsAtCut: boolean;
  /** The centre of the cross that marks stopped replication. */
  readonly cross: WorldPoint | null;
  /** The bracket over the nodes to which a counted arrow leads. Null for an arrow to one node. */
  readonly bracket: OrthogonalPath | null;
}

/** A label stays within this distance of its replica, so that it is clear which one it describes. */
const maxLabelReach = 84;

/** Routes the arrows of a database and places their labels, so that no line crosses a node or a text. */
export function routeReplicationArrows(
  links: readonly DrawnLink[],
  placed: PlacedNodes,
  occupied: OccupiedAreas,
  field: FieldSlot,
): readonly ReplicationArrow[] {
  const { layout, positions } = placed;
  if (layout.shape === 'ring') return [];
  const bundles = bundleLinks(
    links.filter(({ from, to }) => positions.has(to) && positions.has(from ?? to)),
    layout,
  );
  const plannedPaths = planArrowPaths(bundles, layout, field);
  let withLines = occupied;
  const routes = bundles.map(({ link, block }, index) => {
    const path = followMovedNodes(link, plannedPaths[index] ?? [], placed, withLines);
    const pathToCut = link.state === 'up' ? null : endAtCut(link, path, layout);
    const points = pathToCut ?? path;
    withLines = occupyLines(withLines, [{ points, label: null }]);
    return { link, block, points, endsAtCut: pathToCut !== null, segments: listLabelSegments(path, layout) };
  });
  const obstacles = [...occupied.nodes, ...occupied.texts, ...withLines.lines, ...listFrameBorders(layout)];
  return routes.map(({ link, block, points, endsAtCut, segments }) => {
    const isTooCrowded = layout.baseForm === 'cell' && block === null;
    const label =
      isTooCrowded || link.isUsual === true ? null : placeArrowLabel(link, segments, obstacles, layout.bounds);
    if (label !== null) obstacles.push(label);
    const middle = segments.map(([a, b]) => moveTowards(a, b, getPathLength([a, b]) / 2))[0];
    const cross = hasStopped(link) ? ((endsAtCut ? points.at(-1) : middle) ?? null) : null;
    return { link, points, label, endsAtCut, cross, bracket: block === null ? null : buildBracket(block, layout) };
  });
}

/** Finds another path if the user has moved one of the link's nodes, or has moved a node into its way. */
function followMovedNodes(
  { from, to }: DrawnLink,
  path: OrthogonalPath,
  placed: PlacedNodes,
  occupied: OccupiedAreas,
): OrthogonalPath {
  const { layout, positions } = placed;
  if (from === null) {
    const getShift = (axis: 'x' | 'y') => (positions.get(to)?.[axis] ?? 0) - (layout.positions.get(to)?.[axis] ?? 0);
    return path.map(({ x, y }) => ({ x: x + getShift('x'), y: y + getShift('y') }));
  }
  const isInPlace = [from, to].every((node) => positions.get(node) === layout.positions.get(node));
  if (isInPlace && getSegmentRects(path).every((segment) => isClearOf(segment, occupied.nodes))) return path;
  return routeLinks([{ from, to, short: '' }], placed, occupied)[0]?.points ?? path;
}

/** Returns the part of a path up to the first cut, or null unless the link joins two sides of a partition. */
function endAtCut({ from, to }: DrawnLink, path: OrthogonalPath, layout: CanvasLayout): OrthogonalPath | null {
  const sides = [from ?? to, to].map((node) => layout.sides.find(({ nodes }) => nodes.includes(node))?.side ?? null);
  if (sides.includes(null) || sides[0] === sides[1]) return null;
  for (const [index, [a, b]] of listSegments(path).entries()) {
    const cut = listCuts(layout)
      .filter(({ x }) => (x - a.x) * (x - b.x) < 0)
      .at(a.x < b.x ? 0 : -1);
    if (cut !== undefined) return [...path.slice(0, index + 1), { x: cut.x, y: a.y }];
  }
  return null;
}

/** Lists the stretches of a path that no other arrow shares, best first. */
function listLabelSegments(path: OrthogonalPath, { shape }: CanvasLayout): ReturnType<typeof listSegments> {
  const segments = listSegments(path);
  if (shape === 'direct') return segments.toSorted(([a, b], [c, d]) => Math.abs(d.y - c.y) - Math.abs(b.y - a.y));
  return segments
    .slice(-1)
    .map(([a, tip]) => [moveTowards(tip, a, Math.min(maxLabelReach, getPathLength([a, tip]))), tip]);
}

function buildBracket({ nodes }: NodeBlock, { positions, nodeSize, channel }: CanvasLayout): OrthogonalPath {
  const xs = nodes.flatMap((node) => positions.get(node)?.x ?? []);
  const [left, right] = [Math.min(...xs) - nodeSize.width / 2, Math.max(...xs) + nodeSize.width / 2];
  const y = channel.bottom - bracketHeight;
  return [
    { x: left, y: y + 7 },
    { x: left, y },
    { x: right, y },
    { x: right, y: y + 7 },
  ];
}
