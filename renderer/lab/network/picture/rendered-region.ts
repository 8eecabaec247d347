import type { Viewport } from '@xyflow/svelte';
import { getEnclosingRect, getTextScale } from './figures.ts';
import type { DiagramRect } from './shapes.ts';
import { isWithinRect, screenToWorldRect } from './viewports.ts';

/** The rendered area grows by whole squares of a grid. A square has about this size on the screen. */
const gridSizePx = 512;
/**
 * Parts that have left the screen stay rendered until the rendered area is this many times as large as the needed one.
 */
const maxAreaRatio = 4;
/** During a zoom gesture the browser scales a cached image. Beyond this factor, the diagram is rendered again. */
const maxStretch = 2.5;

/** The part of the Network view's diagram that is rendered in the DOM. */
export interface RenderedRegion {
  /** The rendered area, in the diagram's own coordinates. */
  readonly bounds: DiagramRect;
  /** The zoom that it was rendered for. */
  readonly zoom: number;
}

/**
 * Decides which part of the diagram to render for a viewport. Rendering costs many frames, so the previous region is
 * reused as long as it covers the screen. After a pan, the region grows to cover the newly visible grid squares. It is
 * replaced by just the visible squares if it has grown too large, or if the zoom has changed too much.
 * @param isMoving whether the user is dragging or zooming at this moment
 */
export function chooseRenderedRegion(
  previous: RenderedRegion | null,
  screen: DiagramRect,
  viewport: Viewport,
  isMoving: boolean,
): RenderedRegion {
  const { zoom } = viewport;
  const visibleBounds = screenToWorldRect(screen, viewport);
  // The scale is rounded to a power of two, so that the grid stays the same over a range of zooms.
  const gridSize = gridSizePx * 2 ** Math.round(Math.log2(1 / zoom));
  const neededBounds = expandToGrid(visibleBounds, gridSize);
  const minimalRegion = { bounds: neededBounds, zoom };
  if (previous === null) return minimalRegion;
  const stretch = Math.max(zoom / previous.zoom, previous.zoom / zoom);
  // During a gesture, only excessive stretching forces a new rendering. After it, any change of the text size does.
  const hasZoomedTooFar = isMoving ? stretch > maxStretch : getTextScale(zoom) !== getTextScale(previous.zoom);
  if (hasZoomedTooFar) return minimalRegion;
  // The region adopts a new zoom only after the gesture has ended.
  const reusedRegion = isMoving || zoom === previous.zoom ? previous : { ...previous, zoom };
  if (isWithinRect(visibleBounds, previous.bounds)) return reusedRegion;
  const bounds = getEnclosingRect([previous.bounds, neededBounds].flatMap((rect) => [rect, getFarCorner(rect)]));
  return getArea(bounds) > maxAreaRatio * getArea(neededBounds) ? minimalRegion : { ...reusedRegion, bounds };
}

const getFarCorner = ({ x, y, width, height }: DiagramRect) => ({ x: x + width, y: y + height });
const getArea = ({ width, height }: DiagramRect) => width * height;

function expandToGrid(rect: DiagramRect, gridSize: number): DiagramRect {
  const farCorner = getFarCorner(rect);
  return getEnclosingRect([
    { x: Math.floor(rect.x / gridSize) * gridSize, y: Math.floor(rect.y / gridSize) * gridSize },
    { x: Math.ceil(farCorner.x / gridSize) * gridSize, y: Math.ceil(farCorner.y / gridSize) * gridSize },
  ]);
}
