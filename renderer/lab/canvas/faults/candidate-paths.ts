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
 * Lists the candidate paths for a line between two nodes. Some may cross other nodes, so the caller scores them. There
 * are four shapes:
 * - *stacked*: straight down or around the right, if one node is above the other.
 * - *bracket*: a U above or below both nodes.
 * - *step*: down, across, and down again.
 * - *corner*: an L.
 *
 * In this file, y grows downwards, and a number that is multiplied by `scale` is a distance in CSS pixels.
 * @param from the centre of the first node
 * @param to the centre of the second node
 */
export function listCandidatePaths(from: WorldPoint, to: WorldPoint, space: RoutingSpace): readonly OrthogonalPath[] {
  // The helpers expect `from` to be the upper node.
  if (from.y > to.y) return listCandidatePaths(to, from, space).map((path) => path.toReversed());
  const areStacked = Math.abs(to.x - from.x) < space.nodeSize.width;
  return [
    ...(areStacked ? listStackedPaths(from, to, space) : []),
    ...exitFractions
      .map((fraction) => getLineEnds(from, to, fraction, space.nodeSize))
      .flatMap((ends) => [...listBracketPaths(ends, space), ...listStepPaths(ends, space)]),
    ...(areStacked ? [] : listCornerPaths(from, to, space)),
  ];
}

/** The two nodes that a line connects, and where it meets their top or bottom edges. */
interface LineEnds {
  /** The centres of the nodes. If both are in one row, either can be the upper one. */
  readonly upper: WorldPoint;
  readonly lower: WorldPoint;
  readonly upperExitX: number;
  readonly lowerExitX: number;
  /** -1 if the lower node is left of the upper one, and otherwise 1. */
  readonly xDirection: number;
}

/** Puts each exit on the half of its node that faces the other node. */
function getLineEnds(upper: WorldPoint, lower: WorldPoint, exitFraction: number, nodeSize: BoxSize): LineEnds {
  const xDirection = lower.x < upper.x ? -1 : 1;
  const offset = xDirection * exitFraction * nodeSize.width;
  return { upper, lower, upperExitX: upper.x + offset, lowerExitX: lower.x - offset, xDirection };
}

/** Lists the U-shaped paths that run above both nodes or below both. */
function listBracketPaths(
  { upper, lower, upperExitX, lowerExitX }: LineEnds,
  { nodeSize, scale, heightAboveRow, lastRowY, tunnelArcHeight }: RoutingSpace,
): readonly OrthogonalPath[] {
  const halfHeight = nodeSize.height / 2;
  const buildBracket = (edge: 'top' | 'bottom', levelY: number): OrthogonalPath => {
    const edgeOffset = edge === 'top' ? -halfHeight : halfHeight;
    return [
      { x: upperExitX, y: upper.y + edgeOffset },
      { x: upperExitX, y: levelY },
      { x: lowerExitX, y: levelY },
      { x: lowerExitX, y: lower.y + edgeOffset },
    ];
  };
  const [topEdgeY, bottomEdgeY] = [upper.y - halfHeight, lower.y + halfHeight];
  const fitsAboveRow = heightAboveRow >= 26 * scale;
  const isInLastRow = lower.y >= lastRowY;
  // Below the last row, the lanes begin under the arcs of the tunnels.
  const firstLaneY = bottomEdgeY + (isInLastRow ? tunnelArcHeight : 0) + 14 * scale;
  return [
    ...(fitsAboveRow ? [buildBracket('top', topEdgeY - heightAboveRow / 2 - scale)] : []),
    // This path stays close to the node, because the next row may leave no room for a lane.
    ...(isInLastRow ? [] : [buildBracket('bottom', bottomEdgeY + 7 * scale)]),
    ...[0, 1, 2, 3].map((lane) => buildBracket('bottom', firstLaneY + lane * lanePitchPx * scale)),
  ];
}

/** Lists the paths that go down from the upper node, across, and down into the lower node. */
function listStepPaths(
  { upper, lower, upperExitX, lowerExitX, xDirection }: LineEnds,
  { nodeSize, scale }: RoutingSpace,
): readonly OrthogonalPath[] {
  const start = { x: upperExitX, y: upper.y + nodeSize.height / 2 };
  const end = { x: lowerExitX, y: lower.y - nodeSize.height / 2 };
  const verticalGap = end.y - start.y;
  if (verticalGap <= 0) return [];
  // The line runs across either just below the upper node, or just above the lower one.
  const clearance = Math.min(verticalGap / 2, 14 * scale);
  const [upperY, lowerY] = [start.y + clearance, end.y - clearance];
  // `passingX` is just outside the side of the lower node that faces the upper node.
  const facingEdgeX = lower.x - xDirection * (nodeSize.width / 2);
  const passingX = facingEdgeX - xDirection * 6 * scale;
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
  // The line starts off-centre towards the target, and ends in the far half of the target's facing side.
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
