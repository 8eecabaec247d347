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
  /** The height of the tunnels below the lowest row. */
  readonly arcHeight: number;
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
 * Lists the candidate paths for a line between two nodes. Some may cross other nodes, so the caller scores them.
 * There are four shapes: stacked (one node is above the other), bracket (U-shaped), step (down, across and down) and
 * corner (L-shaped). A number that is multiplied by `scale` is a distance in CSS pixels.
 * @param from the centre of the first node
 * @param to the centre of the second node
 */
export function listCandidatePaths(from: WorldPoint, to: WorldPoint, space: RoutingSpace): readonly OrthogonalPath[] {
  // The helpers expect `from` to be the upper node.
  if (from.y > to.y) return listCandidatePaths(to, from, space).map((path) => path.toReversed());
  const { nodeSize } = space;
  const xDirection = to.x < from.x ? -1 : 1;
  const ends = exitFractions.map((fraction) => ({
    start: from.x + xDirection * fraction * nodeSize.width,
    end: to.x - xDirection * fraction * nodeSize.width,
  }));
  return [
    ...(Math.abs(to.x - from.x) < nodeSize.width ? listStackedPaths(from, to, space) : []),
    ...ends.flatMap(({ start, end }) => [
      ...listBracketPaths({ x: start, y: from.y }, { x: end, y: to.y }, space),
      ...listStepPaths({ x: start, y: from.y }, { x: end, y: to.y }, to.x - xDirection * (nodeSize.width / 2), space),
    ]),
    ...listCornerPaths(from, to, space),
  ];
}

/**
 * Lists the U-shaped paths that run above both nodes or below both. `from` and `to` are where the line leaves each
 * node, at the height of its centre.
 */
function listBracketPaths(
  from: WorldPoint,
  to: WorldPoint,
  { nodeSize, scale, heightAboveRow, lastRowY, arcHeight }: RoutingSpace,
): readonly OrthogonalPath[] {
  const halfHeight = nodeSize.height / 2;
  // `side` is -1 to leave both nodes at the top, and 1 to leave them at the bottom. `y` is the horizontal part's level.
  const bracket = (side: 1 | -1, y: number): OrthogonalPath => [
    { x: from.x, y: from.y + side * halfHeight },
    { x: from.x, y },
    { x: to.x, y },
    { x: to.x, y: to.y + side * halfHeight },
  ];
  const firstLaneY = to.y + halfHeight + (to.y >= lastRowY ? arcHeight : 0) + 14 * scale;
  const fitsAboveRow = heightAboveRow >= 26 * scale;
  return [
    ...(fitsAboveRow ? [bracket(-1, from.y - halfHeight - heightAboveRow / 2 - scale)] : []),
    // Between rows of compact nodes there is space for a line, but not for a label.
    ...(to.y < lastRowY ? [bracket(1, to.y + halfHeight + 7 * scale)] : []),
    ...[0, 1, 2, 3].map((lane) => bracket(1, firstLaneY + lane * lanePitchPx * scale)),
  ];
}

/**
 * Lists the paths that go down from the upper node and enter the lower node from above.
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
  const gap = end.y - start.y;
  if (gap <= 0) return [];
  const clearance = Math.min(gap / 2, 14 * scale);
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
  const middle = (from.x + to.x) / 2;
  const halfOverlap = (nodeSize.width - Math.abs(to.x - from.x)) / 2;
  const straight = [-0.5, 0.5].map((part) => [
    { x: middle + part * halfOverlap, y: from.y + nodeSize.height / 2 },
    { x: middle + part * halfOverlap, y: to.y - nodeSize.height / 2 },
  ]);
  const aroundRight = [8, 20].map((distance) => {
    const x = Math.max(from.x, to.x) + nodeSize.width / 2 + distance * scale;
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
  const corner = (sourceCentre: WorldPoint, targetCentre: WorldPoint): readonly OrthogonalPath[] => {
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
  return [...corner(from, to), ...corner(to, from).map((path) => path.toReversed())];
}
