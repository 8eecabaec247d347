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
 * Decides which part of the diagram to render for a viewport. It returns `before` as long as that is sufficient,
 * because rendering costs many frames.
 */
export function chooseRenderedRegion(
  before: RenderedRegion | null,
  screen: DiagramRect,
  viewport: Viewport,
  isMoving: boolean,
): RenderedRegion {
  const { zoom } = viewport;
  const visible = screenToWorldRect(screen, viewport);
  // The scale is rounded to a power of two, so that the grid of tiles stays the same over a range of zooms.
  const tileSize = tileSizePx * 2 ** Math.round(Math.log2(1 / zoom));
  const needed = expandToTiles(visible, tileSize);
  const fresh = { bounds: needed, zoom };
  if (before === null) return fresh;
  const stretch = Math.max(zoom / before.zoom, before.zoom / zoom);
  const hasZoomedTooFar = isMoving ? stretch > maxStretch : getTextScale(zoom) !== getTextScale(before.zoom);
  if (hasZoomedTooFar) return fresh;
  // The region adopts a new zoom only after the gesture has ended.
  const reused = isMoving || zoom === before.zoom ? before : { ...before, zoom };
  if (isWithinRect(visible, before.bounds)) return reused;
  const bounds = getEnclosingRect([before.bounds, needed].flatMap((one) => [one, getFarCorner(one)]));
  return getArea(bounds) > maxAreaRatio * getArea(needed) ? fresh : { ...reused, bounds };
}

const getFarCorner = ({ x, y, width, height }: DiagramRect) => ({ x: x + width, y: y + height });
const getArea = ({ width, height }: DiagramRect) => width * height;

function expandToTiles(part: DiagramRect, step: number): DiagramRect {
  const end = getFarCorner(part);
  return getEnclosingRect([
    { x: Math.floor(part.x / step) * step, y: Math.floor(part.y / step) * step },
    { x: Math.ceil(end.x / step) * step, y: Math.ceil(end.y / step) * step },
  ]);
}
