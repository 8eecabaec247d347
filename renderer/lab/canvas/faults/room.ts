import { formBox, type Size } from '../form.ts';
import { arcsBelow, busRise, type Layout, type Point } from '../layout.ts';
import { labelHeight, type Arrow } from '../replication/arrows.ts';
import { spanning, type Rect } from './rects.ts';
import { routesOf, type Wanted } from './routes.ts';
import type { Room } from './ways.ts';

/** The geometry of the canvas as currently drawn, from which the lines of faulty links are routed. */
export interface Drawn {
  readonly layout: Layout;
  readonly places: ReadonlyMap<string, Point>;
  /** Size of a node in world units. */
  readonly drawnBox: Size;
  /** World units per CSS pixel. */
  readonly inverse: number;
  readonly arrows: readonly Arrow<unknown>[];
}

/**
 * Returns the free space that the layout leaves for the lines of faulty links.
 * @param hasFrames whether host frames with their names take the space above the nodes
 */
export function roomOf({ layout, places, drawnBox: box, inverse: scale }: Drawn, hasFrames: boolean): Room {
  const isSpaceAboveTaken = hasFrames || layout.base === 'tile' || layout.links?.shape === 'row';
  return {
    box,
    scale,
    above: isSpaceAboveTaken ? 0 : busRise(layout.base) - Math.max(box.height, formBox[layout.base].height) / 2,
    lastRow: Math.max(...[...places.values()].map(({ y }) => y)),
    arcs: layout.base === 'tile' ? 0 : arcsBelow(layout),
  };
}

/** Lists the rectangles of the replication labels, which the lines of faulty links must avoid. */
export function textsOf({ arrows, inverse }: Drawn): readonly Rect[] {
  return arrows.map(({ label: { x, y, width } }) =>
    spanning(
      [
        { x, y },
        { x: x + width, y },
      ],
      { width: 0, height: (labelHeight / 2) * inverse },
    ),
  );
}

/**
 * Returns how far the lines of these faulty links and their labels reach below the nodes and their tunnels, in world
 * units.
 */
export function depthOf(links: readonly Wanted[], drawn: Drawn, hasFrames: boolean): number {
  const room = roomOf(drawn, hasFrames);
  const floor = room.lastRow + drawn.layout.box.height / 2 + arcsBelow(drawn.layout);
  const bottoms = routesOf(links, drawn.places, room, textsOf(drawn)).map(({ points }) => spanning(points).bottom);
  const lowest = Math.max(...bottoms);
  return lowest > room.lastRow + room.box.height / 2 ? Math.max(0, lowest + 10 * room.scale - floor) : 0;
}
