import {
  chooseNodeForm,
  sizeByForm,
  pitchByForm,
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

/** The elements around the nodes for which a layout must leave space. */
export interface LayoutSurroundings {
  /** The number of networks, each drawn as a horizontal line (a bus) above the nodes. */
  readonly busCount: number;
  /** Whether tunnels are drawn as arcs below the nodes. */
  readonly hasTunnelArcs: boolean;
  /**
   * The height of the lower layer (OVN's logical network, or the product's objects) when the nodes are tiles. That
   * layer is only shown if it fits.
   */
  readonly lowerLayerHeightForTiles?: number;
}
const defaultSurroundings: LayoutSurroundings = { busCount: 1, hasTunnelArcs: true };

/** Whether a form is a card, full-size or small. */
const isCardForm = (form: NodeForm): boolean => form === 'card' || form === 'small';

/**
 * Whether nodes still have this form at a zoom. Text does not shrink with the zoom, so zooming out switches to a less
 * detailed form.
 */
const keepsFormAtZoom = (form: NodeForm, zoom: number): boolean => chooseNodeForm(pitchByForm[form], zoom) === form;

/** How the replication arrows are routed past the nodes. Distances are in world units. */
export interface LinkRouting {
  /** `tree`: each server is left of those that replicate from it. `row`: the arrows run above the nodes. */
  readonly shape: 'tree' | 'row';
  /** The gap between a row and the labels of its arrows. */
  readonly labelClearance: number;
  /** How far the buses are raised to make room for the arrows. */
  readonly busLift: number;
  /** The horizontal offset from a node's centre at which its arrows start. */
  readonly linkOffsetX: number;
  /** The horizontal offset from a node's centre at which its line to the first bus starts. */
  readonly busLineOffsetX: number;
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
  /** The height of the footer, which says what a client can do in this zone. */
  readonly footerHeight: number;
}

/**
 * The default arrangement of the nodes in the Cluster view, in world units. From top to bottom, it has the buses, the
 * nodes, the arcs of tunnels and the lower layer. A node is drawn in one of four forms: a card, a small card, a tile or
 * a cell.
 */
export interface CanvasLayout {
  /** The zones of a partition. Absent unless the nodes are grouped by their side of a partition. */
  readonly zones?: readonly PartitionZone[];
  /** The node form that the spacing was chosen for. */
  readonly baseForm: NodeForm;
  /** Size of a node at a zoom of 100 %. */
  readonly nodeSize: BoxSize;
  /** The distance between the centres of neighbours. */
  readonly pitch: BoxSize;
  /** The part of the pitch that a node may fill. */
  readonly spacePerNode: BoxSize;
  /** Absent if no replication arrows are drawn. */
  readonly linkRouting?: LinkRouting;
  /** Whether there are tunnels below the nodes. */
  readonly hasTunnelArcs: boolean;
  /** Whether there is space for the lower layer. */
  readonly hasLowerLayer: boolean;
  readonly columns: number;
  /** The y coordinate of each row's centre, from top to bottom. */
  readonly rowCentresY: readonly number[];
  readonly positions: ReadonlyMap<string, WorldPoint>;
  /** The area that contains everything. */
  readonly bounds: { readonly x: number; readonly y: number; readonly width: number; readonly height: number };
}

/** Margins in world units. */
export const margin = { aboveNodes: 68, perExtraBus: 28, belowNodes: 24, belowLowerLayer: 8 };

/**
 * Returns the space at both sides for the trunk, the vertical line that connects the buses of several rows, in world
 * units.
 */
const getTrunkWidth = (rowCount: number): number => (rowCount > 1 ? 12 : 0);

/**
 * Returns the distance from the centre of a row to a bus above it. Between rows, buses are closer to each other. `bus`
 * and `row` are indexes from 0.
 */
export function getBusOffset(form: NodeForm, bus = 0, row = 0): number {
  const gapToFirstBus = form === 'card' ? 34 : 22;
  const busSpacing = row === 0 ? margin.perExtraBus : 10;
  return sizeByForm[form].height / 2 + gapToFirstBus + bus * busSpacing;
}

/**
 * Arranges the nodes in rows, in the given order, with as much detail as the screen allows. It tries, in this order:
 * 1. Cards in one row. One row is preferred, because tunnels can then connect neighbours.
 * 2. Cards in two rows.
 * 3. Small cards in one row.
 * 4. The most detailed form that fits in any number of rows.
 * @param lowerLayerHeight in world units, without the arcs
 */
export function layoutNodes(
  nodeNames: readonly string[],
  screen: BoxSize,
  lowerLayerHeight = 0,
  surroundings: LayoutSurroundings = defaultSurroundings,
): CanvasLayout {
  const { busCount, hasTunnelArcs, lowerLayerHeightForTiles = 0 } = surroundings;
  const topMargin = margin.aboveNodes + Math.max(0, busCount - 1) * margin.perExtraBus;
  const reserved: ReservedSpace = { topMargin, lowerLayerHeight, hasTunnelArcs };
  return (
    layoutCardsInFewRows(nodeNames, screen, reserved) ??
    layoutInAnyRows(nodeNames, screen, reserved, lowerLayerHeightForTiles)
  );
}

/** Tries cards in one row, cards in two rows, and small cards in one row. Returns null if none of these fits. */
function layoutCardsInFewRows(
  nodeNames: readonly string[],
  screen: BoxSize,
  reserved: ReservedSpace,
): CanvasLayout | null {
  const nodeCount = nodeNames.length;
  // The more detailed a form is, the fewer nodes may have it.
  const isAllowed = (form: NodeForm) => listAllowedForms(nodeCount).includes(form);
  const getZoom = (form: NodeForm, columns: number) =>
    getFitZoom(measureGrid(nodeCount, form, columns, reserved), screen);
  const fitsInOneRow = (form: NodeForm) => isAllowed(form) && keepsFormAtZoom(form, getZoom(form, nodeCount));
  if (fitsInOneRow('card')) return buildGridLayout(nodeNames, 'card', Math.max(1, nodeCount), reserved);
  // Two rows are only worth it for more than three nodes, and only if the cards keep nearly their full size.
  const twoRowColumns = Math.ceil(nodeCount / 2);
  const fitsInTwoRows = isAllowed('card') && nodeCount > 3 && getZoom('card', twoRowColumns) >= 0.9;
  if (fitsInTwoRows) return buildGridLayout(nodeNames, 'card', twoRowColumns, reserved);
  return fitsInOneRow('small') ? buildGridLayout(nodeNames, 'small', Math.max(1, nodeCount), reserved) : null;
}

/** Uses the most detailed form that fits in any number of rows. Cells are the last resort, whether they fit or not. */
function layoutInAnyRows(
  nodeNames: readonly string[],
  screen: BoxSize,
  reservedForCards: ReservedSpace,
  lowerLayerHeightForTiles: number,
): CanvasLayout {
  const nodeCount = nodeNames.length;
  for (const form of listAllowedForms(nodeCount).filter((allowedForm) => allowedForm !== 'cell'))
    for (const lowerLayerHeight of listLowerLayerHeights(
      form,
      reservedForCards.lowerLayerHeight,
      lowerLayerHeightForTiles,
    )) {
      const reserved = { ...reservedForCards, lowerLayerHeight };
      const { columns, zoom } = findBestColumns(nodeCount, form, screen, reserved);
      if (keepsFormAtZoom(form, zoom)) return buildGridLayout(nodeNames, form, columns, reserved);
    }
  const withoutLowerLayer = { ...reservedForCards, lowerLayerHeight: 0 };
  const { columns } = findBestColumns(nodeCount, 'cell', screen, withoutLowerLayer);
  return buildGridLayout(nodeNames, 'cell', columns, withoutLowerLayer);
}

/** Lists the heights to try for the lower layer. Cards always keep that layer, and tiles keep it if it fits. */
function listLowerLayerHeights(form: NodeForm, heightForCards: number, heightForTiles: number): readonly number[] {
  const noLayer = 0;
  if (isCardForm(form)) return [heightForCards];
  return form === 'tile' && heightForTiles > 0 ? [heightForTiles, noLayer] : [noLayer];
}

/** The space that a grid leaves above and below its nodes. */
interface ReservedSpace {
  readonly topMargin: number;
  /** 0 if there is no lower layer. */
  readonly lowerLayerHeight: number;
  readonly hasTunnelArcs: boolean;
}

/** Returns the size of a grid of nodes in world units, including the space around it. */
function measureGrid(
  nodeCount: number,
  form: NodeForm,
  columns: number,
  { topMargin, lowerLayerHeight, hasTunnelArcs }: ReservedSpace,
): BoxSize {
  const rows = Math.max(1, Math.ceil(nodeCount / columns));
  const pitch = pitchByForm[form];
  const box = sizeByForm[form];
  const arcHeight = hasTunnelArcs ? getRowArcHeight(form, Math.min(columns, nodeCount)) : 0;
  const heightBelowNodes =
    lowerLayerHeight === 0 ? margin.belowNodes : arcHeight + lowerLayerHeight + margin.belowLowerLayer;
  return {
    width: (columns - 1) * pitch.width + box.width + 2 * (sideMargin + getTrunkWidth(rows)),
    height: (rows - 1) * pitch.height + box.height + topMargin + heightBelowNodes,
  };
}

const getFitZoom = (size: BoxSize, screen: BoxSize): number =>
  Math.min(1, screen.width / size.width, screen.height / size.height);

/** Finds the number of columns that allows the largest zoom. On a tie, the fewest rows win. */
function findBestColumns(
  nodeCount: number,
  form: NodeForm,
  screen: BoxSize,
  reserved: ReservedSpace,
): { columns: number; zoom: number } {
  let best = { columns: 1, zoom: 0, rows: Infinity };
  for (let columns = 1; columns <= Math.max(1, nodeCount); columns += 1) {
    const size = measureGrid(nodeCount, form, columns, reserved);
    const zoom = getFitZoom(size, screen);
    const rows = Math.ceil(nodeCount / columns);
    const roundingTolerance = 1e-6;
    const isLarger = zoom > best.zoom + roundingTolerance;
    const winsTie = zoom > best.zoom - roundingTolerance && rows < best.rows;
    if (isLarger || winsTie) best = { columns, zoom, rows };
  }
  return best;
}

/** Places the nodes row by row. The centre of the first node is the origin. */
function buildGridLayout(
  nodeNames: readonly string[],
  form: NodeForm,
  columns: number,
  reserved: ReservedSpace,
): CanvasLayout {
  const pitch = pitchByForm[form];
  const size = measureGrid(nodeNames.length, form, columns, reserved);
  const positions = new Map<string, WorldPoint>();
  nodeNames.forEach((name, index) => {
    positions.set(name, { x: (index % columns) * pitch.width, y: Math.floor(index / columns) * pitch.height });
  });
  const rows = Array.from({ length: Math.ceil(nodeNames.length / columns) }, (_, row) => row * pitch.height);
  const box = sizeByForm[form];
  return {
    baseForm: form,
    nodeSize: box,
    pitch,
    spacePerNode: pitch,
    hasTunnelArcs: reserved.hasTunnelArcs,
    hasLowerLayer: isCardForm(form) || reserved.lowerLayerHeight > 0,
    columns,
    rowCentresY: rows,
    positions,
    bounds: {
      x: -box.width / 2 - sideMargin - getTrunkWidth(rows.length),
      y: -box.height / 2 - reserved.topMargin,
      ...size,
    },
  };
}

/** Moved nodes snap to this grid, in world units. */
export const gridStep = 16;

/** Returns a layout's positions, overridden by those that the user chose. Positions of removed nodes are ignored. */
export function applyCustomPositions(
  layout: CanvasLayout,
  customPositions: Readonly<Record<string, WorldPoint>>,
): ReadonlyMap<string, WorldPoint> {
  return new Map(
    [...layout.positions].map(([name, defaultPosition]) => [name, customPositions[name] ?? defaultPosition]),
  );
}

/**
 * Returns how far below its row a tunnel's arc runs, in world units. Longer arcs run lower, so that they do not touch.
 * @param span the distance between the arc's two nodes, in columns
 */
export function getArcDepth(form: NodeForm, span: number): number {
  const baseDepth = form === 'card' ? 36 : 26;
  // Each column beyond the second lowers the arc by one level, up to four levels.
  const level = Math.min(4, Math.max(0, span - 2));
  return baseDepth + level * 12;
}

/** Returns the height of the arcs below the last row, in world units. */
export function getLayoutArcHeight(layout: CanvasLayout): number {
  return layout.hasTunnelArcs ? getRowArcHeight(layout.baseForm, Math.min(layout.columns, layout.positions.size)) : 0;
}

/**
 * Returns the height of the arcs below a row of `columns` nodes, in world units. Tunnels between neighbours need no
 * arc, so a row of two has none.
 */
export function getRowArcHeight(form: NodeForm, columns: number): number {
  return columns < 3 ? 0 : getArcDepth(form, columns - 1);
}
