import { formAt, formBox, formPitch, formsForCount, sideMargin, type Form, type Size } from './form.ts';

/** A point on the canvas in world units. For a node, it is the centre. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** What needs room around the nodes. */
export interface Around {
  /** Number of networks above the nodes. */
  readonly buses: number;
  /** Whether there are tunnels below the nodes. */
  readonly arcs: boolean;
  /** Height of the layer below tiles. It is only shown if there is room. */
  readonly belowTiles?: number;
}
const oneBus: Around = { buses: 1, arcs: true };

/** How replication links pass the nodes. Distances are in world units. */
export interface Linked {
  /** `tree`: each source is left of its copies. `row`: the links are above the nodes. */
  readonly shape: 'tree' | 'row';
  /** What stays free between a row and its labels. */
  readonly clear: number;
  /** How much higher the networks are than without links. */
  readonly lift: number;
  /** Where links and the line to the first network leave a node, from its centre. */
  readonly outAt: number;
  readonly dropAt: number;
}

/** The area of a side of a partition, or of the nodes between the sides. */
export interface Zone {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
  /** Index of its side. Null for the nodes between them. */
  readonly side: number | null;
  readonly nodes: readonly string[];
  /** The height at its lower edge that says what a client can do. */
  readonly footer: number;
}

export interface Layout {
  /** Only in the picture of a partition. A ring has none. */
  readonly zones?: readonly Zone[];
  /** The form that the spacing is for. */
  readonly base: Form;
  /** Size of a node at a zoom of 100 %. */
  readonly box: Size;
  readonly pitch: Size;
  /** The part of the pitch that a node may fill. */
  readonly room: Size;
  /** Missing if no replication is drawn. */
  readonly links?: Linked;
  /** Whether there are tunnels below the nodes. */
  readonly arcs: boolean;
  /** Whether there is room for the layer below them. */
  readonly beneath: boolean;
  readonly columns: number;
  /** The y coordinate of each row's centre, from top to bottom. */
  readonly rows: readonly number[];
  readonly places: ReadonlyMap<string, Point>;
  /** The area that contains everything. */
  readonly bounds: { readonly x: number; readonly y: number; readonly width: number; readonly height: number };
}

/**
 * Margins in world units: above the nodes for the bus and its label, for each further bus, below the nodes, and below
 * the logical layer.
 */
export const margin = { above: 68, bus: 28, below: 24, belowLogical: 8 };

/** Room at both sides for the trunk that connects the buses of several rows, in world units. */
const trunkRoom = (rows: number): number => (rows > 1 ? 12 : 0);

/** Distance from the centre of a row to a bus above it. Buses are closer to each other between rows. */
export function busRise(base: Form, bus = 0, row = 0): number {
  return formBox[base].height / 2 + (base === 'card' ? 34 : 22) + bus * (row === 0 ? margin.bus : 10);
}

/**
 * Arranges the nodes in rows, in the given order, with as much detail as the screen allows: it takes the first form,
 * and the best number of columns, for which everything fits without changing to a smaller form. Up to three nodes stay
 * in one row, where tunnels can connect neighbours. More take a second row if they can then remain cards, which name
 * their roles.
 * @param below height of the logical layer in world units, without the arcs
 */
export function layoutNodes(names: readonly string[], screen: Size, below = 0, around: Around = oneBus): Layout {
  const above = margin.above + Math.max(0, around.buses - 1) * margin.bus;
  const allowed = formsForCount(names.length);
  for (const base of allowed.filter((form) => form === 'card' || form === 'small')) {
    const rooms = { above, below, arcs: around.arcs };
    if (formAt(formPitch[base], zoomOf(extent(names.length, base, names.length, rooms), screen)) === base)
      return place(names, base, Math.max(1, names.length), rooms);
    if (base !== 'card' || names.length <= 3) continue;
    const columns = Math.ceil(names.length / 2);
    if (zoomOf(extent(names.length, base, columns, rooms), screen) >= 0.9) return place(names, base, columns, rooms);
  }
  for (const base of allowed) {
    for (const room of roomsBeneath(base, below, around.belowTiles ?? 0)) {
      const rooms = { above, below: room, arcs: around.arcs };
      const best = bestColumns(names.length, base, screen, rooms);
      const fits = formAt(formPitch[base], Math.min(1, best.zoom)) === base;
      if (fits || (room === 0 && base === allowed.at(-1))) return place(names, base, best.columns, rooms);
    }
  }
  return place(names, 'cell', 1, { above, below: 0, arcs: around.arcs });
}

