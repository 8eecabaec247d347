import { createContext } from 'svelte';
import type { FaultyLink, LinkOverview } from '../../../shared/links/overview.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { writeStored, positionsSchema, readStored } from '../stored.ts';
import { buildEntityBoard, getBoardReservedHeight, getBoardHeight, type EntityBoard } from './entities.ts';
import { getFaultLineDepth, getRoutingSpace, listReplicationLabelRects } from './faults/routing-space.ts';
import { routeFaultLines, type FaultLineRoute } from './faults/routes.ts';
import { selectDrawnLinks } from './faults/tags.ts';
import { getNodeScreenSize, chooseNodeForm, sideMargin, type NodeForm, type BoxSize } from './form.ts';
import { sortNodesByHost } from './hosts.ts';
import { shouldDrawEntities, listCanvasLayers } from './layers.ts';
import {
  getLayoutArcHeight,
  layoutNodes,
  margin,
  applyCustomPositions,
  type CanvasLayout,
  type WorldPoint,
} from './layout.ts';
import { hasLogicalNetwork, logicalLayerHeight } from './logical/logical.ts';
import { layoutReplicationNodes } from './replication/arrange.ts';
import { routeReplicationArrows, type ReplicationArrow } from './replication/arrows.ts';
import type { ReplicationEnds, ReplicationLink } from './replication/links.ts';
import { layoutPartition } from './sides/arrange.ts';
import { findPartitionPicture, omitFullCuts, type PartitionPicture } from './sides/shape.ts';
import { listBusNetworks } from './wires.ts';

/** The board of the product's objects below the nodes, with its position in world units. */
export interface PlacedBoard extends EntityBoard {
  readonly left: number;
  readonly width: number;
  readonly bottom: number;
}

/**
 * The derived geometry of the Cluster view: the layout, the nodes' positions, the form in which nodes are drawn at the
 * current zoom, and the lines between them. It also stores the positions of nodes that the user has dragged. World
 * units are pixels at a zoom of 100 %. Panning changes none of this.
 */
export class CanvasState {
  #customPositions = $state.raw<Readonly<Record<string, WorldPoint>>>({});
  /** The undo stack: the custom positions before each move since the page was opened, newest last. */
  readonly #undoStack: Readonly<Record<string, WorldPoint>>[] = [];
  /** Size of the canvas in CSS pixels, without the controls at its lower edge. */
  screen = $state.raw<BoxSize>({ width: 0, height: 0 });
  zoom = $state(1);
  /** The only node with a tabindex of 0. The arrow keys lead to the others. */
  focused = $state<string | null>(null);
  hovered = $state<string | null>(null);

  readonly layout: CanvasLayout;
  /** The partition that the layout depicts, or null if the nodes are in their usual positions. */
  readonly shape: PartitionPicture | null;
  /** The link faults that are drawn with lines and tags. */
  readonly faults: LinkOverview;
  readonly places: ReadonlyMap<string, WorldPoint>;
  /** The upper edge (`floor`) and the horizontal centre of the area below the nodes, in world units. */
  readonly floor: number;
  readonly center: number;
  readonly form: NodeForm;
  /** Size of a node on the screen in CSS pixels. */
  readonly box: BoxSize;
  /**
   * The scale applied to a node's content. It cancels out a zoom below 100 %, so that nodes keep their size on the
   * screen.
   */
  readonly inverse: number;
  /** The size of a node as currently drawn, in world units. */
  readonly drawnBox: BoxSize;
  readonly arrows: readonly ReplicationArrow<ReplicationLink>[];
  /** The lines of faulty links. Empty when nodes are drawn as cells, which leaves no room for them. */
  readonly routes: readonly FaultLineRoute<FaultyLink>[];
  /** The height that the lines of faulty links need below the nodes and their tunnels, in world units. */
  readonly #faultLineDepth: number;
  /** The board of objects below the nodes, or null if none is drawn. */
  readonly board: PlacedBoard | null;

