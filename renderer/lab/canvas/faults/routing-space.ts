import { sizeByForm, type BoxSize } from '../form.ts';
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
  readonly replicationArrows: readonly ReplicationArrow<unknown>[];
}

/**
 * Returns the free space that the layout leaves for the lines of faulty links.
 * @param hasHostFrames whether the nodes are framed by host, with the host's name above them
 */
export function getRoutingSpace(
  { layout, positions, nodeWorldSize: nodeSize, contentScale: scale }: CanvasGeometry,
  hasHostFrames: boolean,
): RoutingSpace {
  // Above a row of nodes, a line must fit between the nodes and the bus. Host frames and a row of replication arrows
  // use that space too, and tiles leave none.
  const isSpaceAboveTaken = hasHostFrames || layout.baseForm === 'tile' || layout.linkRouting?.shape === 'row';
  const halfNodeHeight = Math.max(nodeSize.height, sizeByForm[layout.baseForm].height) / 2;
  return {
    nodeSize,
    scale,
    heightAboveRow: isSpaceAboveTaken ? 0 : getBusOffset(layout.baseForm) - halfNodeHeight,
    lastRowY: Math.max(...[...positions.values()].map(({ y }) => y)),
    tunnelArcHeight: layout.baseForm === 'tile' ? 0 : getLayoutArcHeight(layout),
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
 * Returns how far the lines of these faulty links, with their labels, reach below the arcs of the tunnels under the
 * last row of nodes, in world units.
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
