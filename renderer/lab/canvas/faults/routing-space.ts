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
  { layout, places, drawnBox: box, inverse: scale }: CanvasGeometry,
  hasFrames: boolean,
): RoutingSpace {
  const isSpaceAboveTaken = hasFrames || layout.base === 'tile' || layout.links?.shape === 'row';
  return {
    box,
    scale,
    above: isSpaceAboveTaken ? 0 : getBusOffset(layout.base) - Math.max(box.height, formBox[layout.base].height) / 2,
    lastRow: Math.max(...[...places.values()].map(({ y }) => y)),
    arcs: layout.base === 'tile' ? 0 : getLayoutArcHeight(layout),
  };
}

/** Lists the rectangles of the replication labels, which the lines of faulty links must avoid. */
export function listReplicationLabelRects({ arrows, inverse }: CanvasGeometry): readonly WorldRect[] {
  return arrows.map(({ label: { x, y, width } }) =>
    getBoundingRect(
      [
        { x, y },
        { x: x + width, y },
      ],
      { width: 0, height: (arrowLabelHeightPx / 2) * inverse },
    ),
  );
}

/**
 * Returns how far the lines of these faulty links and their labels reach below the nodes and their tunnels, in world
 * units.
 */
export function getFaultLineDepth(links: readonly LinkToRoute[], drawn: CanvasGeometry, hasFrames: boolean): number {
  const room = getRoutingSpace(drawn, hasFrames);
  const floor = room.lastRow + drawn.layout.box.height / 2 + getLayoutArcHeight(drawn.layout);
  const bottoms = routeFaultLines(links, drawn.places, room, listReplicationLabelRects(drawn)).map(
    ({ points }) => getBoundingRect(points).bottom,
  );
  const lowest = Math.max(...bottoms);
  return lowest > room.lastRow + room.box.height / 2 ? Math.max(0, lowest + 10 * room.scale - floor) : 0;
}
