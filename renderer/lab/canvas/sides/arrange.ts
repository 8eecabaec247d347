import { getCentredRect, isOverlapping } from '../faults/rects.ts';
import { formBox, listAllowedForms, getMinFormWidth, getFormGap, type NodeForm, type BoxSize } from '../form.ts';
import type { CanvasLayout, WorldPoint, PartitionZone } from '../layout.ts';
import type { PartitionPicture } from './shape.ts';

/**
 * Spacing in CSS pixels: the margin around all zones, the gap between two sides, the height of a side's title, and a
 * side's minimum width.
 */
const spacing = { edge: 16, cut: 56, title: 40, side: 190 };

/** The height of a side's footer, which says what a client can do there: with the reasons (`whole`), and without. */
export const sideFooterHeights = { whole: 116, short: 72 };

/** The distance between two rows, and (`inset`) the free width beside the nodes of a zone. */
const rowPitch: Readonly<Record<NodeForm, number>> = { card: 132, small: 96, tile: 36, cell: 24 };
const inset: Readonly<Record<NodeForm, number>> = { card: 28, small: 20, tile: 16, cell: 16 };

/**
 * Lays out the nodes to depict a network partition, as separate sides or as a ring. It fills the screen at a zoom of
 * 100 %, with as much detail as fits. Returns null if there is no room even for cells.
 */
export function layoutPartition(shape: PartitionPicture, screen: BoxSize): CanvasLayout | null {
  const count = shape.between.length + (shape.is === 'ring' ? shape.members : shape.groups.flat()).length;
  for (const base of listAllowedForms(count))
    for (const width of [formBox[base].width, Math.min(formBox[base].width, Math.max(getMinFormWidth(base), 14))]) {
      const box = { width, height: formBox[base].height };
      const placed = shape.is === 'ring' ? placeRing(shape, box, base, screen) : placeSides(shape, box, base, screen);
      if (placed === null) continue;
      const pitch = { width: width + Math.max(getFormGap(base), base === 'cell' ? 10 : 0), height: rowPitch[base] };
      const rows = [...new Set([...placed.places.values()].map(({ y }) => y))].sort((a, b) => a - b);
      const bounds = { x: 0, y: 0, ...screen };
      return { ...placed, base, box, pitch, room: pitch, arcs: false, beneath: false, columns: 1, rows, bounds };
    }
  return null;
}

interface Placement {
  readonly places: ReadonlyMap<string, WorldPoint>;
  readonly zones: readonly PartitionZone[];
}

/** Places each side in its own zone, with the nodes that reach both in between. Returns null if they do not fit. */
function placeSides(
  { groups, between }: Extract<PartitionPicture, { is: 'sides' }>,
  box: BoxSize,
  base: NodeForm,
  screen: BoxSize,
): Placement | null {
  const footer = screen.height >= 400 ? sideFooterHeights.whole : sideFooterHeights.short;
  const [top, bottom] = [12, screen.height - 4];
  const inner = bottom - top - spacing.title - footer;
  const maxRows = Math.floor(inner / rowPitch[base]);
  if (maxRows < 1) return null;
  const columnPitch = box.width + Math.max(getFormGap(base), 10);
  const parts: { side: number | null; nodes: readonly string[] }[] = groups.map((nodes, side) => ({ side, nodes }));
  if (between.length > 0) parts.splice(1, 0, { side: null, nodes: between });
  const sized = parts.map((part) => {
    const columns = Math.ceil(part.nodes.length / maxRows);
    const width = (columns - 1) * columnPitch + box.width + 2 * inset[base];
    return { ...part, columns, width: Math.max(width, part.side === null ? 96 : spacing.side) };
  });
  const gaps = (groups.length - (between.length > 0 ? 2 : 1)) * spacing.cut;
  const spareWidth = screen.width - 2 * spacing.edge - gaps - sized.reduce((sum, { width }) => sum + width, 0);
  if (spareWidth < 0) return null;

  const places = new Map<string, WorldPoint>();
  let right = spacing.edge;
  const zones = sized.map(({ side, nodes, columns, width }, at): PartitionZone => {
    const left = right + (side === null || (sized[at - 1]?.side ?? null) === null ? 0 : spacing.cut);
    right = left + width + (side === null ? 0 : Math.floor(spareWidth / groups.length));
    const rows = Math.ceil(nodes.length / columns);
    const rowStep = Math.min(rowPitch[base] * 1.3, inner / rows);
    nodes.forEach((name, index) => {
      const x = (left + right) / 2 + ((index % columns) - (columns - 1) / 2) * columnPitch;
      const y = top + spacing.title + inner / 2 + (Math.floor(index / columns) - (rows - 1) / 2) * rowStep;
      places.set(name, { x: Math.round(x), y: Math.round(y) });
    });
    return { side, nodes, left, right, top, bottom, footer };
  });
  return { places, zones };
}

/**
 * Places the members on an ellipse below the title, with the other nodes in its centre. Returns null if they do not
 * fit.
 */
function placeRing(
  { members, between }: Extract<PartitionPicture, { is: 'ring' }>,
  box: BoxSize,
  base: NodeForm,
  screen: BoxSize,
): Placement | null {
  const top = spacing.title + 16;
  const radiusY = (screen.height - top - box.height) / 2 - 24;
  const radiusX = Math.min((screen.width - box.width) / 2 - 2 * spacing.edge, radiusY + box.width * 1.1);
  const centre = { x: screen.width / 2, y: top + (screen.height - top) / 2 };
  const places = new Map<string, WorldPoint>();
  members.forEach((name, index) => {
    const angle = (2 * Math.PI * index) / members.length;
    places.set(name, {
      x: Math.round(centre.x + radiusX * Math.sin(angle)),
      y: Math.round(centre.y - radiusY * Math.cos(angle)),
    });
  });
  between.forEach((name, index) =>
    places.set(name, { x: centre.x, y: centre.y + (index - (between.length - 1) / 2) * rowPitch[base] }),
  );
  // Keep a gap between neighbours, so that the links between them are visible.
  const gap = base === 'cell' ? 0 : 16;
  const rects = [...places.values()].map((at) =>
    getCentredRect(at, { width: box.width + gap, height: box.height + gap }),
  );
  const isCrowded = rects.some((one, at) => rects.slice(0, at).some((other) => isOverlapping(one, other)));
  return radiusY <= 0 || isCrowded ? null : { places, zones: [] };
}