/** Heights to try below nodes of a form. Cards become smaller to make room for the layer below; tiles do not. */
function roomsBeneath(base: Form, below: number, belowTiles: number): readonly number[] {
  if (base === 'card' || base === 'small') return [below];
  return base === 'tile' && belowTiles > 0 ? [belowTiles, 0] : [0];
}

interface Rooms {
  readonly above: number;
  readonly below: number;
  readonly arcs: boolean;
}

function extent(count: number, base: Form, columns: number, { above, below, arcs }: Rooms): Size {
  const rows = Math.max(1, Math.ceil(count / columns));
  const pitch = formPitch[base];
  const box = formBox[base];
  const room = arcs ? arcRoom(base, Math.min(columns, count)) : 0;
  const beneath = below === 0 ? margin.below : room + below + margin.belowLogical;
  return {
    width: (columns - 1) * pitch.width + box.width + 2 * (sideMargin + trunkRoom(rows)),
    height: (rows - 1) * pitch.height + box.height + above + beneath,
  };
}

const zoomOf = (size: Size, screen: Size): number =>
  Math.min(1, screen.width / size.width, screen.height / size.height);

/** The number of columns with the largest zoom. If several are equal, the one with the fewest rows. */
function bestColumns(count: number, base: Form, screen: Size, rooms: Rooms): { columns: number; zoom: number } {
  let best = { columns: 1, zoom: 0, rows: Infinity };
  for (let columns = 1; columns <= Math.max(1, count); columns += 1) {
    const size = extent(count, base, columns, rooms);
    const zoom = zoomOf(size, screen);
    const rows = Math.ceil(count / columns);
    if (zoom > best.zoom + 1e-6 || (zoom > best.zoom - 1e-6 && rows < best.rows)) best = { columns, zoom, rows };
  }
  return best;
}

function place(names: readonly string[], base: Form, columns: number, rooms: Rooms): Layout {
  const pitch = formPitch[base];
  const size = extent(names.length, base, columns, rooms);
  const places = new Map<string, Point>();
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
    arcs: rooms.arcs,
    beneath: base === 'card' || base === 'small' || rooms.below > 0,
    columns,
    rows,
    places,
    bounds: { x: -box.width / 2 - sideMargin - trunkRoom(rows.length), y: -box.height / 2 - rooms.above, ...size },
  };
}

/** Moved nodes snap to this grid, in world units. */
export const gridStep = 16;

/** The positions of a layout, with those that the user chose instead. Positions of removed nodes are ignored. */
export function withChosen(layout: Layout, chosen: Readonly<Record<string, Point>>): ReadonlyMap<string, Point> {
  return new Map([...layout.places].map(([name, at]) => [name, chosen[name] ?? at]));
}

/**
 * Distance from the row to an arc over `span` columns, in world units. Longer arcs are lower, so that they do not
 * touch.
 */
export function arcDepth(base: Form, span: number): number {
  return (base === 'card' ? 36 : 26) + Math.min(4, Math.max(0, span - 2)) * 12;
}

/** Height of the arcs below the last row, in world units. */
export function arcsBelow(layout: Layout): number {
  return layout.arcs ? arcRoom(layout.base, Math.min(layout.columns, layout.places.size)) : 0;
}

/** The same for a row of this many nodes. */
export function arcRoom(base: Form, columns: number): number {
  return columns < 3 ? 0 : arcDepth(base, columns - 1);
}
