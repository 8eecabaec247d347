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
import { findPartitionPicture, omitFullCuts, type PartitionPicture } from './sides/partition-picture.ts';
import { listBusNetworks } from './wires.ts';

/**
 * The board (the panel below the nodes that lists the product's objects, such as instances), with its position in world
 * units.
 */
export interface PlacedBoard extends EntityBoard {
  readonly left: number;
  readonly width: number;
  readonly bottom: number;
}

/**
 * The geometry of the canvas, derived from the lab and the zoom. It also stores the positions of nodes that the user
 * has dragged. World units are pixels at a zoom of 100 %. From top to bottom, the canvas has:
 * - Buses: one horizontal line for each network.
 * - The nodes. Each is drawn in a form: a card, a small card, a tile (icon and name) or a cell (icon only). The layout
 *   is spaced for one form, its `baseForm`, but the zoom decides which form is drawn.
 * - Arcs for the tunnels between nodes, and the lines of faulty links.
 * - The lower layer: OVN's logical network, or the board that lists the product's objects.
 * The constructor derives the geometry in four stages, each from the earlier ones.
 */
export class CanvasState {
  #customPositions = $state.raw<Readonly<Record<string, WorldPoint>>>({});
  /** The undo stack: the custom positions before each move since the page was opened, newest last. */
  readonly #undoStack: Readonly<Record<string, WorldPoint>>[] = [];
  /** Size of the canvas in CSS pixels, without the controls at its lower edge. */
  screenSize = $state.raw<BoxSize>({ width: 0, height: 0 });
  zoom = $state(1);
  /** The name of the only node with a tabindex of 0. The arrow keys move the focus from it to the other nodes. */
  focusedNode = $state<string | null>(null);
  hoveredNode = $state<string | null>(null);

  readonly layout: CanvasLayout;
  /** The partition that the layout depicts, or null if the nodes are in their usual positions. */
  readonly partitionPicture: PartitionPicture | null;
  /** The link faults that are drawn. Only its `otherFaults`, those that are not part of a partition, get lines. */
  readonly faults: LinkOverview;
  readonly positions: ReadonlyMap<string, WorldPoint>;
  /** The y coordinate at which the lower layer starts, in world units. */
  readonly lowerLayerTop: number;
  /** The x coordinate of the layout's centre, in world units. */
  readonly centreX: number;
  /** The form in which nodes are drawn at the current zoom. */
  readonly nodeForm: NodeForm;
  /** Size of a node in CSS pixels, before any magnification above 100 %. */
  readonly nodeScreenSize: BoxSize;
  /**
   * The scale applied to a node's content, in world units per CSS pixel. It cancels out a zoom below 100 %, so that
   * nodes keep their size on the screen.
   */
  readonly contentScale: number;
  /** The size of a node as currently drawn, in world units. */
  readonly nodeWorldSize: BoxSize;
  readonly replicationArrows: readonly ReplicationArrow<ReplicationLink>[];
  /** The lines of faulty links. Empty when nodes are drawn as cells, which leaves no room for them. */
  readonly faultLines: readonly FaultLineRoute<FaultyLink>[];
  /** The *depth* of the lines of faulty links: how far they reach below the nodes and their tunnels, in world units. */
  readonly #faultLineDepth: number;
  /** The board of objects below the nodes, or null if none is drawn. */
  readonly board: PlacedBoard | null;

