import { getCentredRect, isOverlapping } from '../faults/rects.ts';
import { sizeByForm, listAllowedForms, getMinFormWidth, getFormGap, type NodeForm, type BoxSize } from '../form.ts';
import type { CanvasLayout, WorldPoint, PartitionZone } from '../layout.ts';
import type { PartitionPicture } from './partition-picture.ts';

/** Spacing in CSS pixels. */
const spacing = { outerMargin: 16, gapBetweenSides: 56, titleHeight: 40, minSideWidth: 190 };

/** The height of a side's footer, which says what a client can do there and, if there is room, why. */
export const sideFooterHeights = { withReasons: 116, withoutReasons: 72 };

/** The distance between two rows, for each form in which nodes are drawn. */
const rowPitch: Readonly<Record<NodeForm, number>> = { card: 132, small: 96, tile: 36, cell: 24 };
/** The free width between the nodes and the left or right edge of their area. */
const inset: Readonly<Record<NodeForm, number>> = { card: 28, small: 20, tile: 16, cell: 16 };

const getNarrowestWidth = (form: NodeForm) => Math.min(sizeByForm[form].width, Math.max(getMinFormWidth(form), 14));

/**
 * Lays out the nodes to depict a network partition: as separate sides, or as a ring if each member only reaches its
 * neighbours. *Bridge nodes* reach all sides, e.g. a load balancer, and are drawn in the middle.
 *
 * The layout fills the screen at a zoom of 100 %. Each node form is tried, from most to least detail, first at its full
 * width and then at its narrowest. Returns null if even the smallest form (`cell`, only an icon) does not fit.
 */
export function layoutPartition(picture: PartitionPicture, screen: BoxSize): CanvasLayout | null {
  const nodeCount =
    picture.bridgeNodes.length + (picture.kind === 'ring' ? picture.members : picture.groups.flat()).length;
  for (const form of listAllowedForms(nodeCount))
    for (const width of [sizeByForm[form].width, getNarrowestWidth(form)]) {
      const box = { width, height: sizeByForm[form].height };
      const placement =
        picture.kind === 'ring' ? placeRing(picture, box, form, screen) : placeSides(picture, box, form, screen);
      if (placement !== null) return toCanvasLayout(placement, box, form, screen);
    }
  return null;
}

/** The centres of the nodes, and the zones: the framed areas of the sides and of the bridge nodes. A ring has none. */
interface Placement {
  readonly positions: ReadonlyMap<string, WorldPoint>;
  readonly zones: readonly PartitionZone[];
}

/** Completes a placement to a layout. A partition is drawn without tunnels or a lower layer. */
function toCanvasLayout(placement: Placement, box: BoxSize, form: NodeForm, screen: BoxSize): CanvasLayout {
  const pitch = { width: box.width + Math.max(getFormGap(form), form === 'cell' ? 10 : 0), height: rowPitch[form] };
  const distinctYs = new Set([...placement.positions.values()].map(({ y }) => y));
  return {
    ...placement,
    baseForm: form,
    nodeSize: box,
    pitch,
    spacePerNode: pitch,
    hasTunnelArcs: false,
    hasLowerLayer: false,
    columns: 1,
    rowCentresY: [...distinctYs].sort((a, b) => a - b),
    bounds: { x: 0, y: 0, ...screen },
  };
}

type SidesPicture = Extract<PartitionPicture, { kind: 'sides' }>;

/** A zone that has no position yet. */
interface SizedZone {
  /** The index of its side, or null for the zone of the bridge nodes. */
  readonly side: number | null;
  readonly nodes: readonly string[];
  readonly columns: number;
  /** The width that it needs at least. */
  readonly width: number;
}

const isSide = (zone: SizedZone | undefined): boolean => zone !== undefined && zone.side !== null;

/**
 * Places the zones from left to right, and centres the nodes in each. From top to bottom, a zone has a title, a grid of
 * nodes and a footer. The sides share the spare width equally. Returns null if the zones do not fit.
 */
function placeSides(picture: SidesPicture, box: BoxSize, form: NodeForm, screen: BoxSize): Placement | null {
  const footerHeight = screen.height >= 400 ? sideFooterHeights.withReasons : sideFooterHeights.withoutReasons;
  const [top, bottom] = [12, screen.height - 4];
  const gridHeight = bottom - top - spacing.titleHeight - footerHeight;
  const maxRows = Math.floor(gridHeight / rowPitch[form]);
  if (maxRows < 1) return null;
  const sizedZones = sizeZones(picture, maxRows, box, form);
  const spareWidth = getSpareWidth(picture, sizedZones, screen);
  if (spareWidth < 0) return null;

  const extraWidthPerSide = Math.floor(spareWidth / picture.groups.length);
  const positions = new Map<string, WorldPoint>();
  const zones: PartitionZone[] = [];
  for (const [index, zone] of sizedZones.entries()) {
    const gap = isSide(zone) && isSide(sizedZones[index - 1]) ? spacing.gapBetweenSides : 0;
    const left = (zones.at(-1)?.right ?? spacing.outerMargin) + gap;
    const right = left + zone.width + (isSide(zone) ? extraWidthPerSide : 0);
    zones.push({ side: zone.side, nodes: zone.nodes, left, right, top, bottom, footerHeight });
    const centre = { x: (left + right) / 2, y: top + spacing.titleHeight + gridHeight / 2 };
    for (const [name, position] of placeGrid(zone, centre, gridHeight, box, form)) positions.set(name, position);
  }
  return { positions, zones };
}

