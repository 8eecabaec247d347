import type { Viewport } from '@xyflow/svelte';
import { around, scaleAt } from './figures.ts';
import type { Rect } from './shapes.ts';
import { isWithin, worldOf } from './viewports.ts';

/** The rendered area grows in tiles of about this size on the screen. */
const tileSizePx = 512;
/**
 * Parts that have left the screen stay rendered until the rendered area is this many times as large as the needed one.
 */
const maxAreaRatio = 4;
/** During a zoom gesture the browser scales a cached image. Beyond this factor, the diagram is rendered again. */
const maxStretch = 2.5;

/** The part of the Network view's diagram that is rendered in the DOM. */
export interface DrawnPart {
  /** The rendered area, in world units. */
  readonly bounds: Rect;
  /** The zoom that it was rendered for. */
  readonly zoom: number;
}

/**
 * Decides which part of the diagram to render for a viewport. It returns `before` as long as that is sufficient,
 * because rendering costs many frames.
 */
export function drawnPart(before: DrawnPart | null, screen: Rect, viewport: Viewport, isMoving: boolean): DrawnPart {
  const { zoom } = viewport;
  const visible = worldOf(screen, viewport);
  const needed = expandToTiles(visible, tileSizePx * 2 ** Math.round(Math.log2(1 / zoom)));
  const fresh = { bounds: needed, zoom };
  if (before === null) return fresh;
  const stretch = Math.max(zoom / before.zoom, before.zoom / zoom);
  if (isMoving ? stretch > maxStretch : scaleAt(zoom) !== scaleAt(before.zoom)) return fresh;
  const kept = isMoving || zoom === before.zoom ? before : { ...before, zoom };
  if (isWithin(visible, before.bounds)) return kept;
  const bounds = around([before.bounds, needed].flatMap((one) => [one, getFarCorner(one)]));
  return getArea(bounds) > maxAreaRatio * getArea(needed) ? fresh : { ...kept, bounds };
}

const getFarCorner = ({ x, y, width, height }: Rect) => ({ x: x + width, y: y + height });
const getArea = ({ width, height }: Rect) => width * height;

function expandToTiles(part: Rect, step: number): Rect {
  const end = getFarCorner(part);
  return around([
    { x: Math.floor(part.x / step) * step, y: Math.floor(part.y / step) * step },
    { x: Math.ceil(end.x / step) * step, y: Math.ceil(end.y / step) * step },
  ]);
}