  constructor(
    private readonly lab: LabState,
    private readonly storage: Storage,
  ) {
    this.#customPositions = readStored(storage, lab.name, 'places', positionsSchema) ?? {};
    // Stage 1: what the layout depends on. Lists and objects are derived as strings, which compare by value, so that a
    // new view of the lab with the same nodes and links does not recompute the layout.
    const joinedNodeNames = $derived(sortNodesByHost(lab.cards).join('\n'));
    const replicationLinks = $derived(lab.layers.replication ? lab.replicationLinks : []);
    const replicationEndsJson = $derived(
      JSON.stringify(replicationLinks.map(({ from, to }): ReplicationEnds => ({ from, to }))),
    );
    const hasBoard = $derived(lab.layers.logical && lab.view !== null && shouldDrawEntities(lab.view, lab.recipe));
    const objectCount = $derived(lab.view?.entities?.entities.length ?? 0);
    const lowerLayerHeight = $derived.by(() => {
      if (hasBoard) return getBoardReservedHeight(objectCount, lab.cards.size).belowCards;
      return lab.layers.logical && lab.view !== null && hasLogicalNetwork(lab.view) ? logicalLayerHeight : 0;
    });
    // The height of the lower layer if the nodes are drawn as tiles. Only a board gets space then. A logical network
    // gets none, because its ports are wider than a tile.
    const lowerLayerHeightForTiles = $derived(
      hasBoard ? getBoardReservedHeight(objectCount, lab.cards.size).belowTiles : 0,
    );
    const busCount = $derived(listBusNetworks(lab.view?.networks ?? []).length);
    const shownBusCount = $derived(lab.layers.management ? busCount : 0);
    const hasTunnelLayer = $derived(
      lab.view === null || listCanvasLayers(lab.view).some(([layer]) => layer === 'tunnels'),
    );
    const showsTunnelArcs = $derived(hasTunnelLayer && lab.layers.tunnels);
    const hasHostFrames = $derived([...lab.cards.values()].some(({ host }) => host !== ''));
    const partitionJson = $derived(
      JSON.stringify(lab.view === null ? null : findPartitionPicture(lab.view, lab.faults)),
    );
    // The partition with its layout. Null if there is no partition to depict, or no layout for it.
    const partition = $derived.by(() => {
      const shape = JSON.parse(partitionJson) as PartitionPicture | null;
      const layout = shape === null ? null : layoutPartition(shape, this.#usableSize);
      return layout === null ? null : { picture: shape, layout };
    });
    this.partitionPicture = $derived(partition?.picture ?? null);
    // A cut that the picture of a partition shows needs no line. If the partition has `sides`, the cuts between them
    // are not in `otherFaults` anyway. Those of a partition without sides, such as a ring, are removed here.
    const hasCutsToOmit = $derived(this.partitionPicture !== null && lab.faults.sides === null);
    this.faults = $derived(hasCutsToOmit ? omitFullCuts(lab.faults) : lab.faults);

    // Stage 2: where the nodes are. The layout is a partition, a plain grid, or arranged along the replication links.
    this.layout = $derived.by(() => {
      if (partition !== null) return partition.layout;
      const nodeNames = joinedNodeNames === '' ? [] : joinedNodeNames.split('\n');
      const replicationEnds = JSON.parse(replicationEndsJson) as readonly ReplicationEnds[];
      return replicationEnds.length === 0
        ? layoutNodes(nodeNames, this.#usableSize, lowerLayerHeight, {
            busCount,
            hasTunnelArcs: hasTunnelLayer,
            lowerLayerHeightForTiles,
          })
        : layoutReplicationNodes(nodeNames, replicationEnds, this.#usableSize, {
            busCount: shownBusCount,
            hasTunnelArcs: showsTunnelArcs,
            lowerLayerHeight,
            lowerLayerHeightForTiles,
            hasHostFrames,
          });
    });
    // The layout of a partition ignores the positions that the user has chosen.
    this.positions = $derived(applyCustomPositions(this.layout, partition === null ? this.#customPositions : {}));
    this.#faultLineDepth = $derived(this.#estimateFaultLineDepth(replicationLinks, hasHostFrames));
    const lowestNodeY = $derived(Math.max(0, ...[...this.positions.values()].map((position) => position.y)));
    this.lowerLayerTop = $derived(
      lowestNodeY + this.layout.nodeSize.height / 2 + getLayoutArcHeight(this.layout) + this.#faultLineDepth,
    );
    this.centreX = $derived(this.layout.bounds.x + this.layout.bounds.width / 2);
    // Stage 3: how large the nodes are at the current zoom.
    this.nodeForm = $derived(chooseNodeForm(this.layout.spacePerNode, this.zoom));
    this.nodeScreenSize = $derived(this.#computeNodeScreenSize());
    this.contentScale = $derived(this.zoom < 1 || this.nodeForm !== this.layout.baseForm ? 1 / this.zoom : 1);
    this.nodeWorldSize = $derived({
      width: this.nodeScreenSize.width * this.contentScale,
      height: this.nodeScreenSize.height * this.contentScale,
    });
    // Stage 4: what is drawn between and below the nodes. Only a layout along the replication links has a
    // `linkRouting`, and so arrows.
    this.replicationArrows = $derived(
      this.layout.linkRouting === undefined
        ? []
        : routeReplicationArrows(replicationLinks, this.positions, this.nodeWorldSize, this.layout.linkRouting),
    );
    this.faultLines = $derived.by(() => {
      if (this.nodeForm === 'cell' || lab.faults.otherFaults.length === 0) return [];
      // If there are too many faulty links to draw, only those of the selected or hovered node get a line.
      const nodesOfInterest = lab.selectedNodes.length > 0 ? lab.selectedNodes : [this.hoveredNode ?? ''];
      const drawnFaultyLinks = selectDrawnLinks(this.faults, this.layout, nodesOfInterest);
      return routeFaultLines(
        drawnFaultyLinks,
        this.positions,
        getRoutingSpace(this, hasHostFrames),
        listReplicationLabelRects(this),
      );
    });
    this.board = $derived(hasBoard && objectCount > 0 && this.layout.hasLowerLayer ? this.#placeBoard() : null);
  }

  /**
   * Estimates the depth of the lines of faulty links. It must not depend on the current zoom or selection, because the
   * zoom that fits everything is computed from it.
   */
  #estimateFaultLineDepth(replicationLinks: readonly ReplicationLink[], hasHostFrames: boolean): number {
    const { lab, layout, positions } = this;
    // With many faulty links, only those of the selected node are drawn, so `sampleNode` stands in for the selection.
    const sampleNode = lab.faults.otherFaults[0]?.from ?? '';
    const drawnFaultyLinks = selectDrawnLinks(lab.faults, layout, [sampleNode]);
    if (drawnFaultyLinks.length === 0 || this.partitionPicture !== null || layout.baseForm === 'cell') return 0;
    const getDepthAtZoom = (zoom: number): number => {
      const nodeWorldSize = { width: layout.nodeSize.width, height: layout.nodeSize.height / zoom };
      const arrows =
        layout.linkRouting === undefined
          ? []
          : routeReplicationArrows(replicationLinks, positions, nodeWorldSize, layout.linkRouting);
      return getFaultLineDepth(
        drawnFaultyLinks,
        { layout, positions, nodeWorldSize, contentScale: 1 / zoom, replicationArrows: arrows },
        hasHostFrames,
      );
    };
    // The depth and the zoom that fits depend on each other: the lines reduce that zoom, and at a smaller zoom they
    // need more world units, because their spacing on the screen is fixed. Two iterations approximate the result.
    const firstEstimate = getDepthAtZoom(this.#getFitZoom(0));
    return getDepthAtZoom(this.#getFitZoom(firstEstimate));
  }

  #computeNodeScreenSize(): BoxSize {
    const { baseForm, nodeSize, spacePerNode } = this.layout;
    const isBaseForm = this.nodeForm === baseForm;
    // Above 100 %, a node in the base form is magnified with the canvas, so it starts from its size at 100 %.
    const isMagnified = isBaseForm && this.zoom > 1;
    const size = getNodeScreenSize(this.nodeForm, { baseForm, spacePerNode }, isMagnified ? 1 : this.zoom);
    // A layout can make its nodes narrower than their form usually is.
    return isBaseForm ? { ...size, width: Math.min(size.width, nodeSize.width) } : size;
  }

  /**
   * Positions the board. It takes the screen height that remains below the nodes, but no more than its content needs,
   * and no less than the layout has reserved.
   */
  #placeBoard(): PlacedBoard {
    const { bounds, baseForm, nodeSize, pitch, columns, rowCentresY } = this.layout;
    // If the nodes are cards in one row, the board lists each node's objects in a stack below that node. It is then as
    // wide as the row, in which `pitch` is the distance between the centres of neighbours.
    const hasStacks =
      rowCentresY.length === 1 && (baseForm === 'card' || baseForm === 'small') && !this.hasCustomPositions;
    const board = buildEntityBoard(this.lab.view?.entities?.entities ?? [], [...this.positions.keys()], hasStacks);
    const zoom = this.#getFitZoom(this.#faultLineDepth);
    const width = hasStacks
      ? (columns - 1) * pitch.width + nodeSize.width
      : this.#usableSize.width / zoom - 2 * sideMargin;
    const neededHeightPx = getBoardHeight(board, { stackWidthPx: nodeSize.width * zoom, boardWidthPx: width * zoom });
    // The three candidates for the bottom edge: what the content needs, what is reserved, and the screen's edge.
    const paddingPx = 8;
    const halfNodeHeight = nodeSize.height / 2;
    const preferredBottom = this.lowerLayerTop + (neededHeightPx + paddingPx + halfNodeHeight) / zoom - halfNodeHeight;
    const reservedBottom = bounds.y + bounds.height + this.#faultLineDepth - margin.belowLowerLayer;
    const screenBottom = bounds.y + this.#usableSize.height / zoom;
    const bottom = Math.max(reservedBottom, Math.min(preferredBottom, screenBottom));
    return { ...board, left: this.centreX - width / 2, width, bottom };
  }

  /**
   * Returns the zoom at which the nodes fit on the screen in their default positions.
   * @param extraHeight additional height below them, in world units
   */
  #getFitZoom(extraHeight: number): number {
    const { width, height } = this.layout.bounds;
    return Math.min(1, this.#usableSize.width / width, this.#usableSize.height / (height + extraHeight));
  }

  get #usableSize(): BoxSize {
    // Until the canvas has been measured, assume a typical size.
    if (this.screenSize.width === 0) return { width: 1096, height: 430 };
    const { width, height } = this.screenSize;
    return { width, height: height - this.#topInset };
  }

  /** Stores the positions of nodes that the user moved. */
  moveNodes(newPositions: readonly (readonly [string, WorldPoint])[]): void {
    this.#undoStack.push(this.#customPositions);
    this.#storePositions({ ...this.#customPositions, ...Object.fromEntries(newPositions) });
  }

  /** Undoes the last move. Returns false if there was none. */
  undoMove(): boolean {
    const previousPositions = this.#undoStack.pop();
    if (previousPositions !== undefined) this.#storePositions(previousPositions);
    return previousPositions !== undefined;
  }

  #storePositions(positions: Readonly<Record<string, WorldPoint>>): void {
    this.#customPositions = positions;
    writeStored(this.storage, this.lab.name, 'places', positions);
  }

  /** Whether the user moved any node. */
  get hasCustomPositions(): boolean {
    return Object.keys(this.#customPositions).length > 0;
  }

  /** Moves every node back to its default position. */
  resetPositions(): void {
    this.#undoStack.push(this.#customPositions);
    this.#storePositions({});
  }

  /** Returns the viewport that shows everything, centred, with a zoom of at most 100 %. */
  computeFittedViewport(): { x: number; y: number; zoom: number } {
    const { bounds, nodeSize } = this.layout;
    // First find the rectangle around everything in world units, including nodes that the user has dragged away.
    const xs = [...this.positions.values()].map((position) => position.x);
    const ys = [...this.positions.values()].map((position) => position.y);
    const paddedHalfSize = { x: nodeSize.width / 2 + sideMargin, y: nodeSize.height / 2 + 24 };
    const left = Math.min(bounds.x, ...xs.map((x) => x - paddedHalfSize.x));
    const top = Math.min(bounds.y, ...ys.map((y) => y - paddedHalfSize.y));
    const right = Math.max(bounds.x + bounds.width, ...xs.map((x) => x + paddedHalfSize.x));
    const hasFaultLines = this.#faultLineDepth !== 0;
    const faultLinesBottom = hasFaultLines
      ? Math.max(this.lowerLayerTop, bounds.y + bounds.height + this.#faultLineDepth)
      : -Infinity;
    const bottom = Math.max(
      bounds.y + bounds.height,
      faultLinesBottom,
      this.board?.bottom ?? -Infinity,
      ...ys.map((y) => y + paddedHalfSize.y),
    );
    const { width, height } = this.#usableSize;
    const topInset = this.#topInset;
    // The layout of a partition already fills the screen at 100 %.
    if (this.partitionPicture !== null) return { zoom: 1, x: 0, y: topInset };
    const fitZoom = Math.max(0.1, Math.min(1, width / (right - left), height / (bottom - top)));
    // Close to 100 %, shrink the margins instead of zooming out, because text is sharpest at 100 %.
    const isCloseToFullSize = fitZoom > 0.985;
    const zoom = isCloseToFullSize ? 1 : fitZoom;
    return {
      zoom,
      x: (width - (right - left) * zoom) / 2 - left * zoom,
      y: topInset + (height - (bottom - top) * zoom) / 2 - top * zoom,
    };
  }

  /**
   * The height in CSS pixels that is reserved for a bar at the top, which has the switch to the network diagram or the
   * summary of an incident.
   */
  get #topInset(): number {
    const hasBar = this.lab.recipe?.hasNetwork === true || this.lab.faults.allFaults.length > 0;
    return hasBar ? 32 : 0;
  }
}

/** canvas.svelte sets it, and the components below it call `getCanvas()`. */
export const [getCanvas, setCanvas] = createContext<CanvasState>();