const getColumnPitch = (box: BoxSize, form: NodeForm): number => box.width + Math.max(getFormGap(form), 10);

/** Lists the zones from left to right: one for each side, and one for any bridge nodes between the first two sides. */
function sizeZones(
  { groups, bridgeNodes }: SidesPicture,
  maxRows: number,
  box: BoxSize,
  form: NodeForm,
): readonly SizedZone[] {
  const sizeZone = (side: number | null, nodes: readonly string[], minWidth: number): SizedZone => {
    const columns = Math.ceil(nodes.length / maxRows);
    const width = (columns - 1) * getColumnPitch(box, form) + box.width + 2 * inset[form];
    return { side, nodes, columns, width: Math.max(width, minWidth) };
  };
  const sides = groups.map((nodes, side) => sizeZone(side, nodes, spacing.minSideWidth));
  if (bridgeNodes.length === 0) return sides;
  return sides.toSpliced(1, 0, sizeZone(/* side */ null, bridgeNodes, /* minWidth */ 96));
}

/** Returns the width that the zones, the gaps between them and the margins leave free. Negative if they do not fit. */
function getSpareWidth({ groups, bridgeNodes }: SidesPicture, zones: readonly SizedZone[], screen: BoxSize): number {
  // Neighbouring sides have a gap between them, except where the zone of the bridge nodes takes its place.
  const gapCount = groups.length - 1 - (bridgeNodes.length > 0 ? 1 : 0);
  const zonesWidth = zones.reduce((sum, { width }) => sum + width, 0);
  return screen.width - 2 * spacing.outerMargin - gapCount * spacing.gapBetweenSides - zonesWidth;
}

/** Places a zone's nodes row by row around a centre. The rows spread by up to 30 % if the height allows it. */
function placeGrid(
  { nodes, columns }: SizedZone,
  centre: WorldPoint,
  gridHeight: number,
  box: BoxSize,
  form: NodeForm,
): readonly (readonly [name: string, position: WorldPoint])[] {
  const rows = Math.ceil(nodes.length / columns);
  const rowDistance = Math.min(rowPitch[form] * 1.3, gridHeight / rows);
  return nodes.map((name, index) => {
    const columnsFromCentre = (index % columns) - (columns - 1) / 2;
    const rowsFromCentre = Math.floor(index / columns) - (rows - 1) / 2;
    const x = centre.x + columnsFromCentre * getColumnPitch(box, form);
    const y = centre.y + rowsFromCentre * rowDistance;
    return [name, { x: Math.round(x), y: Math.round(y) }] as const;
  });
}

/**
 * Places the members on an ellipse below the title, with the bridge nodes in its centre. Returns null if they do not
 * fit.
 */
function placeRing(
  { members, bridgeNodes }: Extract<PartitionPicture, { kind: 'ring' }>,
  box: BoxSize,
  form: NodeForm,
  screen: BoxSize,
): Placement | null {
  const top = spacing.titleHeight + 16;
  const radiusY = (screen.height - top - box.height) / 2 - 24;
  const radiusX = Math.min((screen.width - box.width) / 2 - 2 * spacing.outerMargin, radiusY + box.width * 1.1);
  const centre = { x: screen.width / 2, y: top + (screen.height - top) / 2 };
  const positions = new Map<string, WorldPoint>();
  members.forEach((name, index) => {
    const angle = (2 * Math.PI * index) / members.length;
    positions.set(name, {
      x: Math.round(centre.x + radiusX * Math.sin(angle)),
      y: Math.round(centre.y - radiusY * Math.cos(angle)),
    });
  });
  bridgeNodes.forEach((name, index) =>
    positions.set(name, { x: centre.x, y: centre.y + (index - (bridgeNodes.length - 1) / 2) * rowPitch[form] }),
  );
  // Keep a gap between neighbours, so that the links between them are visible.
  const gap = form === 'cell' ? 0 : 16;
  const rects = [...positions.values()].map((position) =>
    getCentredRect(position, { width: box.width + gap, height: box.height + gap }),
  );
  const isCrowded = rects.some((rect, index) => rects.slice(0, index).some((other) => isOverlapping(rect, other)));
  return radiusY <= 0 || isCrowded ? null : { positions, zones: [] };
}
