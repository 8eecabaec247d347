import { sizeByForm, type BoxSize } from '../form.ts';
import { getLayoutArcHeight, getBusOffset, type CanvasLayout, type WorldPoint } from '../layout.ts';
import { arrowLabelHeightPx, type ReplicationArrow } from '../replication/arrows.ts';
import { getBoundingRect, type WorldRect } from './rects.ts';
import { routeFaultLines, type LinkToRoute } from './routes.ts';
import type { RoutingSpace } from './candidate-paths.ts';

/**
 * The geometry of the canvas as currently drawn, from which the lines of faulty links are routed. From top to bottom,
 * the canvas has the buses, the rows of nodes, and the arcs of the tunnels. *World units* are its own coordinates,
 * which equal CSS pixels at a zoom of 100 %.
 */
export interface CanvasGeometry {
  readonly layout: CanvasLayout;
  readonly positions: ReadonlyMap<string, WorldPoint>;
  /**
   * The size of a node as currently drawn, in world units. It changes with the zoom, whereas the layout is spaced for
   * nodes of one form (`layout.baseForm`, e.g. cards) and of the fixed size `layout.nodeSize`.
   */
  readonly nodeWorldSize: BoxSize;
  /** World units per CSS pixel. */
  readonly contentScale: number;
  readonly replicationArrows: readonly ReplicationArrow<unknown>[];
}

/**
 * Returns the free space that the layout leaves for the lines of faulty links.
 * @param hasHostFrames whether the nodes are framed by host, with the host's name above them
 */
export function getRoutingSpace(
  { layout, positions, nodeWorldSize, contentScale }: CanvasGeometry,
  hasHostFrames: boolean,
): RoutingSpace {
  const isSpacedForTiles = layout.baseForm === 'tile';
  const hasReplicationArrowsAbove = layout.linkRouting?.shape === 'row';
  // Above a row, a line must fit between the nodes and the bus. Host frames and replication arrows use that space too,
  // and tiles leave none.
  const isSpaceAboveTaken = hasHostFrames || isSpacedForTiles || hasReplicationArrowsAbove;
  // Keep clear of a node both as it is drawn now, and in the form that the layout is spaced for.
  const halfNodeHeight = Math.max(nodeWorldSize.height, sizeByForm[layout.baseForm].height) / 2;
  return {
    nodeSize: nodeWorldSize,
    scale: contentScale,
    heightAboveRow: isSpaceAboveTaken ? 0 : getBusOffset(layout.baseForm) - halfNodeHeight,
    lastRowY: Math.max(...[...positions.values()].map(({ y }) => y)),
    tunnelArcHeight: isSpacedForTiles ? 0 : getLayoutArcHeight(layout),
  };
}

/** Lists the rectangles of the replication labels, which the lines of faulty links must avoid. */
export function listReplicationLabelRects({ replicationArrows, contentScale }: CanvasGeometry): readonly WorldRect[] {
  return replicationArrows.map(({ label: { x, y, width } }) =>
    getBoundingRect(
      [
        { x, y },
        { x: x + width, y },
      ],
      /* margin */ { width: 0, height: (arrowLabelHeightPx / 2) * contentScale },
    ),
  );
}

/**
 * Returns how much extra room the lines of these faulty links need at the bottom of the canvas, in world units: how far
 * the lowest line, with its label, reaches below the arcs of the tunnels. Zero if no line runs below the last row.
 */
export function getFaultLineDepth(
  links: readonly LinkToRoute[],
  geometry: CanvasGeometry,
  hasHostFrames: boolean,
): number {
  const space = getRoutingSpace(geometry, hasHostFrames);
  const tunnelsBottom = space.lastRowY + geometry.layout.nodeSize.height / 2 + getLayoutArcHeight(geometry.layout);
  const lineBottoms = routeFaultLines(links, geometry.positions, space, listReplicationLabelRects(geometry)).map(
    ({ points }) => getBoundingRect(points).bottom,
  );
  const lowestLineY = Math.max(...lineBottoms);
  const runsBelowNodes = lowestLineY > space.lastRowY + space.nodeSize.height / 2;
  const labelOverhang = 10 * space.scale;
  return runsBelowNodes ? Math.max(0, lowestLineY + labelOverhang - tunnelsBottom) : 0;
}
