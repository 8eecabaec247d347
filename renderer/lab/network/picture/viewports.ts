import type { Viewport } from '@xyflow/svelte';
import type { DiagramLayout } from './layout.ts';
import { getRectCentre, type DiagramRect } from './shapes.ts';

/** The zoom limits of the Network view, where 1 is 100 %. */
export const diagramZoomRange = { least: 0.01, most: 3 } as const;

/**
 * Returns the viewport that centres a rectangle of the diagram (in world units) on the screen at a given zoom.
 * @param freeArea the part of the screen that no control covers, in CSS pixels
 */
export function getCentredViewport(worldRect: DiagramRect, freeArea: DiagramRect, zoom: number): Viewport {
  const [from, to] = [getRectCentre(worldRect), getRectCentre(freeArea)];
  return { zoom, x: Math.round(to.x - from.x * zoom), y: Math.round(to.y - from.y * zoom) };
}

/** Returns the zoom at which a rectangle of the diagram fills the free part of the screen, but at most 100 %. */
export function getFittingZoom(worldRect: DiagramRect, freeArea: DiagramRect): number {
  const zoom = Math.min(1, freeArea.width / worldRect.width, freeArea.height / worldRect.height);
  // Close to 100 %, shrink the margins instead of zooming out, because text is sharpest at 100 %.
  return zoom > 0.97 ? 1 : Math.max(diagramZoomRange.least, zoom);
}

/** Converts a rectangle on the screen into the rectangle of the diagram that it shows. */
export function screenToWorldRect({ x, y, width, height }: DiagramRect, viewport: Viewport): DiagramRect {
  const { zoom } = viewport;
  return { x: (x - viewport.x) / zoom, y: (y - viewport.y) / zoom, width: width / zoom, height: height / zoom };
}

/** Whether two rectangles overlap or touch. */
export const isTouchingRect = (a: DiagramRect, b: DiagramRect): boolean =>
  a.x <= b.x + b.width && b.x <= a.x + a.width && a.y <= b.y + b.height && b.y <= a.y + a.height;

/** Whether one rectangle lies within another, with a tolerance of 8 units. */
export const isWithinRect = (inner: DiagramRect, outer: DiagramRect): boolean =>
  inner.x + 8 >= outer.x &&
  inner.y + 8 >= outer.y &&
  inner.x + inner.width - 8 <= outer.x + outer.width &&
  inner.y + inner.height - 8 <= outer.y + outer.height;

/**
 * Returns the viewport that keeps the box nearest to the centre of the screen in the same place after a change of
 * layout.
 */
export function getAnchoredViewport(
  viewport: Viewport,
  freeArea: DiagramRect,
  before: DiagramLayout,
  after: DiagramLayout,
): Viewport {
  const middle = getRectCentre(screenToWorldRect(freeArea, viewport));
  let nearestBox = { distance: Infinity, x: 0, y: 0 };
  for (const [id, oldBox] of before.boxes) {
    const newBox = after.boxes.get(id);
    const distance = Math.hypot(getRectCentre(oldBox).x - middle.x, getRectCentre(oldBox).y - middle.y);
    if (newBox !== undefined && distance < nearestBox.distance)
      nearestBox = { distance, x: oldBox.x - newBox.x, y: oldBox.y - newBox.y };
  }
  return {
    ...viewport,
    x: viewport.x + nearestBox.x * viewport.zoom,
    y: viewport.y + nearestBox.y * viewport.zoom,
  };
}
