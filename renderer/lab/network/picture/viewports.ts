import type { Viewport } from '@xyflow/svelte';
import type { DiagramLayout } from './layout.ts';
import { getRectCentre, type DiagramRect } from './shapes.ts';

/** The zoom limits of the Network view, where 1 is 100 %. */
export const diagramZoomRange = { min: 0.01, max: 3 } as const;

/**
 * Returns the viewport that centres a rectangle of the diagram (in world units) on the screen at a given zoom.
 * @param freeArea the part of the screen that no control covers, in CSS pixels
 */
export function getCentredViewport(worldRect: DiagramRect, freeArea: DiagramRect, zoom: number): Viewport {
  const worldCentre = getRectCentre(worldRect);
  const screenCentre = getRectCentre(freeArea);
  return {
    zoom,
    x: Math.round(screenCentre.x - worldCentre.x * zoom),
    y: Math.round(screenCentre.y - worldCentre.y * zoom),
  };
}

/** Returns the zoom at which a rectangle of the diagram fills the free part of the screen, but at most 100 %. */
export function getFittingZoom(worldRect: DiagramRect, freeArea: DiagramRect): number {
  const zoom = Math.min(1, freeArea.width / worldRect.width, freeArea.height / worldRect.height);
  // Just below 100 %, let the rectangle exceed the free area a little instead of zooming out, because text is sharpest
  // at 100 %.
  return zoom > 0.97 ? 1 : Math.max(diagramZoomRange.min, zoom);
}

/** Converts a rectangle on the screen into the rectangle of the diagram that it shows. */
export function screenToWorldRect({ x, y, width, height }: DiagramRect, viewport: Viewport): DiagramRect {
  const { zoom } = viewport;
  return { x: (x - viewport.x) / zoom, y: (y - viewport.y) / zoom, width: width / zoom, height: height / zoom };
}

/** Whether two rectangles overlap or touch. */
export const isTouchingRect = (a: DiagramRect, b: DiagramRect): boolean =>
  a.x <= b.x + b.width && b.x <= a.x + a.width && a.y <= b.y + b.height && b.y <= a.y + a.height;

const containmentTolerance = 8;

/** Whether one rectangle lies within another, give or take `containmentTolerance`. */
export const isWithinRect = (inner: DiagramRect, outer: DiagramRect): boolean =>
  inner.x + containmentTolerance >= outer.x &&
  inner.y + containmentTolerance >= outer.y &&
  inner.x + inner.width - containmentTolerance <= outer.x + outer.width &&
  inner.y + inner.height - containmentTolerance <= outer.y + outer.height;

/**
 * After a change of layout, returns the viewport in which the box nearest to the centre of the screen stays where it
 * was.
 */
export function getAnchoredViewport(
  viewport: Viewport,
  freeArea: DiagramRect,
  oldLayout: DiagramLayout,
  newLayout: DiagramLayout,
): Viewport {
  const visibleCentre = getRectCentre(screenToWorldRect(freeArea, viewport));
  let anchor = { distance: Infinity, shiftX: 0, shiftY: 0 };
  for (const [id, oldBox] of oldLayout.boxes) {
    const newBox = newLayout.boxes.get(id);
    const distance = Math.hypot(getRectCentre(oldBox).x - visibleCentre.x, getRectCentre(oldBox).y - visibleCentre.y);
    if (newBox !== undefined && distance < anchor.distance)
      anchor = { distance, shiftX: oldBox.x - newBox.x, shiftY: oldBox.y - newBox.y };
  }
  return {
    ...viewport,
    x: viewport.x + anchor.shiftX * viewport.zoom,
    y: viewport.y + anchor.shiftY * viewport.zoom,
  };
}
