import { createContext } from 'svelte';
import type { LabState } from '../lab-state.svelte.ts';
import { keepStored, placesSchema, readStored } from '../stored.ts';
import { boxAt, formAt, formBox, sideMargin, type Form, type Size } from './form.ts';
import { hasLogical, layersOf } from './layers.ts';
import { arcsBelow, layoutNodes, withChosen, type Layout, type Point } from './layout.ts';
import { entitiesHeight } from './entities.ts';
import { byHost } from './hosts.ts';
import { logicalHeight } from './logical/logical.ts';
import { busNetworks } from './wires.ts';

const barsUnderTiles = 3;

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

  /** The maximum number of bars below the nodes. It depends on the room that the nodes leave. */
  readonly mostBars: number;
  readonly layout: Layout;
  readonly places: ReadonlyMap<string, Point>;
  /** The upper edge and the middle of the area below the nodes, in world units. */
  readonly floor: number;
  readonly center: number;
  readonly form: Form;
  /** Size of a node on the screen in CSS pixels. */
  readonly box: Size;
  /** Scale of a node's content. Below a zoom of 100 %, nodes keep their size on the screen. */
  readonly inverse: number;

  constructor(
    private readonly lab: LabState,
    private readonly storage: Storage,
  ) {
    this.#chosen = readStored(storage, lab.name, 'places', placesSchema) ?? {};
    // A text, so that new views with the same nodes do not change the layout.
    const names = $derived(byHost(lab.cards).join('\n'));
    const barsUnderCards = $derived((lab.cards.size <= 4 ? 3 : 1) + (this.#usable.height >= 400 ? 2 : 0));
    const entitiesBelow = (most: number): number =>
      entitiesHeight(lab.view?.entities?.entities ?? [], most, lab.cards.size);
    const below = $derived.by(() => {
      const { view } = lab;
      if (!lab.layers.logical || view === null) return 0;
      return hasLogical(view) ? logicalHeight : entitiesBelow(barsUnderCards);
    });
    // The ports of a logical network are wider than a tile.
    const belowTiles = $derived(
      below === 0 || lab.view === null || hasLogical(lab.view) ? 0 : entitiesBelow(barsUnderTiles),
    );
    const buses = $derived(busNetworks(lab.view?.networks ?? []).length);
    const arcs = $derived(lab.view === null || layersOf(lab.view).some(([layer]) => layer === 'tunnels'));
    this.layout = $derived(
      layoutNodes(names === '' ? [] : names.split('\n'), this.#usable, below, { buses, arcs, belowTiles }),
    );
    this.mostBars = $derived(this.layout.base === 'tile' ? barsUnderTiles : barsUnderCards);
    this.places = $derived(withChosen(this.layout, this.#chosen));
    this.floor = $derived(
      Math.max(0, ...[...this.places.values()].map((at) => at.y)) +
        formBox[this.layout.base].height / 2 +
        arcsBelow(this.layout),
    );
    this.center = $derived(this.layout.bounds.x + this.layout.bounds.width / 2);
    this.form = $derived(formAt(this.layout.pitch, this.zoom));
    this.box = $derived.by(() => {
      const grows = this.form === this.layout.base && this.zoom > 1;
      return boxAt(this.form, this.layout, grows ? 1 : this.zoom);
    });
    this.inverse = $derived(this.zoom < 1 || this.form !== this.layout.base ? 1 / this.zoom : 1);
  }

  get #usable(): Size {
    if (this.screen.width === 0) return { width: 1096, height: 430 };
    const { width, height } = this.screen;
    return { width, height: height - this.#aboveIn(width) };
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
    const { bounds } = this.layout;
    const xs = [...this.places.values()].map((at) => at.x);
    const ys = [...this.places.values()].map((at) => at.y);
    const box = formBox[this.layout.base];
    const half = { x: box.width / 2 + sideMargin, y: box.height / 2 + 24 };
    const left = Math.min(bounds.x, ...xs.map((x) => x - half.x));
    const top = Math.min(bounds.y, ...ys.map((y) => y - half.y));
    const right = Math.max(bounds.x + bounds.width, ...xs.map((x) => x + half.x));
    const bottom = Math.max(bounds.y + bounds.height, ...ys.map((y) => y + half.y));
    const { width, height } = this.#usable;
    const above = this.#aboveIn(width);
    const whole = Math.max(0.1, Math.min(1, width / (right - left), height / (bottom - top)));
    // Use smaller margins instead, because text is sharpest at 100 %.
    const zoom = whole > 0.985 ? 1 : whole;
    return {
      zoom,
      x: (width - (right - left) * zoom) / 2 - left * zoom,
      y: above + (height - (bottom - top) * zoom) / 2 - top * zoom,
    };
  }

  /** CSS pixels at the top for the switch between the views, or for the legend if the canvas is narrow (see controls.svelte). */
  #aboveIn(width: number): number {
    return this.lab.recipe?.hasNetwork === true || (width <= 800 && window.innerWidth > 1200) ? 32 : 0;
  }
}

/** canvas.svelte sets it, and the components below it call `getCanvas()`. */
export const [getCanvas, setCanvas] = createContext<CanvasState>();
