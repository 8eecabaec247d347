import type { BoxSize } from '../form.ts';
import { listTextAreas, type PlacedNodes } from '../layout.ts';
import { getSegmentRects, type OrthogonalPath } from '../paths.ts';
import { getCentredRect, isClearOf, type WorldPoint, type WorldRect } from '../rects.ts';

/** The range of the height below the nodes for the gateways' labels, the uplink and its host, in world units. */
export const uplinkHeights = { min: 62, max: 116 };
export const hostSize: BoxSize = { width: 176, height: 28 };

/** The line from a node down to the uplink. It is only drawn if the node is a gateway. */
export interface UplinkDrop {
  readonly node: string;
  readonly x: number;
  /** The line is interrupted where it passes under a text. */
  readonly parts: readonly OrthogonalPath[];
  /** The room for its label, between the neighbouring lines. */
  readonly label: WorldRect;
}

/** Where the parts of the uplink are. It does not depend on the gateways, so a failover moves nothing. */
export interface UplinkPicture {
  readonly left: number;
  readonly right: number;
  readonly y: number;
  readonly hostCentre: WorldPoint;
  readonly drops: readonly UplinkDrop[];
}

/** Places the uplink, its host and a line from each node. Null if the layout has no uplink. */
export function placeUplink(placed: PlacedNodes): UplinkPicture | null {
  const { uplinkArea: area } = placed.layout;
  if (area === null) return null;
  const stubHeight = 6 + Math.round((area.bottom - area.top - uplinkHeights.min) / 6);
  const y = area.bottom - hostSize.height - stubHeight;
  const routes = [...placed.positions].map(([node, centre]) => ({ node, ...routeDown(centre, y, placed) }));
  const drops = routes.map(({ node, x, parts }): UplinkDrop => {
    const distances = routes.filter((other) => other.node !== node).map((other) => Math.abs(other.x - x) - 4);
    const width = Math.max(20, Math.min(280, 2 * x, 2 * (placed.layout.bounds.right - x), ...distances));
    return { node, x, parts, label: { left: x - width / 2, right: x + width / 2, top: area.top, bottom: y } };
  });
  // Below a node's line, the host would seem to belong to that node.
  const [last = 0, previous = area.right] = [...placed.layout.positions.values()]
    .map(({ x }) => x)
    .sort((a, b) => b - a);
  const hostX = Math.min(Math.round((last + previous) / 2), area.right - hostSize.width / 2);
  const hostCentre = { x: hostX, y: area.bottom - hostSize.height / 2 };
  return { left: area.left, right: area.right, y, hostCentre, drops };
}

/** Adds the position of the uplink's host, if there is one, to those of the other nodes. */
export const addHostPosition = (
  positions: PlacedNodes['positions'],
  host: string | null,
  uplink: UplinkPicture | null,
): PlacedNodes['positions'] =>
  host === null || uplink === null ? positions : new Map([...positions, [host, uplink.hostCentre]]);

/** Leads straight down from a node or, if another node is in the way, through the gap beside it. */
function routeDown(centre: WorldPoint, endY: number, { layout, positions }: PlacedNodes) {
  const { left, right, bottom } = getCentredRect(centre, layout.nodeSize);
  const others = [...positions.values()].filter((one) => one !== centre);
  const obstacles = others.map((one) => getCentredRect(one, layout.nodeSize));
  const straight = { fromX: centre.x, x: centre.x, y: bottom };
  const sideY = bottom - Math.min(14, layout.nodeSize.height / 2);
  const exits = [straight, { fromX: right, x: right + 6, y: sideY }, { fromX: left, x: left - 6, y: sideY }];
  const toVertical = (x: number, ...ys: readonly number[]): OrthogonalPath => ys.map((y) => ({ x, y }));
  const { fromX, x, y } =
    exits.find((exit) =>
      getSegmentRects(toVertical(exit.x, exit.y, endY)).every((rect) => isClearOf(rect, obstacles)),
    ) ?? straight;
  const gaps = listTextAreas(layout)
    .filter((text) => text.left < x && x < text.right && text.top >= y && text.top < text.bottom)
    .toSorted((a, b) => a.top - b.top);
  const starts = [y, ...gaps.map((gap) => gap.bottom)];
  const verticals = starts.map((start, index) => toVertical(x, start, gaps[index]?.top ?? endY));
  return { x, parts: fromX === x ? verticals : [[fromX, x].map((one) => ({ x: one, y })), ...verticals] };
}
