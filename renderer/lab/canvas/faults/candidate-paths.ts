import type { BoxSize } from '../form.ts';
import type { WorldPoint } from '../layout.ts';

/** The free space in which the lines of faulty links can run on the canvas. All distances are in world units. */
export interface RoutingSpace {
  /** The size of a node as currently drawn. */
  readonly nodeSize: BoxSize;
  /** World units per CSS pixel. */
  readonly scale: number;
  /** The free height above a row. */
  readonly heightAboveRow: number;
  /** The y coordinate of the lowest row's centre. */
  readonly lastRowY: number;
  /** The height of the arcs that draw tunnels below the lowest row. */
  readonly tunnelArcHeight: number;
}

/** A path from the edge of one node to the edge of another. Each segment is horizontal or vertical. */
export type OrthogonalPath = readonly WorldPoint[];

/**
 * The distance between two lanes, which leaves room for their labels. A lane is a level below the nodes on which a line
 * runs horizontally.
 */
const lanePitchPx = 22;

/**
 * The points at which a line can leave a node, as fractions of its width from its centre. They avoid the centre, where
 * the line to the network starts, and 0.33, where tunnels start.
 */
const exitFractions = [0.24, 0.14, 0.06, 0.42];

/**
 * Lists the candidate paths for a line between two nodes. Some may cross other nodes, so the caller scores them. A
 * number that is multiplied by `scale` is a distance in CSS pixels.
 * @param from the centre of the first node
 * @param to the centre of the second node
 */
export function listCandidatePaths(from: WorldPoint, to: WorldPoint, space: RoutingSpace): readonly OrthogonalPath[] {
  // The helpers expect `from` to be the upper node.
  if (from.y > to.y) return listCandidatePaths(to, from, space).map((path) => path.toReversed());
  const { nodeSize } = space;
  const xDirection = to.x < from.x ? -1 : 1;
  const exits = exitFractions.map((fraction) => ({
    upperExit: { x: from.x + xDirection * fraction * nodeSize.width, y: from.y },
    lowerExit: { x: to.x - xDirection * fraction * nodeSize.width, y: to.y },
  }));
  const areStacked = Math.abs(to.x - from.x) < nodeSize.width;
  const facingEdgeX = to.x - xDirection * (nodeSize.width / 2);
  return [
    ...(areStacked ? listStackedPaths(from, to, space) : []),
    ...exits.flatMap(({ upperExit, lowerExit }) => [
      ...listBracketPaths(upperExit, lowerExit, space),
      ...listStepPaths(upperExit, lowerExit, facingEdgeX, space),
    ]),
    ...listCornerPaths(from, to, space),
  ];
}

/**
 * Lists the U-shaped paths that run above both nodes or below both. Each exit has the x at which the line leaves its
 * node, and the y of that node's centre.
 */
function listBracketPaths(
  from: WorldPoint,
  to: WorldPoint,
  { nodeSize, scale, heightAboveRow, lastRowY, tunnelArcHeight }: RoutingSpace,
): readonly OrthogonalPath[] {
  const halfHeight = nodeSize.height / 2;
  const buildBracket = (edge: 'top' | 'bottom', levelY: number): OrthogonalPath => {
    const edgeOffset = edge === 'top' ? -halfHeight : halfHeight;
    return [
      { x: from.x, y: from.y + edgeOffset },
      { x: from.x, y: levelY },
      { x: to.x, y: levelY },
      { x: to.x, y: to.y + edgeOffset },
    ];
  };
  const firstLaneY = to.y + halfHeight + (to.y >= lastRowY ? tunnelArcHeight : 0) + 14 * scale;
  const fitsAboveRow = heightAboveRow >= 26 * scale;
  return [
    ...(fitsAboveRow ? [buildBracket('top', from.y - halfHeight - heightAboveRow / 2 - scale)] : []),
    // Between rows of compact nodes there is space for a line, but not for a label.
    ...(to.y < lastRowY ? [buildBracket('bottom', to.y + halfHeight + 7 * scale)] : []),
    ...[0, 1, 2, 3].map((lane) => buildBracket('bottom', firstLaneY + lane * lanePitchPx * scale)),
  ];
}

