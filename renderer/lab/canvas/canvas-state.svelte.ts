import { createContext } from 'svelte';
import type { FaultyLink, LinkOverview } from '../../../shared/links/overview.ts';
import type { TunnelView } from '../../../shared/model/lab-network.ts';
import { groupNodes, type NodeGroup } from '../../../shared/model/zones.ts';
import { capitaliseFirstLetter } from '../../lib/format.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { writeStored, positionsSchema, readStored } from '../stored.ts';
import { arrangeNodes } from './arrange/arrange.ts';
import { sideMargin } from './arrange/columns.ts';
import type { LayoutRequest } from './arrange/request.ts';
import {
  listClientAnchors,
  placeClientNodes,
  type ClientAnchor,
  type PlacedClientNode,
} from './client/client-nodes.ts';
import { getBoardHeights } from './entities.ts';
import { routeLinks, type LinkRoute, type LinkToRoute } from './faults/routes.ts';
import { selectDrawnLinks } from './faults/tags.ts';
import { chooseNodeForm, type NodeForm, type BoxSize } from './form.ts';
import { shouldDrawEntities } from './layers.ts';
import { applyCustomPositions, listNodeRects, type CanvasLayout } from './layout.ts';
import { buildPortPills, hasLogicalNetwork, type PortPillModel } from './logical/logical.ts';
import { getLayoutAreas, occupyLines, type OccupiedAreas } from './occupied.ts';
import { getCentredRect, type WorldPoint, type WorldRect } from './rects.ts';
import { routeReplicationArrows, type ReplicationArrow } from './replication/arrows.ts';
import { listDrawnLinks, type DrawnLink } from './replication/drawn-links.ts';
import {
  findPartitionPicture,
  omitFullCuts,
  omitFromPicture,
  type PartitionPicture,
} from './sides/partition-picture.ts';
import { buildNetworkBus, listBusNetworks, selectDrawnTunnels, type NetworkBus } from './wires.ts';
import { canvasWords } from './words.ts';
import { listZoneLatencies, type ZoneLatency } from './zones/latencies.ts';
import { isUplinkHost } from '../../../shared/model/workloads.ts';
import { addHostPosition, placeUplink, type UplinkPicture } from './workloads/uplink.ts';

/** The height of the bar above the nodes, which names the drawn database. */
export const barHeightPx = 42;
export const controlsHeightPx = 44;

/** The height of a lower layer that only holds a note. */
const noteHeights = { min: 42, max: 56 };

