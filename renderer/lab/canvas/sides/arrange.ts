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
 * Lays out the nodes to depict a network partition, as separate sides or as a ring. The layout fills the screen at a
 * zoom of 100 %. Each node form is tried, from most to least detail, first at its full width and then at its minimum
 * width. Returns null if even the smallest form (`cell`, only an icon) does not fit.
 */
export function layoutPartition(picture: PartitionPicture, screen: BoxSize): CanvasLayout | null {
  const nodeCount =
    picture.bridgeNodes.length + (picture.kind === 'ring' ? picture.members : picture.groups.flat()).length;
  for (const form of listAllowedForms(nodeCount))
    for (const width of [sizeByForm[form].width, getNarrowestWidth(form)]) {
      const box = { width, height: sizeByForm[form].height };
      const placement =
        picture.kind === 'ring' ? placeRing(picture, box, form, screen) : placeSides(picture, box, form, screen);
      if (placement === null) continue;
      const pitch = { width: width + Math.max(getFormGap(form), form === 'cell' ? 10 : 0), height: rowPitch[form] };
      const rowYs = [...new Set([...placement.positions.values()].map(({ y }) => y))].sort((a, b) => a - b);
      const bounds = { x: 0, y: 0, ...screen };
      return {
        ...placement,
        baseForm: form,
        nodeSize: box,
        pitch,
        spacePerNode: pitch,
        hasTunnelArcs: false,
        hasLowerLayer: false,
        columns: 1,
        rowCentresY: rowYs,
        bounds,
      };
    }
  return null;
}

/**
 * The centres of the nodes, and the zones: the framed areas of the sides and of the bridge nodes, which reach both
 * sides. A ring has no zones.
 */
interface Placement {
  readonly positions: ReadonlyMap<string, WorldPoint>;
  readonly zones: readonly PartitionZone[];
}

/** Places each side in its own zone, with the bridge nodes between the first two. Returns null if they do not fit. */
function placeSides(
  { groups, bridgeNodes }: Extract<PartitionPicture, { kind: 'sides' }>,
  box: BoxSize,
  form: NodeForm,
  screen: BoxSize,
): Placement | null {
  // First give each zone the width that its columns of nodes need. Then place the zones from left to right, and
  // centre the nodes in each.
  const footer = screen.height >= 400 ? sideFooterHeights.withReasons : sideFooterHeights.withoutReasons;
  const [top, bottom] = [12, screen.height - 4];
  const innerHeight = bottom - top - spacing.titleHeight - footer;
  const maxRows = Math.floor(innerHeight / rowPitch[form]);
  if (maxRows < 1) return null;
  const columnPitch = box.width + Math.max(getFormGap(form), 10);
  const zoneContents: { side: number | null; nodes: readonly string[] }[] = groups.map((nodes, side) => ({
    side,
    nodes,
  }));
  if (bridgeNodes.length > 0) zoneContents.splice(1, 0, { side: null, nodes: bridgeNodes });
  const sizedZones = zoneContents.map((zone) => {
    const columns = Math.ceil(zone.nodes.length / maxRows);
    const width = (columns - 1) * columnPitch + box.width + 2 * inset[form];
    return { ...zone, columns, width: Math.max(width, zone.side === null ? 96 : spacing.minSideWidth) };
  });
  // The zone of the bridge nodes replaces the gap between the first two sides.
  const totalGapWidth = (groups.length - (bridgeNodes.length > 0 ? 2 : 1)) * spacing.gapBetweenSides;
  const spareWidth =
    screen.width - 2 * spacing.outerMargin - totalGapWidth - sizedZones.reduce((sum, { width }) => sum + width, 0);
  if (spareWidth < 0) return null;

  const positions = new Map<string, WorldPoint>();
  let previousRight = spacing.outerMargin;
  const zones = sizedZones.map(({ side, nodes, columns, width }, zoneIndex): PartitionZone => {
    const previousSide = sizedZones[zoneIndex - 1]?.side ?? null;
    const needsGap = side !== null && previousSide !== null;
    const left = previousRight + (needsGap ? spacing.gapBetweenSides : 0);
    // The sides share the spare width equally.
    const right = left + width + (side === null ? 0 : Math.floor(spareWidth / groups.length));
    previousRight = right;
    const rows = Math.ceil(nodes.length / columns);
    const rowStep = Math.min(rowPitch[form] * 1.3, innerHeight / rows);
    nodes.forEach((name, index) => {
      const columnsFromCentre = (index % columns) - (columns - 1) / 2;
      const rowsFromCentre = Math.floor(index / columns) - (rows - 1) / 2;
      const x = (left + right) / 2 + columnsFromCentre * columnPitch;
      const y = top + spacing.titleHeight + innerHeight / 2 + rowsFromCentre * rowStep;
      positions.set(name, { x: Math.round(x), y: Math.round(y) });
    });
    return { side, nodes, left, right, top, bottom, footerHeight: footer };
  });
  return { positions, zones };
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
