import type { Viewport } from '@xyflow/svelte';
import { around, scaleAt } from './figures.ts';
import type { Rect } from './shapes.ts';
import { isWithin, worldOf } from './viewports.ts';

/** In CSS pixels. What is drawn grows in steps of this size. */
const tile = 512;
/** What has left the screen stays drawn, until all of it is this many times as large as what is needed. */
const mostKept = 4;
/** During a gesture the browser scales an image, which is drawn anew beyond this factor. */
const mostStretch = 2.5;

/** What the page has of a picture. */
export interface DrawnPart {
  /** In world units. */
  readonly bounds: Rect;
  /** The zoom that it is drawn for. */
  readonly zoom: number;
}

/** What has to be drawn for a screen. It is `before` as long as that serves, because drawing costs many frames. */
export function drawnPart(before: DrawnPart | null, screen: Rect, viewport: Viewport, isMoving: boolean): DrawnPart {
  const { zoom } = viewport;
  const visible = worldOf(screen, viewport);
  const needed = tilesAround(visible, tile * 2 ** Math.round(Math.log2(1 / zoom)));
  const fresh = { bounds: needed, zoom };
  if (before === null) return fresh;
  const stretch = Math.max(zoom / before.zoom, before.zoom / zoom);
  if (isMoving ? stretch > mostStretch : scaleAt(zoom) !== scaleAt(before.zoom)) return fresh;
  const kept = isMoving || zoom === before.zoom ? before : { ...before, zoom };
  if (isWithin(visible, before.bounds)) return kept;
  const bounds = around([before.bounds, needed].flatMap((one) => [one, endOf(one)]));
  return areaOf(bounds) > mostKept * areaOf(needed) ? fresh : { ...kept, bounds };
}

const endOf = ({ x, y, width, height }: Rect) => ({ x: x + width, y: y + height });
const areaOf = ({ width, height }: Rect) => width * height;

function tilesAround(part: Rect, step: number): Rect {
  const end = endOf(part);
  return around([
    { x: Math.floor(part.x / step) * step, y: Math.floor(part.y / step) * step },
    { x: Math.ceil(end.x / step) * step, y: Math.ceil(end.y / step) * step },
  ]);
}
