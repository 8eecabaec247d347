import type { BoxSize } from '../form.ts';
import type { OrthogonalPath } from '../paths.ts';
import { getCentredRect, type WorldRect, type WorldPoint } from '../rects.ts';

/** The points at which a line can leave a node, as fractions of its width from its centre. */
const exitFractions = [0.2, -0.2, 0.46, -0.46];
/** The distances from a node at which a line can run past it. From the second on, they leave room for a label. */
const laneDistances = [5, 20, 46, 68, 90];

/**
 * Lists the candidate paths for a line between the edges of two nodes, given their centres. Some may cross other nodes,
 * so the caller scores them.
 */
export function listCandidatePaths(from: WorldPoint, to: WorldPoint, nodeSize: BoxSize): readonly OrthogonalPath[] {
  if (from.y > to.y) return listCandidatePaths(to, from, nodeSize).map((path) => path.toReversed());
  const [upper, lower] = [getCentredRect(from, nodeSize), getCentredRect(to, nodeSize)];
  const listExits = ({ x }: WorldPoint) => exitFractions.map((fraction) => Math.round(x + fraction * nodeSize.width));
  return [
    ...listSidewaysPaths(upper, lower),
    ...listExits(from).flatMap((x) => listCornerPaths({ x, y: upper.bottom }, lower)),
    ...listExits(to).flatMap((x) => listCornerPaths({ x, y: lower.top }, upper).map((path) => path.toReversed())),
    ...listExits(from).flatMap((startX) => listExits(to).flatMap((endX) => listLanePaths(upper, lower, startX, endX))),
  ];
}

/** Lines meet the side of a node near its bottom, because replication arrows meet it near its top. */
const getSideY = ({ top, bottom }: WorldRect) => bottom - Math.min(14, (bottom - top) / 4);

/** Lists the paths from side to side: straight across the gap, or around two nodes of one column. */
function listSidewaysPaths(upper: WorldRect, lower: WorldRect): readonly OrthogonalPath[] {
  const y = getSideY(upper);
  if (y > lower.top) {
    const xs = upper.left < lower.left ? [upper.right, lower.left] : [upper.left, lower.right];
    return [xs.map((x) => ({ x, y }))];
  }
  return [6, 20, 46].map((distance) => {
    const x = Math.max(upper.right, lower.right) + distance;
    return [
      { x: upper.right, y },
      { x, y },
      { x, y: getSideY(lower) },
      { x: lower.right, y: getSideY(lower) },
    ];
  });
}

/** Lists the L-shaped path from the top or bottom of a node into the side of another, if there is room for it. */
function listCornerPaths(start: WorldPoint, target: WorldRect): readonly OrthogonalPath[] {
  if (start.x > target.left - 12 && start.x < target.right + 12) return [];
  const y = getSideY(target);
  return [[start, { x: start.x, y }, { x: start.x < target.left ? target.left : target.right, y }]];
}

/** Lists the paths that leave both nodes vertically, and run across above, below or between them. */
function listLanePaths(upper: WorldRect, lower: WorldRect, startX: number, endX: number): readonly OrthogonalPath[] {
  const build = (startY: number, laneY: number, endY: number): OrthogonalPath => [
    { x: startX, y: startY },
    { x: startX, y: laneY },
    { x: endX, y: laneY },
    { x: endX, y: endY },
  ];
  const around = laneDistances.flatMap((distance) => [
    build(upper.top, upper.top - distance, lower.top),
    build(upper.bottom, lower.bottom + distance, lower.bottom),
  ]);
  const gap = lower.top - upper.bottom;
  if (gap <= 0) return around;
  const [start, end] = [
    { x: startX, y: upper.bottom },
    { x: endX, y: lower.top },
  ];
  if (startX === endX) return [[start, end]];
  const between = laneDistances
    .filter((distance) => distance <= gap / 2)
    .flatMap((distance) => [start.y + distance, end.y - distance].map((laneY) => build(start.y, laneY, end.y)));
  // This path runs beside the lower node's column, to pass the rows in between.
  const passingX = startX < endX ? lower.left - 6 : lower.right + 6;
  const [upperY, lowerY] = [start.y + 5, end.y - 5];
  const passing = [
    start,
    { x: startX, y: upperY },
    { x: passingX, y: upperY },
    { x: passingX, y: lowerY },
    { x: endX, y: lowerY },
    end,
  ];
  return [...between, passing, ...around];
}