/**
 * The geometry of the canvas, derived from the lab and the size of the screen. It also stores the positions of nodes
 * that the user has dragged. Lengths are in world units, which are pixels at a zoom of 100 %. Only `nodeForm` depends
 * on the zoom, so that panning and zooming stay cheap.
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
  /** The board keeps the room that it once needed, because a fault can take objects away. */
  #maxEntityCount = 0;

  readonly #request: LayoutRequest;
  readonly layout: CanvasLayout;
  /** The partition that the layout depicts, or null if the nodes are in their usual positions. */
  readonly partitionPicture: PartitionPicture | null;
  /** The link faults that are drawn. Only its `otherFaults`, those that are not part of a partition, get lines. */
  readonly faults: LinkOverview;
  readonly positions: ReadonlyMap<string, WorldPoint>;
  /** The name of the uplink's host, which is not among `positions`. Null if the lab has none. */
  readonly uplinkHost: string | null;
  readonly uplink: UplinkPicture | null;
  /** The positions with that of the uplink's host. */
  readonly allPositions: ReadonlyMap<string, WorldPoint>;
  /** What the frames stand for. Hosts are only framed in a lab without zones. */
  readonly groupKey: 'zone' | 'host';
  readonly groups: readonly NodeGroup[];
  readonly zoneLatencies: readonly ZoneLatency[];
  /** The form in which nodes are drawn at the current zoom. */
  readonly nodeForm: NodeForm;
  readonly portPills: readonly PortPillModel[];
  readonly buses: readonly NetworkBus[];
  /** The replication links of the drawn database. */
  readonly drawnLinks: readonly DrawnLink[];
  readonly replicationArrows: readonly ReplicationArrow[];
  /** The lines of faulty links. Empty in a layout of cells, which leaves no room for them. */
  readonly faultLines: readonly LinkRoute<FaultyLink>[];
  readonly tunnelLines: readonly LinkRoute<TunnelView & LinkToRoute>[];
  /** The client nodes for which there is room. */
  readonly clientNodes: readonly PlacedClientNode[];
  /** Everything above, which the clients of Keep writing must avoid. */
  readonly occupied: OccupiedAreas;

  constructor(
    private readonly lab: LabState,
    private readonly storage: Storage,
    private readonly getMinHeight: () => number,
  ) {
    this.#customPositions = readStored(storage, lab.name, 'places', positionsSchema) ?? {};
    this.groupKey = $derived(lab.view?.nodes.some(({ zone }) => zone !== undefined) ? 'zone' : 'host');
    this.groups = $derived(groupNodes(lab.view?.nodes.filter((node) => !isUplinkHost(node)) ?? [], this.groupKey));
    this.uplinkHost = $derived(lab.view?.nodes.find(isUplinkHost)?.name ?? null);
    this.zoneLatencies = $derived(
      this.groupKey === 'zone' ? listZoneLatencies(this.groups, lab.faults.otherFaults) : [],
    );
    // Strings compare by value, so a new view of the lab with the same nodes does not recompute the layout.
    const requestJson = $derived(JSON.stringify(this.#buildLayoutRequest()));
    this.#request = $derived(JSON.parse(requestJson) as LayoutRequest);
    const { width, height } = $derived(this.#usableSize);
    this.layout = $derived(arrangeNodes(this.#request, { width, height }));
    const depictsPartition = $derived(this.layout.shape === 'ring' || this.layout.sides.length > 0);
    this.partitionPicture = $derived(depictsPartition ? (this.#request.partition ?? null) : null);
    this.positions = $derived(applyCustomPositions(this.layout, this.canMoveNodes ? this.#customPositions : {}));
    this.uplink = $derived(placeUplink(this));
    this.allPositions = $derived(addHostPosition(this.positions, this.uplinkHost, this.uplink));
    this.nodeForm = $derived(chooseNodeForm(this.layout.nodeSize, this.zoom, this.layout.addedHeight));
    this.faults = $derived(this.#omitDepictedFaults());

    // Each of the following avoids those before it.
    this.portPills = $derived(this.#buildPortPills());
    this.buses = $derived(
      Array.from({ length: this.#request.busCount ?? 0 }, (_, index) => buildNetworkBus(this, index)),
    );
    const withBuses = $derived.by(() => {
      const ports = this.portPills.map(({ centre, size }) => getCentredRect(centre, size));
      const paths = this.buses.flatMap(({ lines, drops }) => [...lines, ...drops.map(({ points }) => points)]);
      const uplinkPaths = this.uplink?.drops.flatMap(({ parts }) => parts) ?? [];
      return occupyLines(
        getLayoutAreas(this, ports),
        [...paths, ...uplinkPaths].map((points) => ({ points, label: null })),
      );
    });
    this.drawnLinks = $derived(
      lab.view === null || lab.drawnDatabase === undefined ? [] : listDrawnLinks(lab.view, lab.drawnDatabase),
    );
    this.replicationArrows = $derived.by(() => {
      const databases = lab.view?.databases ?? [];
      const field = { index: databases.findIndex((one) => one === lab.drawnDatabase), count: databases.length };
      return lab.layers.replication ? routeReplicationArrows(this.drawnLinks, this, withBuses, field) : [];
    });
    const withArrows = $derived(occupyLines(withBuses, this.replicationArrows));
    this.faultLines = $derived(routeLinks(this.#listDrawnFaults(), this, withArrows));
    const withFaults = $derived(occupyLines(withArrows, this.faultLines));
    this.tunnelLines = $derived(routeLinks(this.#listDrawnTunnels(), this, withFaults));
    // The search for a client's place is the costliest step, so it only runs if something has moved.
    const occupiedJson = $derived(JSON.stringify(occupyLines(withFaults, this.tunnelLines)));
    const anchorsJson = $derived(JSON.stringify(lab.view === null ? [] : listClientAnchors(lab.view)));
    const withClients = $derived(
      placeClientNodes(JSON.parse(anchorsJson) as ClientAnchor[], this, JSON.parse(occupiedJson) as OccupiedAreas),
    );
    this.clientNodes = $derived(withClients.clients);
    this.occupied = $derived(withClients.occupied);
  }

  #buildLayoutRequest(): LayoutRequest {
    const { view, layers, faults, recipe } = this.lab;
    if (view === null) return { nodes: [] };
    const request: LayoutRequest = {
      nodes: view.nodes.map(({ name }) => name).filter((name) => name !== this.uplinkHost),
      groups: this.groups,
      hasGapLabels: this.groupKey === 'zone',
      partition: omitFromPicture(findPartitionPicture(view, faults), this.uplinkHost),
      busCount: layers.management ? listBusNetworks(view.networks).length : 0,
    };
    // The host exists from the start, so the room is there before the first instance is. The chips on the cards replace
    // the ports and the board, which would show the instances again.
    if (this.uplinkHost !== null || view.workloads !== undefined) return { ...request, hasUplink: true };
    if (!layers.logical || view.concealed === true) return request;
    if (hasLogicalNetwork(view)) {
      const { switches, routers } = view.logical;
      const isEmpty = switches.length + routers.length === 0;
      return { ...request, hasPorts: !isEmpty, lowerLayerHeight: isEmpty ? noteHeights : null };
    }
    if (!shouldDrawEntities(view, recipe)) return request;
    const count = Math.max(this.#maxEntityCount, view.entities?.entities.length ?? 0);
    this.#maxEntityCount = count;
    const boardWidth = this.#usableSize.width - 2 * sideMargin;
    return { ...request, lowerLayerHeight: count === 0 ? noteHeights : getBoardHeights(count, boardWidth) };
  }

  /** Removes the link faults that need no line, because a partition's picture or a latency's label shows them. */
  #omitDepictedFaults(): LinkOverview {
    // If a partition has `sides`, the cuts between them are not in `otherFaults` anyway.
    const hasCutsToOmit = this.partitionPicture !== null && this.lab.faults.sides === null;
    const faults = hasCutsToOmit ? omitFullCuts(this.lab.faults) : this.lab.faults;
    const labelled = this.zoneLatencies.flatMap(({ links }) => links);
    if (labelled.length === 0) return faults;
    return { ...faults, otherFaults: faults.otherFaults.filter((link) => !labelled.includes(link)) };
  }

  #buildPortPills(): readonly PortPillModel[] {
    const { view, cards } = this.lab;
    if (view === null) return [];
    // A port keeps its last known state while nothing is known about its node.
    const isUnknown = (name: string) =>
      view.nodes.some(
        (node) =>
          node.name === name &&
          (node.state === 'unreachable' || (node.state === 'running' && !node.cut && node.answers.asking === true)),
      );
    return buildPortPills(this, view.logical, (node) => cards.get(node)?.state === 'running' || isUnknown(node));
  }

  #listDrawnFaults(): readonly FaultyLink[] {
    if (this.layout.baseForm === 'cell' || this.faults.otherFaults.length === 0) return [];
    const { selectedNodes } = this.lab;
    return selectDrawnLinks(
      this.faults,
      this.layout,
      selectedNodes.length > 0 ? selectedNodes : [this.hoveredNode ?? ''],
    );
  }

  #listDrawnTunnels(): readonly (TunnelView & LinkToRoute)[] {
    const { view, layers, selectedNode } = this.lab;
    if (view === null || !layers.tunnels || this.layout.baseForm === 'cell' || this.partitionPicture !== null)
      return [];
    return selectDrawnTunnels(view.tunnels, this.hoveredNode ?? selectedNode).map((tunnel) => ({
      ...tunnel,
      short: tunnel.state === 'up' ? capitaliseFirstLetter(tunnel.type) : canvasWords.tunnels.states[tunnel.state],
    }));
  }

  get #usableSize(): BoxSize {
    // Until the canvas has been measured, assume a typical size.
    if (this.screenSize.width === 0) return { width: 1096, height: 430 };
    return { width: this.screenSize.width, height: this.screenSize.height - this.#spareHeight - barHeightPx };
  }

  /** The area for the product's objects or a note. It also uses the room of a terminal, until one opens. */
  get lowerLayer(): WorldRect | null {
    const { lowerLayer, bounds } = this.layout;
    if (lowerLayer !== null) return { ...lowerLayer, bottom: lowerLayer.bottom + this.#spareHeight };
    const minHeight = this.#request.lowerLayerHeight?.min ?? Infinity;
    if (this.#spareHeight < minHeight || this.partitionPicture !== null) return null;
    const top = bounds.bottom + 8;
    return { left: sideMargin, right: bounds.right - sideMargin, top, bottom: bounds.bottom + this.#spareHeight };
  }

  /** The height below the layout that a terminal would take. */
  get #spareHeight(): number {
    return Math.max(0, this.screenSize.height - Math.max(80, this.getMinHeight() - controlsHeightPx));
  }

  /** Whether the user can drag nodes. In a frame or a ring, a node's position has a meaning. */
  get canMoveNodes(): boolean {
    return this.partitionPicture === null && this.layout.blocks.every(({ group }) => group === null);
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
    // The user may have dragged nodes out of the layout.
    const rects = [this.layout.bounds, ...listNodeRects(this)];
    const left = Math.min(...rects.map((rect) => rect.left));
    const top = Math.min(...rects.map((rect) => rect.top));
    const right = Math.max(...rects.map((rect) => rect.right));
    const bottom = Math.max(...rects.map((rect) => rect.bottom));
    const { width, height } = this.#usableSize;
    const zoom = Math.max(0.1, Math.min(1, width / (right - left), height / (bottom - top)));
    return { zoom, x: (width - (right + left) * zoom) / 2, y: barHeightPx + (height - (bottom + top) * zoom) / 2 };
  }
}

/** canvas.svelte sets it, and the components below it call `getCanvas()`. */
export const [getCanvas, setCanvas] = createContext<CanvasState>();
