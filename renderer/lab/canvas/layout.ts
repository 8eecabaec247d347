import type { BoxSize, NodeForm } from './form.ts';
import { getCentredRect, type WorldPoint, type WorldRect } from './rects.ts';

/** An area with nodes. If it is framed, it has texts above and below them, and otherwise both heights are 0. */
export interface NodeArea extends WorldRect {
  readonly nodes: readonly string[];
  readonly headerHeight: number;
  readonly footerHeight: number;
}

/** The nodes that share a zone (or host) and a side of a partition. A lab with neither has a single block. */
export interface NodeBlock extends NodeArea {
  /** The name of the zone or host. Null for nodes without one, which get no frame. */
  readonly group: string | null;
}

/** The area of a side of a partition, or of the nodes between the sides. */
export interface SideArea extends NodeArea {
  /** The index of the side, or null for the nodes that reach all sides. */
  readonly side: number | null;
}

/** The arrangement of the nodes in the Cluster view, in world units. It never depends on their roles or states. */
export interface CanvasLayout {
  /**
   * - `direct`: a single node, a pair or a triangle, in which arrows run from card to card.
   * - `rows`: arrows run through the `channel`.
   * - `ring`: the picture of a ring partition, which has no arrows.
   */
  readonly shape: 'direct' | 'rows' | 'ring';
  /** The form of the nodes at a zoom of 100 %. */
  readonly baseForm: NodeForm;
  readonly nodeSize: BoxSize;
  /** The part of a node's height that is for its instances, one of `addedHeights`. 0 if there is no row for them. */
  readonly addedHeight: number;
  /** The uplink's host has no position here. */
  readonly positions: ReadonlyMap<string, WorldPoint>;
  /** The y coordinate of each row's centre, from top to bottom. */
  readonly rowCentresY: readonly number[];
  /** The free band for arrows and labels. It lies between the rows if there are two, and otherwise above them. */
  readonly channel: { readonly top: number; readonly bottom: number };
  readonly blocks: readonly NodeBlock[];
  /** Empty unless the nodes are grouped by their side of a partition. */
  readonly sides: readonly SideArea[];
  /** The height for workload ports at the edge of a row that faces away from the channel. 0 if none are drawn. */
  readonly portHeight: number;
  /** The area below the nodes for the product's objects or a note. Null if there is none. */
  readonly lowerLayer: WorldRect | null;
  /** The area below the nodes for the uplink and its host. Null if the lab has none. */
  readonly uplinkArea: WorldRect | null;
  /** The area that contains everything. It starts at the origin. */
  readonly bounds: WorldRect;
}

/** A layout, and where its nodes are after the user has moved some. */
export interface PlacedNodes {
  readonly layout: CanvasLayout;
  readonly positions: ReadonlyMap<string, WorldPoint>;
}

/** The distance between the lines of two networks, in world units. */
export const busPitch = 10;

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

/** Returns the vertical direction that leads from a node away from the channel: -1 for up, 1 for down. */
export const getOutwardDirection = ({ channel }: CanvasLayout, { y }: WorldPoint): number => (y < channel.top ? -1 : 1);

/** Lists the rectangles of all nodes. */
export const listNodeRects = ({ layout, positions }: PlacedNodes): readonly WorldRect[] =>
  [...positions.values()].map((centre) => getCentredRect(centre, layout.nodeSize));

const listFrames = ({ blocks, sides }: CanvasLayout): readonly NodeArea[] =>
  [...blocks, ...sides].filter(({ headerHeight }) => headerHeight > 0);

/** Lists the areas that a layout reserves for texts: the headers and footers of frames, and the lower layer. */
export const listTextAreas = (layout: CanvasLayout): readonly WorldRect[] => [
  ...listFrames(layout).flatMap(({ left, right, top, bottom, headerHeight, footerHeight }) => [
    { left, right, top, bottom: top + headerHeight },
    { left, right, top: bottom - footerHeight, bottom },
  ]),
  ...(layout.lowerLayer === null ? [] : [layout.lowerLayer]),
];

/** Lists the cuts of a partition. One runs between two adjacent sides, or behind the nodes that reach both. */
export const listCuts = ({ sides }: CanvasLayout): readonly { readonly area: SideArea; readonly x: number }[] =>
  sides.flatMap((area, index) => {
    const previous = sides[index - 1];
    if (area.side === null) return [{ area, x: (area.left + area.right) / 2 }];
    return previous === undefined || previous.side === null ? [] : [{ area, x: (previous.right + area.left) / 2 }];
  });

/** Lists the left and right borders of all frames, which a line may cross but a label may not. */
export const listFrameBorders = (layout: CanvasLayout): readonly WorldRect[] =>
  listFrames(layout).flatMap(({ left, right, top, bottom }) =>
    [left, right].map((x) => ({ left: x - 1, right: x + 1, top, bottom })),
  );
