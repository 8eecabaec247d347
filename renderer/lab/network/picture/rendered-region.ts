import type { Viewport } from '@xyflow/svelte';
import { getEnclosingRect, getTextScale } from './figures.ts';
import type { DiagramRect } from './shapes.ts';
import { isWithinRect, screenToWorldRect } from './viewports.ts';

/** The rendered area grows in tiles of about this size on the screen. */
const tileSizePx = 512;
/**
 * Parts that have left the screen stay rendered until the rendered area is this many times as large as the needed one.
 */
const maxAreaRatio = 4;
/** During a zoom gesture the browser scales a cached image. Beyond this factor, the diagram is rendered again. */
const maxStretch = 2.5;

/** The part of the Network view's diagram that is rendered in the DOM. */
export interface RenderedRegion {
  /** The rendered area, in world units. */
  readonly bounds: DiagramRect;
  /** The zoom that it was rendered for. */
  readonly zoom: number;
}

/**
 * Decides which part of the diagram to render for a viewport. Rendering costs many frames, so the previous region is
 * reused as long as it covers the screen. After a pan, the region grows to cover the newly visible tiles. It is
 * replaced by just the visible tiles if it has grown too large, or if the zoom has changed too much.
 * @param isMoving whether the user is dragging or zooming at this moment
 */
export function chooseRenderedRegion(
  previous: RenderedRegion | null,
  screen: DiagramRect,
  viewport: Viewport,
  isMoving: boolean,
): RenderedRegion {
  const { zoom } = viewport;
  const visible = screenToWorldRect(screen, viewport);
  // The scale is rounded to a power of two, so that the grid of tiles stays the same over a range of zooms.
  const tileSize = tileSizePx * 2 ** Math.round(Math.log2(1 / zoom));
  const neededBounds = expandToTiles(visible, tileSize);
  const minimalRegion = { bounds: neededBounds, zoom };
  if (previous === null) return minimalRegion;
  const stretch = Math.max(zoom / previous.zoom, previous.zoom / zoom);
  const hasZoomedTooFar = isMoving ? stretch > maxStretch : getTextScale(zoom) !== getTextScale(previous.zoom);
  if (hasZoomedTooFar) return minimalRegion;
  // The region adopts a new zoom only after the gesture has ended.
  const reused = isMoving || zoom === previous.zoom ? previous : { ...previous, zoom };
  if (isWithinRect(visible, previous.bounds)) return reused;
  const bounds = getEnclosingRect([previous.bounds, neededBounds].flatMap((rect) => [rect, getFarCorner(rect)]));
  return getArea(bounds) > maxAreaRatio * getArea(neededBounds) ? minimalRegion : { ...reused, bounds };
}

const getFarCorner = ({ x, y, width, height }: DiagramRect) => ({ x: x + width, y: y + height });
const getArea = ({ width, height }: DiagramRect) => width * height;

function expandToTiles(rect: DiagramRect, tileSize: number): DiagramRect {
  const end = getFarCorner(rect);
  return getEnclosingRect([
    { x: Math.floor(rect.x / tileSize) * tileSize, y: Math.floor(rect.y / tileSize) * tileSize },
    { x: Math.ceil(end.x / tileSize) * tileSize, y: Math.ceil(end.y / tileSize) * tileSize },
  ]);
}
