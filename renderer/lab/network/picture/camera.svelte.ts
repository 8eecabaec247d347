import type { Viewport } from '@xyflow/svelte';
import { untrack } from 'svelte';
import { drawnPart, type DrawnPart } from './drawn-part.ts';
import type { Layout } from './layout.ts';
import { middleOf, type Rect } from './shapes.ts';
import { anchored, centred, fittingZoom, isWithin, worldOf, zoomRange } from './viewports.ts';

/** Below these, the names of boxes and the rows of ports are not drawn (see `scaleAt`). */
const leastZoom = { names: 0.3, rows: 0.58 };
/** Room for the controls at the upper and the lower edge, in CSS pixels. */
const margin = { top: 44, bottom: 48, side: 16 };

/** Which part of the picture is on the screen. It shows everything until the user moves it. */
export class Camera {
  viewport = $state.raw<Viewport>({ x: 0, y: 0, zoom: 1 });
  /** Of the canvas, in CSS pixels. */
  width = $state(0);
  height = $state(0);
  /** The user is dragging or zooming. */
  isMoving = $state(false);
  isMoved = false;
  #lastDrawn: DrawnPart | null = null;
  #before: Layout | null = null;

  /**
   * @param of `above` and `below`: CSS pixels that are covered in addition to the margins
   * @param tellFlow @xyflow/svelte 1.7.0 draws a bound viewport, but begins the next drag from the last one that it was
   *   told
   */
  constructor(
    private readonly of: () => { readonly layout: Layout; readonly above: number; readonly below: number },
    private readonly tellFlow: (viewport: Viewport) => void,
  ) {}

  readonly drawn: DrawnPart = $derived.by(() => {
    const screen = { x: 0, y: 0, width: this.width, height: this.height };
    return (this.#lastDrawn = drawnPart(this.#lastDrawn, screen, this.viewport, this.isMoving));
  });

  get #free(): Rect {
    const y = margin.top + this.of().above;
    const [width, height] = [this.width - 2 * margin.side, this.height - y - margin.bottom - this.of().below];
    return { x: margin.side, y, width: Math.max(80, width), height: Math.max(40, height) };
  }

  get #whole(): Rect {
    const { width, height } = this.of().layout;
    return { x: 0, y: 0, width, height };
  }

  /** Reacts to a new layout, and to a new size of the canvas. For an effect. */
  readonly follow = (): void => {
    const [free, whole, { layout }] = [this.#free, this.#whole, this.of()];
    const before = this.#before;
    this.#before = layout;
    untrack(() => {
      if (!this.isMoved) this.#show(centred(whole, free, Math.max(leastZoom.names, fittingZoom(whole, free))));
      else if (before !== null && before !== layout) this.#show(anchored(this.viewport, free, before, layout));
    });
  };

  fit(): void {
    const zoom = fittingZoom(this.#whole, this.#free);
    this.isMoved = zoom < leastZoom.names;
    this.#show(centred(this.#whole, this.#free, zoom));
  }

  zoomBy(factor: number): void {
    const zoom = Math.min(zoomRange.most, Math.max(zoomRange.least, this.viewport.zoom * factor));
    this.#move(centred(worldOf(this.#free, this.viewport), this.#free, zoom));
  }

  /** In CSS pixels. */
  panBy(x: number, y: number): void {
    this.#move({ ...this.viewport, x: this.viewport.x + x, y: this.viewport.y + y });
  }

  /** Moves a part of the world into view. @param needsRows zooms in if the rows of ports are not drawn */
  reveal(part: Rect, needsRows: boolean): void {
    const zoom = needsRows && this.viewport.zoom < leastZoom.rows ? 1 : this.viewport.zoom;
    if (zoom === this.viewport.zoom && isWithin(part, worldOf(this.#free, this.viewport))) return;
    this.#move(centred({ ...middleOf(part), width: 0, height: 0 }, this.#free, zoom));
  }

  /** Shows a part of the world as large as possible, unless all of it can be read already. */
  frame(part: Rect): void {
    const zoom = fittingZoom(part, this.#free);
    const isReadable = this.viewport.zoom >= Math.min(zoom, leastZoom.rows);
    if (!isReadable || !isWithin(part, worldOf(this.#free, this.viewport))) this.#move(centred(part, this.#free, zoom));
  }

  #move(viewport: Viewport): void {
    this.isMoved = true;
    this.#show(viewport);
  }

  #show(viewport: Viewport): void {
    this.viewport = viewport;
    this.tellFlow(viewport);
  }
}
