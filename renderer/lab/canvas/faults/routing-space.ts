import { formBox, type BoxSize } from '../form.ts';
import { getLayoutArcHeight, getBusOffset, type CanvasLayout, type WorldPoint } from '../layout.ts';
import { arrowLabelHeightPx, type ReplicationArrow } from '../replication/arrows.ts';
import { getBoundingRect, type WorldRect } from './rects.ts';
import { routeFaultLines, type LinkToRoute } from './routes.ts';
import type { RoutingSpace } from './candidate-paths.ts';

/** The geometry of the canvas as currently drawn, from which the lines of faulty links are routed. */
export interface CanvasGeometry {
  readonly layout: CanvasLayout;
  readonly places: ReadonlyMap<string, WorldPoint>;
  /** Size of a node in world units. */
  readonly drawnBox: BoxSize;
  /** World units per CSS pixel. */
  readonly inverse: number;
  readonly arrows: readonly ReplicationArrow<unknown>[];
}

/**
 * Returns the free space that the layout leaves for the lines of faulty links.
 * @param hasFrames whether host frames with their names take the space above the nodes
 */
export function getRoutingSpace(
  { layout, places: positions, drawnBox: nodeSize, inverse: scale }: CanvasGeometry,
  hasFrames: boolean,
): RoutingSpace {
  // Above a row, a line must fit between the nodes and the bus (the line of a network). Host frames and replication
  // arrows use that space too, and compact nodes (tiles) leave none.
  const isSpaceAboveTaken = hasFrames || layout.base === 'tile' || layout.links?.shape === 'row';
  return {
    box: nodeSize,
    scale,
    above: isSpaceAboveTaken
      ? 0
      : getBusOffset(layout.base) - Math.max(nodeSize.height, formBox[layout.base].height) / 2,
    lastRow: Math.max(...[...positions.values()].map(({ y }) => y)),
    arcs: layout.base === 'tile' ? 0 : getLayoutArcHeight(layout),
  };
}

/** Lists the rectangles of the replication labels, which the lines of faulty links must avoid. */
export function listReplicationLabelRects({ arrows, inverse: contentScale }: CanvasGeometry): readonly WorldRect[] {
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
  const tunnelsBottom = space.lastRow + geometry.layout.box.height / 2 + getLayoutArcHeight(geometry.layout);
  const bottoms = routeFaultLines(links, geometry.places, space, listReplicationLabelRects(geometry)).map(
    ({ points }) => getBoundingRect(points).bottom,
  );
  const lowest = Math.max(...bottoms);
  const runsBelowNodes = lowest > space.lastRow + space.box.height / 2;
  const labelOverhang = 10 * space.scale;
  return runsBelowNodes ? Math.max(0, lowest + labelOverhang - tunnelsBottom) : 0;
}