  constructor(
    private readonly lab: LabState,
    private readonly storage: Storage,
  ) {
    this.#customPositions = readStored(storage, lab.name, 'places', positionsSchema) ?? {};
    // Derive strings, which compare by value, so that a new view with the same nodes and links does not recompute the
    // layout.
    const names = $derived(sortNodesByHost(lab.cards).join('\n'));
    const links = $derived(lab.layers.replication ? lab.links : []);
    const ends = $derived(JSON.stringify(links.map(({ from, to }): ReplicationEnds => ({ from, to }))));
    const hasBoard = $derived(lab.layers.logical && lab.view !== null && shouldDrawEntities(lab.view, lab.recipe));
    const objects = $derived(lab.view?.entities?.entities.length ?? 0);
    const below = $derived.by(() => {
      if (hasBoard) return getBoardReservedHeight(objects, lab.cards.size).below;
      return lab.layers.logical && lab.view !== null && hasLogicalNetwork(lab.view) ? logicalLayerHeight : 0;
    });
    // Only a board is shown below tiles: the ports of a logical network are wider than a tile.
    const belowTiles = $derived(hasBoard ? getBoardReservedHeight(objects, lab.cards.size).belowTiles : 0);
    const buses = $derived(listBusNetworks(lab.view?.networks ?? []).length);
    const shownBuses = $derived(lab.layers.management ? buses : 0);
    const arcs = $derived(lab.view === null || listCanvasLayers(lab.view).some(([layer]) => layer === 'tunnels'));
    const shownArcs = $derived(arcs && lab.layers.tunnels);
    const frames = $derived([...lab.cards.values()].some(({ host }) => host !== ''));
    const shapeJson = $derived(JSON.stringify(lab.view === null ? null : findPartitionPicture(lab.view, lab.faults)));
    const partition = $derived.by(() => {
      const shape = JSON.parse(shapeJson) as PartitionPicture | null;
      const layout = shape === null ? null : layoutPartition(shape, this.#usableSize);
      return layout === null ? null : { shape, layout };
    });
    this.shape = $derived(partition?.shape ?? null);
    this.faults = $derived(this.shape !== null && lab.faults.sides === null ? omitFullCuts(lab.faults) : lab.faults);
    this.layout = $derived.by(() => {
      if (partition !== null) return partition.layout;
      const nodeNames = names === '' ? [] : names.split('\n');
      const linked = JSON.parse(ends) as readonly ReplicationEnds[];
      return linked.length === 0
        ? layoutNodes(nodeNames, this.#usableSize, below, { buses, arcs, belowTiles })
        : layoutReplicationNodes(nodeNames, linked, this.#usableSize, {
            buses: shownBuses,
            arcs: shownArcs,
            below,
            belowTiles,
            frames,
          });
    });
    this.places = $derived(applyCustomPositions(this.layout, partition === null ? this.#customPositions : {}));
    // The depth must not depend on the current zoom, because the zoom that fits everything depends on the depth.
    this.#faultLineDepth = $derived.by(() => {
      const { layout, places } = this;
      const drawn = selectDrawnLinks(lab.faults, layout, [lab.faults.others[0]?.from ?? '']);
      if (drawn.length === 0 || partition !== null || layout.base === 'cell') return 0;
      const depthAt = (zoom: number): number => {
        const drawnBox = { width: layout.box.width, height: layout.box.height / zoom };
        const arrows = layout.links === undefined ? [] : routeReplicationArrows(links, places, drawnBox, layout.links);
        return getFaultLineDepth(drawn, { layout, places, drawnBox, inverse: 1 / zoom, arrows }, frames);
      };
      // Lines keep their spacing on the screen, so they need more world units at the smaller zoom that they themselves
      // cause. Iterate twice to account for that.
      return depthAt(this.#getFitZoom(depthAt(this.#getFitZoom(0))));
    });
    const lowest = $derived(Math.max(0, ...[...this.places.values()].map((at) => at.y)));
    this.floor = $derived(lowest + this.layout.box.height / 2 + getLayoutArcHeight(this.layout) + this.#faultLineDepth);
    this.center = $derived(this.layout.bounds.x + this.layout.bounds.width / 2);
    this.form = $derived(chooseNodeForm(this.layout.room, this.zoom));
    this.box = $derived.by(() => {
      const grows = this.form === this.layout.base && this.zoom > 1;
      const { base, box, room } = this.layout;
      const size = getNodeScreenSize(this.form, { base, pitch: room }, grows ? 1 : this.zoom);
      return this.form === base ? { ...size, width: Math.min(size.width, box.width) } : size;
    });
    this.inverse = $derived(this.zoom < 1 || this.form !== this.layout.base ? 1 / this.zoom : 1);
    this.drawnBox = $derived({ width: this.box.width * this.inverse, height: this.box.height * this.inverse });
    this.arrows = $derived(
      this.layout.links === undefined
        ? []
        : routeReplicationArrows(links, this.places, this.drawnBox, this.layout.links),
    );
    this.routes = $derived.by(() => {
      if (this.form === 'cell' || lab.faults.others.length === 0) return [];
      const drawn = selectDrawnLinks(this.faults, this.layout, lab.nodes.length > 0 ? lab.nodes : [this.hovered ?? '']);
      return routeFaultLines(drawn, this.places, getRoutingSpace(this, frames), listReplicationLabelRects(this));
    });
    this.board = $derived(hasBoard && objects > 0 && this.layout.beneath ? this.#placeBoard() : null);
  }

  /** Positions the board. It takes the height that the nodes leave on the screen, but no more than it needs. */
  #placeBoard(): PlacedBoard {
    const { bounds, base, box, pitch, columns, rows } = this.layout;
    const isAligned = rows.length === 1 && (base === 'card' || base === 'small') && !this.arranged;
    const board = buildEntityBoard(this.lab.view?.entities?.entities ?? [], [...this.places.keys()], isAligned);
    const zoom = this.#getFitZoom(this.#faultLineDepth);
    const width = isAligned ? (columns - 1) * pitch.width + box.width : this.#usableSize.width / zoom - 2 * sideMargin;
    const needed = getBoardHeight(board, { stack: box.width * zoom, all: width * zoom });
    const preferredBottom = this.floor + (needed + 8 + box.height / 2) / zoom - box.height / 2;
    const bottom = Math.max(
      bounds.y + bounds.height + this.#faultLineDepth - margin.belowLogical,
      Math.min(preferredBottom, bounds.y + this.#usableSize.height / zoom),
    );
    return { ...board, left: this.center - width / 2, width, bottom };
  }

  /**
   * Returns the zoom at which the nodes fit on the screen in their default positions.
   * @param depth additional height below them, in world units
   */
  #getFitZoom(depth: number): number {
    const { width, height } = this.layout.bounds;
    return Math.min(1, this.#usableSize.width / width, this.#usableSize.height / (height + depth));
  }

  get #usableSize(): BoxSize {
    if (this.screen.width === 0) return { width: 1096, height: 430 };
    const { width, height } = this.screen;
    return { width, height: height - this.#topInset };
  }

  /** Stores the positions of nodes that the user moved. */
  moveNodes(moved: readonly (readonly [string, WorldPoint])[]): void {
    this.#undoStack.push(this.#customPositions);
    this.#storePositions({ ...this.#customPositions, ...Object.fromEntries(moved) });
  }

  /** Undoes the last move. Returns false if there was none. */
  undo(): boolean {
    const before = this.#undoStack.pop();
    if (before !== undefined) this.#storePositions(before);
    return before !== undefined;
  }

  #storePositions(chosen: Readonly<Record<string, WorldPoint>>): void {
    this.#customPositions = chosen;
    writeStored(this.storage, this.lab.name, 'places', chosen);
  }

  /** Whether the user moved any node. */
  get arranged(): boolean {
    return Object.keys(this.#customPositions).length > 0;
  }

  /** Moves every node back to its default position. */
  resetPositions(): void {
    this.#undoStack.push(this.#customPositions);
    this.#storePositions({});
  }

  /** Returns the viewport that shows everything, centred, with a zoom of at most 100 %. */
  fit(): { x: number; y: number; zoom: number } {
    const { bounds, box } = this.layout;
    const xs = [...this.places.values()].map((at) => at.x);
    const ys = [...this.places.values()].map((at) => at.y);
    const half = { x: box.width / 2 + sideMargin, y: box.height / 2 + 24 };
    const left = Math.min(bounds.x, ...xs.map((x) => x - half.x));
    const top = Math.min(bounds.y, ...ys.map((y) => y - half.y));
    const right = Math.max(bounds.x + bounds.width, ...xs.map((x) => x + half.x));
    const lines =
      this.#faultLineDepth === 0 ? -Infinity : Math.max(this.floor, bounds.y + bounds.height + this.#faultLineDepth);
    const bottom = Math.max(
      bounds.y + bounds.height,
      lines,
      this.board?.bottom ?? -Infinity,
      ...ys.map((y) => y + half.y),
    );
    const { width, height } = this.#usableSize;
    const above = this.#topInset;
    if (this.shape !== null) return { zoom: 1, x: 0, y: above };
    const fitZoom = Math.max(0.1, Math.min(1, width / (right - left), height / (bottom - top)));
    // Close to 100 %, shrink the margins instead of zooming out, because text is sharpest at 100 %.
    const zoom = fitZoom > 0.985 ? 1 : fitZoom;
    return {
      zoom,
      x: (width - (right - left) * zoom) / 2 - left * zoom,
      y: above + (height - (bottom - top) * zoom) / 2 - top * zoom,
    };
  }

  /** The height in CSS pixels that is reserved at the top for the view switch or a collapsed incident. */
  get #topInset(): number {
    const hasBar = this.lab.recipe?.hasNetwork === true || this.lab.faults.all.length > 0;
    return hasBar ? 32 : 0;
  }
}

/** canvas.svelte sets it, and the components below it call `getCanvas()`. */
export const [getCanvas, setCanvas] = createContext<CanvasState>();
