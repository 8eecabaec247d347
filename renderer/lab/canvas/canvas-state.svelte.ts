import { createContext } from 'svelte';
import type { BadLink, LinkOverview } from '../../../shared/links/overview.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { keepStored, placesSchema, readStored } from '../stored.ts';
import { boardOf, boardRoom, heightOf, type Board } from './entities.ts';
import { depthOf, roomOf, textsOf } from './faults/room.ts';
import { routesOf, type Route } from './faults/routes.ts';
import { drawnLinks } from './faults/tags.ts';
import { boxAt, formAt, sideMargin, type Form, type Size } from './form.ts';
import { byHost } from './hosts.ts';
import { drawsEntities, layersOf } from './layers.ts';
import { arcsBelow, layoutNodes, margin, withChosen, type Layout, type Point } from './layout.ts';
import { hasLogical, logicalHeight } from './logical/logical.ts';
import { layoutLinked } from './replication/arrange.ts';
import { arrowsOf, type Arrow } from './replication/arrows.ts';
import type { Ends, ReplicationLink } from './replication/links.ts';
import { layoutShape } from './sides/arrange.ts';
import { shapeOf, withoutCuts, type Shape } from './sides/shape.ts';
import { busNetworks } from './wires.ts';

/** The objects below the nodes, with their edges in world units. */
export interface PlacedBoard extends Board {
  readonly left: number;
  readonly width: number;
  readonly bottom: number;
}

/** Layout of the canvas, and the form of its nodes at the current zoom. Panning does not change it. */
export class CanvasState {
  #chosen = $state.raw<Readonly<Record<string, Point>>>({});
  /** The positions before each move since the page was opened, for undo. The newest is the last. */
  readonly #before: Readonly<Record<string, Point>>[] = [];
  /** Size of the canvas in CSS pixels, without the controls at its lower edge. */
  screen = $state.raw<Size>({ width: 0, height: 0 });
  zoom = $state(1);
  /** The only node with a tabindex of 0. The arrow keys lead to the others. */
  focused = $state<string | null>(null);
  hovered = $state<string | null>(null);

  readonly layout: Layout;
  /** The partition that the layout shows. Null if the nodes are in their usual places. */
  readonly shape: Shape | null;
  /** The faults that get lines and tags. */
  readonly faults: LinkOverview;
  readonly places: ReadonlyMap<string, Point>;
  /** The upper edge and the middle of the area below the nodes, in world units. */
  readonly floor: number;
  readonly center: number;
  readonly form: Form;
  /** Size of a node on the screen in CSS pixels. */
  readonly box: Size;
  /** Scale of a node's content. Below a zoom of 100 %, nodes keep their size on the screen. */
  readonly inverse: number;
  /** Size of a node as it is drawn now, in world units. */
  readonly drawnBox: Size;
  readonly arrows: readonly Arrow<ReplicationLink>[];
  /** The lines of bad links. Cells have no room for them. */
  readonly routes: readonly Route<BadLink>[];
  /** The height that these lines need below the nodes and their tunnels, in world units. */
  readonly #depth: number;
  /** Null if no objects are drawn. */
  readonly board: PlacedBoard | null;

