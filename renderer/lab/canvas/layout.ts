import {
  chooseNodeForm,
  formBox,
  formPitch,
  listAllowedForms,
  sideMargin,
  type NodeForm,
  type BoxSize,
} from './form.ts';

/** A point on the canvas in world units (pixels at a zoom of 100 %). A node's position is its centre. */
export interface WorldPoint {
  readonly x: number;
  readonly y: number;
}

/** The elements around the nodes for which a layout must leave room. */
export interface LayoutSurroundings {
  /** The number of networks, each drawn as a horizontal line (a bus) above the nodes. */
  readonly buses: number;
  /** Whether tunnels are drawn as arcs below the nodes. */
  readonly arcs: boolean;
  /** The height of the layer below the nodes when they are tiles. It is only shown if there is room. */
  readonly belowTiles?: number;
}
const oneBus: LayoutSurroundings = { buses: 1, arcs: true };

/** How replication links are routed past the nodes. Distances are in world units. */
export interface LinkRouting {
  /** `tree`: each source is left of its replicas. `row`: the links run above the nodes. */
  readonly shape: 'tree' | 'row';
  /** The clearance between a row and its labels. */
  readonly clear: number;
  /** How far the networks are raised to make room for the links. */
  readonly lift: number;
  /**
   * The offsets from a node's centre at which its links (`outAt`) and its line to the first network (`dropAt`) start.
   */
  readonly outAt: number;
  readonly dropAt: number;
}

/** The area of a side of a partition, or of the nodes between the sides. */
export interface PartitionZone {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
  /** The index of the zone's side, or null for the nodes between the sides. */
  readonly side: number | null;
  readonly nodes: readonly string[];
  /** The height of the footer that says what a client can do there. */
  readonly footer: number;
}

/** The default arrangement of the nodes in the Cluster view, in world units. */
export interface CanvasLayout {
  /** The zones of a partition. Absent in other layouts, including the ring. */
  readonly zones?: readonly PartitionZone[];
  /** The node form that the spacing was chosen for. */
  readonly base: NodeForm;
  /** Size of a node at a zoom of 100 %. */
  readonly box: BoxSize;
  readonly pitch: BoxSize;
  /** The part of the pitch that a node may fill. */
  readonly room: BoxSize;
  /** The routing of replication links. Absent if none are drawn. */
  readonly links?: LinkRouting;
  /** Whether there are tunnels below the nodes. */
  readonly arcs: boolean;
  /** Whether there is room for the layer below the nodes (the logical network or the product's objects). */
  readonly beneath: boolean;
  readonly columns: number;
  /** The y coordinate of each row's centre, from top to bottom. */
  readonly rows: readonly number[];
  readonly places: ReadonlyMap<string, WorldPoint>;
  /** The area that contains everything. */
  readonly bounds: { readonly x: number; readonly y: number; readonly width: number; readonly height: number };
}

/**
 * Margins in world units: above the nodes for the bus and its label, for each further bus, below the nodes, and below
 * the logical layer.
 */
export const margin = { above: 68, bus: 28, below: 24, belowLogical: 8 };

/** Room at both sides for the trunk that connects the buses of several rows, in world units. */
const getTrunkWidth = (rows: number): number => (rows > 1 ? 12 : 0);

/** Returns the distance from the centre of a row to a bus above it. Between rows, buses are closer to each other. */
export function getBusOffset(base: NodeForm, bus = 0, row = 0): number {
  return formBox[base].height / 2 + (base === 'card' ? 34 : 22) + bus * (row === 0 ? margin.bus : 10);
}

/**
 * Arranges the nodes in rows, in the given order, with as much detail as the screen allows: it takes the first form,
 * and the best number of columns, for which everything fits without changing to a smaller form. Up to three nodes stay
 * in one row, where tunnels can connect neighbours. More take a second row if they can then remain cards, which name
 * their roles.
 * @param below height of the logical layer in world units, without the arcs
 */
export function layoutNodes(
  names: readonly string[],
  screen: BoxSize,
  below = 0,
  around: LayoutSurroundings = oneBus,
): CanvasLayout {
  const above = margin.above + Math.max(0, around.buses - 1) * margin.bus;
  const allowed = listAllowedForms(names.length);
  for (const base of allowed.filter((form) => form === 'card' || form === 'small')) {
    const reserved = { above, below, arcs: around.arcs };
    if (
      chooseNodeForm(formPitch[base], getFitZoom(measureGrid(names.length, base, names.length, reserved), screen)) ===
      base
    )
      return buildGridLayout(names, base, Math.max(1, names.length), reserved);
    if (base !== 'card' || names.length <= 3) continue;
    const columns = Math.ceil(names.length / 2);
    if (getFitZoom(measureGrid(names.length, base, columns, reserved), screen) >= 0.9)
      return buildGridLayout(names, base, columns, reserved);
  }
  for (const base of allowed) {
    for (const room of listLowerLayerHeights(base, below, around.belowTiles ?? 0)) {
      const reserved = { above, below: room, arcs: around.arcs };
      const best = findBestColumns(names.length, base, screen, reserved);
      const fits = chooseNodeForm(formPitch[base], Math.min(1, best.zoom)) === base;
      if (fits || (room === 0 && base === allowed.at(-1))) return buildGridLayout(names, base, best.columns, reserved);
    }
  }
  return buildGridLayout(names, 'cell', 1, { above, below: 0, arcs: around.arcs });
}

