import { formBox, type BoxSize } from '../form.ts';
import { getLayoutArcHeight, getBusOffset, type CanvasLayout, type WorldPoint } from '../layout.ts';
import { arrowLabelHeightPx, type ReplicationArrow } from '../replication/arrows.ts';
import { getBoundingRect, type WorldRect } from './rects.ts';
import { routeFaultLines, type LinkToRoute } from './routes.ts';
import type { RoutingSpace } from './candidate-paths.ts';

/** The geometry of the canvas as currently drawn, from which the lines of faulty links are routed. */
export interface CanvasGeometry {
  readonly layout: CanvasLayout;
  readonly positions: ReadonlyMap<string, WorldPoint>;
  /** Size of a node in world units. */
  readonly nodeWorldSize: BoxSize;
  /** World units per CSS pixel. */
  readonly contentScale: number;
  readonly arrows: readonly ReplicationArrow<unknown>[];
}

/**
 * Returns the free space that the layout leaves for the lines of faulty links.
 * @param hasFrames whether host frames with their names take the space above the nodes
 */
export function getRoutingSpace(
  { layout, positions, nodeWorldSize: nodeSize, contentScale: scale }: CanvasGeometry,
  hasFrames: boolean,
): RoutingSpace {
  // Above a row, a line must fit between the nodes and the bus (the line of a network). Host frames and replication
  // arrows use that space too, and compact nodes (tiles) leave none.
  const isSpaceAboveTaken = hasFrames || layout.baseForm === 'tile' || layout.linkRouting?.shape === 'row';
  return {
    nodeSize,
    scale,
    heightAboveRow: isSpaceAboveTaken
      ? 0
      : getBusOffset(layout.baseForm) - Math.max(nodeSize.height, formBox[layout.baseForm].height) / 2,
    lastRowY: Math.max(...[...positions.values()].map(({ y }) => y)),
    arcHeight: layout.baseForm === 'tile' ? 0 : getLayoutArcHeight(layout),
  };
}

/** Lists the rectangles of the replication labels, which the lines of faulty links must avoid. */
export function listReplicationLabelRects({ arrows, contentScale }: CanvasGeometry): readonly WorldRect[] {
  return arrows.map(({ label: { x, y, width } }) =>
    getBoundingRect(
      [
        { x, y },
        { x: x + width, y },
      ],
      { width: 0, height: (arrowLabelHeightPx / 2) * contentScale },
    ),
  );
}

/**
 * Returns how far the lines of these faulty links and their labels reach below the nodes and their tunnels, in world
 * units.
 */
export function getFaultLineDepth(links: readonly LinkToRoute[], geometry: CanvasGeometry, hasFrames: boolean): number {
  const space = getRoutingSpace(geometry, hasFrames);
  const tunnelsBottom = space.lastRowY + geometry.layout.nodeSize.height / 2 + getLayoutArcHeight(geometry.layout);
  const bottoms = routeFaultLines(links, geometry.positions, space, listReplicationLabelRects(geometry)).map(
    ({ points }) => getBoundingRect(points).bottom,
  );
  const lowest = Math.max(...bottoms);
  const runsBelowNodes = lowest > space.lastRowY + space.nodeSize.height / 2;
  const labelOverhang = 10 * space.scale;
  return runsBelowNodes ? Math.max(0, lowest + labelOverhang - tunnelsBottom) : 0;
}
