import type { BoxSize } from './form.ts';

/** A point on the canvas in world units (pixels at a zoom of 100 %). A node's position is its centre. */
export interface WorldPoint {
  readonly x: number;
  readonly y: number;
}

/** A rectangle on the canvas, in world units (pixels at a zoom of 100 %). */
export interface WorldRect {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** Returns the rectangle of the given size that is centred on a point. */
export function getCentredRect({ x, y }: WorldPoint, { width, height }: BoxSize): WorldRect {
  return { left: x - width / 2, top: y - height / 2, right: x + width / 2, bottom: y + height / 2 };
}

/** Returns the smallest rectangle that contains all points, enlarged by a margin on each side. */
export function getBoundingRect(points: readonly WorldPoint[], margin: BoxSize = { width: 0, height: 0 }): WorldRect {
  const xs = points.map(({ x }) => x);
  const ys = points.map(({ y }) => y);
  return {
    left: Math.min(...xs) - margin.width,
    top: Math.min(...ys) - margin.height,
    right: Math.max(...xs) + margin.width,
    bottom: Math.max(...ys) + margin.height,
  };
}

/**
 * Whether two rectangles overlap by more than half a unit. Rectangles that only touch, give or take rounding, do not.
 */
export function isOverlapping(a: WorldRect, b: WorldRect): boolean {
  return a.left < b.right - 0.5 && b.left < a.right - 0.5 && a.top < b.bottom - 0.5 && b.top < a.bottom - 0.5;
}

/** Whether a rectangle lies within another one. */
export const isInside = (inner: WorldRect, outer: WorldRect): boolean =>
  inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom;

/** Whether a rectangle overlaps none of the others. */
export const isClearOf = (rect: WorldRect, others: readonly WorldRect[]): boolean =>
  !others.some((other) => isOverlapping(rect, other));

/** Returns the inline style that places an absolutely positioned element on a rectangle. */
export const formatRectStyle = ({ left, top, right, bottom }: WorldRect): string =>
  `left:${left}px;top:${top}px;width:${right - left}px;height:${bottom - top}px`;
