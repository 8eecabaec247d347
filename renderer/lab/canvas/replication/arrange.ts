import { formBox, formPitch, getMinFormWidth, sideMargin, getFormGap, type NodeForm, type BoxSize } from '../form.ts';
import { getRowArcHeight, margin, type CanvasLayout, type WorldPoint } from '../layout.ts';
import { dropGap } from '../wires.ts';
import { arrowLabelSpace, laneGap, assignArrowLanes, treeGap } from './arrows.ts';
import type { ReplicationEnds } from './links.ts';

/** The elements besides the nodes and their replication links for which the layout must leave room. */
export interface LinkedLayoutSurroundings {
  /** Number of networks above the nodes. */
  readonly buses: number;
  /** Whether there are tunnels below the nodes. */
  readonly arcs: boolean;
  /** Heights of the layer below cards, and below tiles, in world units. */
  readonly below: number;
  readonly belowTiles: number;
  /** Whether frames are drawn around the nodes of each host. */
  readonly frames: boolean;
}

/**
 * The smallest zoom at which replication labels still fit. They keep their size on the screen while the canvas shrinks.
 */
export const minZoomForLinkLabels = 0.9;

const bases = ['card', 'small', 'tile'] as const;
type Base = (typeof bases)[number];

/** Distance between the rows of a tree, in world units. */
const treePitch: Readonly<Record<Base, number>> = { card: 148, small: 104, tile: 36 };

/** Room for the name of a host above its nodes, in world units. */
const frameRoom = 18;

/**
 * Lays out the nodes of a lab with replication links, with as much detail as the screen allows. If nothing else is
 * drawn, they form a tree with each source left of its replicas. Otherwise, or if the links do not form a tree, the
 * nodes are in one row with the links above them, so that each has its network above and its tunnels and objects below.
 */
export function layoutReplicationNodes(
  names: readonly string[],
  links: readonly ReplicationEnds[],
  screen: BoxSize,
  surroundings: LinkedLayoutSurroundings,
): CanvasLayout {
  const drawsNothingElse =
    surroundings.buses === 0 && !surroundings.arcs && surroundings.below === 0 && !surroundings.frames;
  const cells = drawsNothingElse ? assignTreeCells(names, links) : null;
  const layouts = bases.flatMap((base) => [
    ...(cells === null ? [] : [buildTreeLayout(cells, base, screen)]),
    buildRowLayout(names, links, base, screen, surroundings),
  ]);
  const getFitZoom = ({ bounds }: CanvasLayout) => Math.min(screen.width / bounds.width, screen.height / bounds.height);
  const fits = (layout: CanvasLayout) =>
    getFitZoom(layout) >= minZoomForLinkLabels &&
    layout.room.width * Math.min(1, getFitZoom(layout)) >= getMinPitch(layout.base) - 1e-6;
  return layouts.find(fits) ?? layouts.reduce((best, next) => (getFitZoom(next) > getFitZoom(best) ? next : best));
}

const getMinPitch = (base: NodeForm): number => getMinFormWidth(base) + getFormGap(base);

/** Returns the width of a node if `columns` of them share the screen. */
function getNodeWidth(base: Base, columns: number, gap: number, screen: BoxSize): number {
  const share = Math.floor((screen.width - 2 * sideMargin - (columns - 1) * gap) / columns);
  return Math.max(getMinFormWidth(base), Math.min(formBox[base].width, share));
}

/**
 * Assigns each node its column and row in the tree, with a source centred on its replicas. Returns null if the links do
 * not form trees.
 */
function assignTreeCells(
  names: readonly string[],
  links: readonly ReplicationEnds[],
): ReadonlyMap<string, WorldPoint> | null {
  const sources = new Map(links.map(({ from, to }) => [to, from]));
  if (sources.size < links.length || links.some(({ from }) => from === null)) return null;
  const cells = new Map<string, WorldPoint>();
  let leaves = 0;
  const place = (name: string, x: number): number => {
    const ys = names.filter((other) => sources.get(other) === name).map((replica) => place(replica, x + 1));
    const y = ys.length === 0 ? leaves++ : (Math.min(...ys) + Math.max(...ys)) / 2;
    cells.set(name, { x, y });
    return y;
  };
  for (const name of names) if (!sources.has(name)) place(name, 0);
  // Nodes in a replication cycle are not reached from any root, so they have no cell.
  return cells.size < names.length ? null : cells;
}

function buildTreeLayout(cells: ReadonlyMap<string, WorldPoint>, base: Base, screen: BoxSize): CanvasLayout {
  const columns = Math.max(...[...cells.values()].map(({ x }) => x)) + 1;
  const box = { width: getNodeWidth(base, columns, treeGap, screen), height: formBox[base].height };
  const pitch = { width: box.width + treeGap, height: treePitch[base] };
  const places = new Map([...cells].map(([name, { x, y }]) => [name, { x: x * pitch.width, y: y * pitch.height }]));
  const rows = [...new Set([...places.values()].map(({ y }) => y))].toSorted((a, b) => a - b);
  return {
    base,
    box,
    pitch,
    room: { width: box.width + getFormGap(base), height: pitch.height },
    arcs: false,
    beneath: false,
    columns,
    rows,
    places,
    links: { shape: 'tree', clear: 0, lift: 0, outAt: box.width / 2 - 12, dropAt: 0 },
    bounds: {
      x: -box.width / 2 - sideMargin,
      y: -box.height / 2 - margin.below,
      width: (columns - 1) * pitch.width + box.width + 2 * sideMargin,
      height: (rows.at(-1) ?? 0) + box.height + 2 * margin.below,
    },
  };
}

function buildRowLayout(
  names: readonly string[],
  links: readonly ReplicationEnds[],
  base: Base,
  screen: BoxSize,
  surroundings: LinkedLayoutSurroundings,
): CanvasLayout {
  const columns = names.length;
  const box = { width: getNodeWidth(base, columns, getFormGap(base), screen), height: formBox[base].height };
  const spread = Math.floor((screen.width - 2 * sideMargin - box.width) / Math.max(1, columns - 1));
  const width = Math.max(box.width + getFormGap(base), Math.min(formPitch[base].width, spread));
  const pitch = { width, height: formPitch[base].height };
  const places = new Map(names.map((name, index) => [name, { x: index * width, y: 0 }]));
  const clear = surroundings.frames ? frameRoom : 0;
  const lift = clear + arrowLabelSpace - 8 + Math.max(0, ...assignArrowLanes(links, places).values()) * laneGap;
  const above = lift + (surroundings.buses === 0 ? margin.below : margin.above + (surroundings.buses - 1) * margin.bus);
  const below = base === 'tile' ? surroundings.belowTiles : surroundings.below;
  const arcs = surroundings.arcs ? getRowArcHeight(base, columns) : 0;
  const beneath = below === 0 ? Math.max(arcs + margin.belowLogical, margin.below) : arcs + below + margin.belowLogical;
  // The labels occupy the left part of a node's upper edge, so the other lines start at its right.
  const drops = base === 'tile' ? 0 : surroundings.buses;
  const outAt = box.width / 2 - 10 - drops * dropGap;
  return {
    base,
    box,
    pitch,
    room: pitch,
    arcs: surroundings.arcs,
    beneath: base !== 'tile' || below > 0,
    columns,
    rows: [0],
    places,
    links: { shape: 'row', clear, lift, outAt, dropAt: outAt + dropGap },
    bounds: {
      x: -box.width / 2 - sideMargin,
      y: -box.height / 2 - above,
      width: (columns - 1) * width + box.width + 2 * sideMargin,
      height: above + box.height + beneath,
    },
  };
}