  constructor(
    private readonly lab: LabState,
    private readonly storage: Storage,
  ) {
    this.#chosen = readStored(storage, lab.name, 'places', placesSchema) ?? {};
    // Texts, so that new views with the same nodes and links do not change the layout.
    const names = $derived(byHost(lab.cards).join('\n'));
    const links = $derived(lab.layers.replication ? lab.links : []);
    const ends = $derived(JSON.stringify(links.map(({ from, to }): Ends => ({ from, to }))));
    const hasBoard = $derived(lab.layers.logical && lab.view !== null && drawsEntities(lab.view, lab.recipe));
    const objects = $derived(lab.view?.entities?.entities.length ?? 0);
    const below = $derived.by(() => {
      if (hasBoard) return boardRoom(objects, lab.cards.size).below;
      return lab.layers.logical && lab.view !== null && hasLogical(lab.view) ? logicalHeight : 0;
    });
    // The ports of a logical network are wider than a tile.
    const belowTiles = $derived(hasBoard ? boardRoom(objects, lab.cards.size).belowTiles : 0);
    const buses = $derived(busNetworks(lab.view?.networks ?? []).length);
    const shownBuses = $derived(lab.layers.management ? buses : 0);
    const arcs = $derived(lab.view === null || layersOf(lab.view).some(([layer]) => layer === 'tunnels'));
    const shownArcs = $derived(arcs && lab.layers.tunnels);
    const frames = $derived([...lab.cards.values()].some(({ host }) => host !== ''));
    const wanted = $derived(JSON.stringify(lab.view === null ? null : shapeOf(lab.view, lab.faults)));
    const parted = $derived.by(() => {
      const shape = JSON.parse(wanted) as Shape | null;
      const layout = shape === null ? null : layoutShape(shape, this.#usable);
      return layout === null ? null : { shape, layout };
    });
    this.shape = $derived(parted?.shape ?? null);
    this.faults = $derived(this.shape !== null && lab.faults.sides === null ? withoutCuts(lab.faults) : lab.faults);
    this.layout = $derived.by(() => {
      if (parted !== null) return parted.layout;
      const all = names === '' ? [] : names.split('\n');
      const linked = JSON.parse(ends) as readonly Ends[];
      return linked.length === 0
        ? layoutNodes(all, this.#usable, below, { buses, arcs, belowTiles })
        : layoutLinked(all, linked, this.#usable, { buses: shownBuses, arcs: shownArcs, below, belowTiles, frames });
    });
    this.places = $derived(withChosen(this.layout, parted === null ? this.#chosen : {}));
    // Not for the present zoom, because the zoom that shows everything depends on this.
    this.#depth = $derived.by(() => {
      const { layout, places } = this;
      const drawn = drawnLinks(lab.faults, layout, [lab.faults.others[0]?.from ?? '']);
      if (drawn.length === 0 || parted !== null || layout.base === 'cell') return 0;
      const depthAt = (zoom: number): number => {
        const drawnBox = { width: layout.box.width, height: layout.box.height / zoom };
        const arrows = layout.links === undefined ? [] : arrowsOf(links, places, drawnBox, layout.links);
        return depthOf(drawn, { layout, places, drawnBox, inverse: 1 / zoom, arrows }, frames);
      };
      // Lines keep their distances on the screen, so they need more room at the smaller zoom that they cause.
      return depthAt(this.#zoomWith(depthAt(this.#zoomWith(0))));
    });
    const lowest = $derived(Math.max(0, ...[...this.places.values()].map((at) => at.y)));
    this.floor = $derived(lowest + this.layout.box.height / 2 + arcsBelow(this.layout) + this.#depth);
    this.center = $derived(this.layout.bounds.x + this.layout.bounds.width / 2);
    this.form = $derived(formAt(this.layout.room, this.zoom));
    this.box = $derived.by(() => {
      const grows = this.form === this.layout.base && this.zoom > 1;
      const { base, box, room } = this.layout;
      const size = boxAt(this.form, { base, pitch: room }, grows ? 1 : this.zoom);
      return this.form === base ? { ...size, width: Math.min(size.width, box.width) } : size;
    });
    this.inverse = $derived(this.zoom < 1 || this.form !== this.layout.base ? 1 / this.zoom : 1);
    this.drawnBox = $derived({ width: this.box.width * this.inverse, height: this.box.height * this.inverse });
    this.arrows = $derived(
      this.layout.links === undefined ? [] : arrowsOf(links, this.places, this.drawnBox, this.layout.links),
    );
    this.routes = $derived.by(() => {
      if (this.form === 'cell' || lab.faults.others.length === 0) return [];
      const drawn = drawnLinks(this.faults, this.layout, lab.nodes.length > 0 ? lab.nodes : [this.hovered ?? '']);
      return routesOf(drawn, this.places, roomOf(this, frames), textsOf(this));
    });
    this.board = $derived(hasBoard && objects > 0 && this.layout.beneath ? this.#placeBoard() : null);
  }

  /** The board takes the height that the nodes leave on the screen, but no more than it needs. */
  #placeBoard(): PlacedBoard {
    const { bounds, base, box, pitch, columns, rows } = this.layout;
    const isAligned = rows.length === 1 && (base === 'card' || base === 'small') && !this.arranged;
    const board = boardOf(this.lab.view?.entities?.entities ?? [], [...this.places.keys()], isAligned);
    const zoom = this.#zoomWith(this.#depth);
    const width = isAligned ? (columns - 1) * pitch.width + box.width : this.#usable.width / zoom - 2 * sideMargin;
    const needed = heightOf(board, { stack: box.width * zoom, all: width * zoom });
    const wanted = this.floor + (needed + 8 + box.height / 2) / zoom - box.height / 2;
    const bottom = Math.max(
      bounds.y + bounds.height + this.#depth - margin.belowLogical,
      Math.min(wanted, bounds.y + this.#usable.height / zoom),
    );
    return { ...board, left: this.center - width / 2, width, bottom };
  }

  /**
   * The zoom at which the nodes in their default positions fit.
   * @param depth further height below them, in world units
   */
  #zoomWith(depth: number): number {
    const { width, height } = this.layout.bounds;
    return Math.min(1, this.#usable.width / width, this.#usable.height / (height + depth));
  }

  get #usable(): Size {
    if (this.screen.width === 0) return { width: 1096, height: 430 };
    const { width, height } = this.screen;
    return { width, height: height - this.#above };
  }

  /** Stores the positions of nodes that the user moved. */
  choose(moved: readonly (readonly [string, Point])[]): void {
    this.#before.push(this.#chosen);
    this.#keep({ ...this.#chosen, ...Object.fromEntries(moved) });
  }

  /** Undoes the last move. Returns false if there was none. */
  undo(): boolean {
    const before = this.#before.pop();
    if (before !== undefined) this.#keep(before);
    return before !== undefined;
  }

  #keep(chosen: Readonly<Record<string, Point>>): void {
    this.#chosen = chosen;
    keepStored(this.storage, this.lab.name, 'places', chosen);
  }

  /** Whether the user moved any node. */
  get arranged(): boolean {
    return Object.keys(this.#chosen).length > 0;
  }

  /** Moves every node back to its default position. */
  rearrange(): void {
    this.#before.push(this.#chosen);
    this.#keep({});
  }

  /** The viewport that shows everything, centred, with a zoom of at most 100 %. */
  fit(): { x: number; y: number; zoom: number } {
    const { bounds, box } = this.layout;
    const xs = [...this.places.values()].map((at) => at.x);
    const ys = [...this.places.values()].map((at) => at.y);
    const half = { x: box.width / 2 + sideMargin, y: box.height / 2 + 24 };
    const left = Math.min(bounds.x, ...xs.map((x) => x - half.x));
    const top = Math.min(bounds.y, ...ys.map((y) => y - half.y));
    const right = Math.max(bounds.x + bounds.width, ...xs.map((x) => x + half.x));
    const lines = this.#depth === 0 ? -Infinity : Math.max(this.floor, bounds.y + bounds.height + this.#depth);
    const bottom = Math.max(
      bounds.y + bounds.height,
      lines,
      this.board?.bottom ?? -Infinity,
      ...ys.map((y) => y + half.y),
    );
    const { width, height } = this.#usable;
    const above = this.#above;
    if (this.shape !== null) return { zoom: 1, x: 0, y: above };
    const whole = Math.max(0.1, Math.min(1, width / (right - left), height / (bottom - top)));
    // Use smaller margins instead, because text is sharpest at 100 %.
    const zoom = whole > 0.985 ? 1 : whole;
    return {
      zoom,
      x: (width - (right - left) * zoom) / 2 - left * zoom,
      y: above + (height - (bottom - top) * zoom) / 2 - top * zoom,
    };
  }

  /** CSS pixels at the top for the switch between the views, or for a folded incident. */
  get #above(): number {
    const hasBar = this.lab.recipe?.hasNetwork === true || this.lab.faults.all.length > 0;
    return hasBar ? 32 : 0;
  }
}

/** canvas.svelte sets it, and the components below it call `getCanvas()`. */
export const [getCanvas, setCanvas] = createContext<CanvasState>();
