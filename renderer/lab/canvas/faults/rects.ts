import type { Size } from '../form.ts';
import type { Point } from '../layout.ts';

/** A rectangle on the canvas, in world units (pixels at a zoom of 100 %). */
export interface Rect {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** Returns the rectangle of the given size that is centred on a point. */
export function around({ x, y }: Point, { width, height }: Size): Rect {
  return { left: x - width / 2, top: y - height / 2, right: x + width / 2, bottom: y + height / 2 };
}

/** Returns the smallest rectangle that contains all points, enlarged by a margin on each side. */
export function spanning(points: readonly Point[], margin: Size = { width: 0, height: 0 }): Rect {
  const xs = points.map(({ x }) => x);
  const ys = points.map(({ y }) => y);
  return {
    left: Math.min(...xs) - margin.width,
    top: Math.min(...ys) - margin.height,
    right: Math.max(...xs) + margin.width,
    bottom: Math.max(...ys) + margin.height,
  };
}

/** Whether two rectangles overlap. Rectangles that only touch do not. */
export function overlap(a: Rect, b: Rect): boolean {
  return a.left < b.right - 0.5 && b.left < a.right - 0.5 && a.top < b.bottom - 0.5 && b.top < a.bottom - 0.5;
}