/**
 * Lists the heights to try for the layer below nodes of a form. Cards shrink to make room for that layer, whereas tiles
 * drop it.
 */
function listLowerLayerHeights(base: NodeForm, below: number, belowTiles: number): readonly number[] {
  if (base === 'card' || base === 'small') return [below];
  return base === 'tile' && belowTiles > 0 ? [belowTiles, 0] : [0];
}

/** The heights reserved above and below the nodes, and whether tunnel arcs need room too. */
interface ReservedSpace {
  readonly above: number;
  readonly below: number;
  readonly arcs: boolean;
}

function measureGrid(count: number, base: NodeForm, columns: number, { above, below, arcs }: ReservedSpace): BoxSize {
  const rows = Math.max(1, Math.ceil(count / columns));
  const pitch = formPitch[base];
  const box = formBox[base];
  const room = arcs ? getRowArcHeight(base, Math.min(columns, count)) : 0;
  const beneath = below === 0 ? margin.below : room + below + margin.belowLogical;
  return {
    width: (columns - 1) * pitch.width + box.width + 2 * (sideMargin + getTrunkWidth(rows)),
    height: (rows - 1) * pitch.height + box.height + above + beneath,
  };
}

const getFitZoom = (size: BoxSize, screen: BoxSize): number =>
  Math.min(1, screen.width / size.width, screen.height / size.height);

/** Finds the number of columns that allows the largest zoom. On a tie, the fewest rows win. */
function findBestColumns(
  count: number,
  base: NodeForm,
  screen: BoxSize,
  reserved: ReservedSpace,
): { columns: number; zoom: number } {
  let best = { columns: 1, zoom: 0, rows: Infinity };
  for (let columns = 1; columns <= Math.max(1, count); columns += 1) {
    const size = measureGrid(count, base, columns, reserved);
    const zoom = getFitZoom(size, screen);
    const rows = Math.ceil(count / columns);
    if (zoom > best.zoom + 1e-6 || (zoom > best.zoom - 1e-6 && rows < best.rows)) best = { columns, zoom, rows };
  }
  return best;
}

function buildGridLayout(
  names: readonly string[],
  base: NodeForm,
  columns: number,
  reserved: ReservedSpace,
): CanvasLayout {
  const pitch = formPitch[base];
  const size = measureGrid(names.length, base, columns, reserved);
  const places = new Map<string, WorldPoint>();
  names.forEach((name, index) => {
    places.set(name, { x: (index % columns) * pitch.width, y: Math.floor(index / columns) * pitch.height });
  });
  const rows = Array.from({ length: Math.ceil(names.length / columns) }, (_, row) => row * pitch.height);
  const box = formBox[base];
  return {
    base,
    box,
    pitch,
    room: pitch,
    arcs: reserved.arcs,
    beneath: base === 'card' || base === 'small' || reserved.below > 0,
    columns,
    rows,
    places,
    bounds: {
      x: -box.width / 2 - sideMargin - getTrunkWidth(rows.length),
      y: -box.height / 2 - reserved.above,
      ...size,
    },
  };
}

/** Moved nodes snap to this grid, in world units. */
export const gridStep = 16;

/** Returns a layout's positions, overridden by those that the user chose. Positions of removed nodes are ignored. */
export function applyCustomPositions(
  layout: CanvasLayout,
  chosen: Readonly<Record<string, WorldPoint>>,
): ReadonlyMap<string, WorldPoint> {
  return new Map([...layout.places].map(([name, at]) => [name, chosen[name] ?? at]));
}

/**
 * Returns the distance from the row to an arc that spans `span` columns, in world units. Longer arcs are lower, so that
 * they do not touch.
 */
export function getArcDepth(base: NodeForm, span: number): number {
  return (base === 'card' ? 36 : 26) + Math.min(4, Math.max(0, span - 2)) * 12;
}

/** Returns the height of the arcs below the last row, in world units. */
export function getLayoutArcHeight(layout: CanvasLayout): number {
  return layout.arcs ? getRowArcHeight(layout.base, Math.min(layout.columns, layout.places.size)) : 0;
}

/** Returns the height of the arcs below a row of `columns` nodes, in world units. */
export function getRowArcHeight(base: NodeForm, columns: number): number {
  return columns < 3 ? 0 : getArcDepth(base, columns - 1);
}