/**
 * Lists the paths that go down from the upper node, across, and down into the lower node.
 * @param facingEdgeX the x coordinate of the lower node's side that faces the upper node
 */
function listStepPaths(
  from: WorldPoint,
  to: WorldPoint,
  facingEdgeX: number,
  { nodeSize, scale }: RoutingSpace,
): readonly OrthogonalPath[] {
  const start = { x: from.x, y: from.y + nodeSize.height / 2 };
  const end = { x: to.x, y: to.y - nodeSize.height / 2 };
  const verticalGap = end.y - start.y;
  if (verticalGap <= 0) return [];
  const clearance = Math.min(verticalGap / 2, 14 * scale);
  const [upperY, lowerY] = [start.y + clearance, end.y - clearance];
  const passingX = facingEdgeX + Math.sign(facingEdgeX - to.x) * 6 * scale;
  return [
    ...[upperY, lowerY].map((y) => [start, { x: start.x, y }, { x: end.x, y }, end]),
    // This path runs beside the lower node's column, to pass the rows in between.
    [
      start,
      { x: start.x, y: upperY },
      { x: passingX, y: upperY },
      { x: passingX, y: lowerY },
      { x: end.x, y: lowerY },
      end,
    ],
  ];
}

/** Lists the paths for a node directly above the other: straight down, or around at the right. */
function listStackedPaths(
  from: WorldPoint,
  to: WorldPoint,
  { nodeSize, scale }: RoutingSpace,
): readonly OrthogonalPath[] {
  const middleX = (from.x + to.x) / 2;
  const halfOverlap = (nodeSize.width - Math.abs(to.x - from.x)) / 2;
  const straight = [-0.5, 0.5].map((overlapFraction) => [
    { x: middleX + overlapFraction * halfOverlap, y: from.y + nodeSize.height / 2 },
    { x: middleX + overlapFraction * halfOverlap, y: to.y - nodeSize.height / 2 },
  ]);
  const aroundRight = [8, 20].map((distancePx) => {
    const x = Math.max(from.x, to.x) + nodeSize.width / 2 + distancePx * scale;
    return [
      { x: from.x + nodeSize.width / 2, y: from.y },
      { x, y: from.y },
      { x, y: to.y },
      { x: to.x + nodeSize.width / 2, y: to.y },
    ];
  });
  return [...straight, ...aroundRight];
}

/**
 * Lists the L-shaped paths for nodes that are offset in both directions, as in a tree: out of the top or bottom of one,
 * and into the side of the other.
 */
function listCornerPaths(
  from: WorldPoint,
  to: WorldPoint,
  { nodeSize, scale }: RoutingSpace,
): readonly OrthogonalPath[] {
  if (Math.abs(to.x - from.x) < nodeSize.width) return [];
  // The line starts and ends off-centre, on the halves of the two nodes that face each other.
  const buildCorner = (sourceCentre: WorldPoint, targetCentre: WorldPoint): readonly OrthogonalPath[] => {
    const [xDirection, yDirection] = [
      Math.sign(targetCentre.x - sourceCentre.x),
      Math.sign(targetCentre.y - sourceCentre.y),
    ];
    const start = {
      x: sourceCentre.x + xDirection * 0.22 * nodeSize.width,
      y: sourceCentre.y + (yDirection * nodeSize.height) / 2,
    };
    const y = targetCentre.y + yDirection * 0.3 * nodeSize.height;
    const end = { x: targetCentre.x - (xDirection * nodeSize.width) / 2, y };
    const isFirstSegmentTooShort = (y - start.y) * yDirection < 12 * scale;
    return isFirstSegmentTooShort ? [] : [[start, { x: start.x, y }, end]];
  };
  return [...buildCorner(from, to), ...buildCorner(to, from).map((path) => path.toReversed())];
}
