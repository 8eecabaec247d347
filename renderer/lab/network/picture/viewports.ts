import type { Viewport } from '@xyflow/svelte';
import type { Layout } from './layout.ts';
import { middleOf, type Rect } from './shapes.ts';

/** 1 is 100 %. */
export const zoomRange = { least: 0.01, most: 3 } as const;

/** @param free the part of the screen that no control covers, in CSS pixels */
export function centred(world: Rect, free: Rect, zoom: number): Viewport {
  const [from, to] = [middleOf(world), middleOf(free)];
  return { zoom, x: Math.round(to.x - from.x * zoom), y: Math.round(to.y - from.y * zoom) };
}

/** The zoom at which a part of the world fills the screen, but at most 100 %. */
export function fittingZoom(world: Rect, free: Rect): number {
  const zoom = Math.min(1, free.width / world.width, free.height / world.height);
  // Use smaller margins instead, because text is sharpest at 100 %.
  return zoom > 0.97 ? 1 : Math.max(zoomRange.least, zoom);
}

/** The part of the world that a part of the screen shows. */
export function worldOf({ x, y, width, height }: Rect, viewport: Viewport): Rect {
  const { zoom } = viewport;
  return { x: (x - viewport.x) / zoom, y: (y - viewport.y) / zoom, width: width / zoom, height: height / zoom };
}

export const touches = (a: Rect, b: Rect): boolean =>
  a.x <= b.x + b.width && b.x <= a.x + a.width && a.y <= b.y + b.height && b.y <= a.y + a.height;

/** With a slack of a few units. */
export const isWithin = (inner: Rect, outer: Rect): boolean =>
  inner.x + 8 >= outer.x &&
  inner.y + 8 >= outer.y &&
  inner.x + inner.width - 8 <= outer.x + outer.width &&
  inner.y + inner.height - 8 <= outer.y + outer.height;

/** The viewport in which the box nearest to the middle of the screen is where it was in the previous layout. */
export function anchored(viewport: Viewport, free: Rect, before: Layout, after: Layout): Viewport {
  const middle = middleOf(worldOf(free, viewport));
  let best = { distance: Infinity, x: 0, y: 0 };
  for (const [id, was] of before.boxes) {
    const is = after.boxes.get(id);
    const distance = Math.hypot(middleOf(was).x - middle.x, middleOf(was).y - middle.y);
    if (is !== undefined && distance < best.distance) best = { distance, x: was.x - is.x, y: was.y - is.y };
  }
  return { ...viewport, x: viewport.x + best.x * viewport.zoom, y: viewport.y + best.y * viewport.zoom };
}
