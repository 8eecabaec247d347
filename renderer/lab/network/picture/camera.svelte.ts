import type { Viewport } from '@xyflow/svelte';
import { untrack } from 'svelte';
import { chooseRenderedRegion, type RenderedRegion } from './rendered-region.ts';
import type { DiagramLayout } from './layout.ts';
import { getRectCentre, type DiagramRect } from './shapes.ts';
import {
  getAnchoredViewport,
  getCentredViewport,
  getFittingZoom,
  isWithinRect,
  screenToWorldRect,
  diagramZoomRange,
} from './viewports.ts';

/**
 * The smallest zooms at which the diagram still draws the names of its boxes (switches and routers), and their rows of
 * ports.
 */
const minZoomToDraw = { boxNames: 0.3, portRows: 0.58 };
/** The margins that keep the diagram clear of the controls, in CSS pixels. */
const margin = { top: 44, bottom: 48, side: 16 };

/**
 * The viewport of the Network view's diagram. It fits the whole diagram automatically until the user pans or zooms.
 * World units are the diagram's own coordinates, which equal CSS pixels at a zoom of 100 %. The free area is the part
 * of the screen that no control covers. xyflow is the library that handles the user's dragging and zooming.
 */
export class DiagramCamera {
  viewport = $state.raw<Viewport>({ x: 0, y: 0, zoom: 1 });
  /** The size of the canvas, in CSS pixels. */
  width = $state(0);
  height = $state(0);
  /** Whether the user is dragging or zooming at this moment. */
  isMoving = $state(false);
  /** Whether the viewport stays where it is, rather than fitting the diagram automatically. */
  isPositionedByUser = false;
  #lastRenderedRegion: RenderedRegion | null = null;
  #previousLayout: DiagramLayout | null = null;

  /**
   * @param getFraming returns the layout, and the heights that panels cover in addition to the margins
   * @param setFlowViewport passes a viewport to xyflow. Binding `viewport` is not enough: @xyflow/svelte 1.7.0 draws
   *   the bound value, but starts the next drag from the last value set through this function
   */
  constructor(
    private readonly getFraming: () => {
      readonly layout: DiagramLayout;
      readonly above: number;
      readonly below: number;
    },
    private readonly setFlowViewport: (viewport: Viewport) => void,
  ) {}

  /** The part of the diagram to render in the DOM. The previous region is reused while it covers the screen. */
  readonly renderedRegion: RenderedRegion = $derived.by(() => {
    const screen = { x: 0, y: 0, width: this.width, height: this.height };
    this.#lastRenderedRegion = chooseRenderedRegion(this.#lastRenderedRegion, screen, this.viewport, this.isMoving);
    return this.#lastRenderedRegion;
  });

  get #freeArea(): DiagramRect {
    const y = margin.top + this.getFraming().above;
    const width = this.width - 2 * margin.side;
    const height = this.height - y - margin.bottom - this.getFraming().below;
    // A minimum size keeps the zoom positive on a tiny canvas.
    return { x: margin.side, y, width: Math.max(80, width), height: Math.max(40, height) };
  }

  get #diagramBounds(): DiagramRect {
    const { width, height } = this.getFraming().layout;
    return { x: 0, y: 0, width, height };
  }

  /**
   * Adjusts the viewport to a new layout or a new size of the canvas. Call it in an `$effect`.
   * Until the user has positioned the diagram, it is centred and fitted, but never so small that names disappear.
   * Afterwards, a new layout only shifts the viewport so that the box nearest to the centre stays in place.
   */
  readonly adaptToLayout = (): void => {
    const freeArea = this.#freeArea;
    const diagramBounds = this.#diagramBounds;
    const { layout } = this.getFraming();
    const previousLayout = this.#previousLayout;
    this.#previousLayout = layout;
    untrack(() => {
      if (!this.isPositionedByUser) {
        const zoom = Math.max(minZoomToDraw.boxNames, getFittingZoom(diagramBounds, freeArea));
        this.#setViewport(getCentredViewport(diagramBounds, freeArea, zoom));
      } else if (previousLayout !== null && previousLayout !== layout)
        this.#setViewport(getAnchoredViewport(this.viewport, freeArea, previousLayout, layout));
    });
  };

  /** Shows the whole diagram, however small that makes it. */
  fit(): void {
    const zoom = getFittingZoom(this.#diagramBounds, this.#freeArea);
    // Automatic fitting never zooms out so far that names disappear. If the whole diagram needs that, count this as the
    // user's position, so that automatic fitting does not zoom in again.
    this.isPositionedByUser = zoom < minZoomToDraw.boxNames;
    this.#setViewport(getCentredViewport(this.#diagramBounds, this.#freeArea, zoom));
  }

  /** Zooms around the centre of the free area, within the zoom limits. */
  zoomBy(factor: number): void {
    const zoom = Math.min(diagramZoomRange.max, Math.max(diagramZoomRange.min, this.viewport.zoom * factor));
    this.#setViewportAsUser(getCentredViewport(screenToWorldRect(this.#freeArea, this.viewport), this.#freeArea, zoom));
  }

  /** Pans by a distance in CSS pixels. */
  panBy(x: number, y: number): void {
    this.#setViewportAsUser({ ...this.viewport, x: this.viewport.x + x, y: this.viewport.y + y });
  }

  /**
   * Pans a rectangle (in world units) into view.
   * @param needsRows whether to zoom in too, if the rows of ports are not drawn
   */
  reveal(rect: DiagramRect, needsRows: boolean): void {
    const zoom = needsRows && this.viewport.zoom < minZoomToDraw.portRows ? 1 : this.viewport.zoom;
    if (zoom === this.viewport.zoom && isWithinRect(rect, screenToWorldRect(this.#freeArea, this.viewport))) return;
    this.#setViewportAsUser(getCentredViewport({ ...getRectCentre(rect), width: 0, height: 0 }, this.#freeArea, zoom));
  }

  /**
   * Centres a rectangle (in world units), and zooms to fit it. Does nothing if the rectangle is already fully visible
   * and readable.
   */
  zoomToRect(rect: DiagramRect): void {
    const zoom = getFittingZoom(rect, this.#freeArea);
    const isReadable = this.viewport.zoom >= Math.min(zoom, minZoomToDraw.portRows);
    if (!isReadable || !isWithinRect(rect, screenToWorldRect(this.#freeArea, this.viewport)))
      this.#setViewportAsUser(getCentredViewport(rect, this.#freeArea, zoom));
  }

  #setViewportAsUser(viewport: Viewport): void {
    this.isPositionedByUser = true;
    this.#setViewport(viewport);
  }

  #setViewport(viewport: Viewport): void {
    this.viewport = viewport;
    this.setFlowViewport(viewport);
  }
}
