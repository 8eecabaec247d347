import { getBoundingRect, type WorldRect, type WorldPoint } from './rects.ts';

/** A line on the canvas whose segments are all horizontal or vertical. */
export type OrthogonalPath = readonly WorldPoint[];

/** Lists the two ends of each segment of a path. */
export const listSegments = (path: OrthogonalPath): readonly (readonly [WorldPoint, WorldPoint])[] =>
  path.slice(1).map((end, index) => [path[index] ?? end, end] as const);

/** Returns the length of a path in world units. */
export const getPathLength = (path: OrthogonalPath): number =>
  listSegments(path).reduce((sum, [a, b]) => sum + Math.abs(b.x - a.x) + Math.abs(b.y - a.y), 0);

/** Returns each segment of a path as a rectangle, as wide as the thickest line. */
export const getSegmentRects = (path: OrthogonalPath): readonly WorldRect[] =>
  listSegments(path).map(([a, b]) =>
    getBoundingRect([a, b], a.y === b.y ? { width: 0, height: 2 } : { width: 2, height: 0 }),
  );

/** Returns the point at a distance from the start of a segment. */
export const moveTowards = (from: WorldPoint, to: WorldPoint, distance: number): WorldPoint => ({
  x: from.x + Math.sign(to.x - from.x) * distance,
  y: from.y + Math.sign(to.y - from.y) * distance,
});

const formatPoint = ({ x, y }: WorldPoint) => `${x} ${y}`;
const cornerRadius = 14;

/**
 * Returns the SVG path data of a line with rounded corners.
 * @param headSize the length to leave out at the end, so that a thick line does not blunt its arrowhead
 */
export function formatRoundedPath(path: OrthogonalPath, headSize = 0): string {
  const commands = path.map((point, index) => {
    const [before, after] = [path[index - 1], path[index + 1]];
    if (before === undefined) return `M${formatPoint(point)}`;
    const halfBefore = getPathLength([before, point]) / 2;
    if (after === undefined) return `L${formatPoint(moveTowards(point, before, Math.min(headSize, halfBefore)))}`;
    const radius = Math.min(cornerRadius, halfBefore, getPathLength([point, after]) / 2);
    const [start, end] = [moveTowards(point, before, radius), moveTowards(point, after, radius)];
    return `L${formatPoint(start)}Q${formatPoint(point)} ${formatPoint(end)}`;
  });
  return commands.join('');
}

/** Returns the SVG path data of a triangle whose tip is the end of a line. */
export function formatArrowhead(path: OrthogonalPath, size: number): string {
  const [before, tip] = path.slice(-2);
  if (before === undefined || tip === undefined) return '';
  const [dx, dy] = [Math.sign(before.x - tip.x) * size, Math.sign(before.y - tip.y) * size];
  return `M${formatPoint(tip)}l${dx - dy * 0.55} ${dy - dx * 0.55}l${dy * 1.1} ${dx * 1.1}Z`;
}
