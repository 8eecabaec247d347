import type { BoxSize } from '../form.ts';
import { getOutwardDirection, listFrameBorders, type PlacedNodes } from '../layout.ts';
import type { LabelledLine, OccupiedAreas } from '../occupied.ts';
import { getSegmentRects, type OrthogonalPath } from '../paths.ts';
import { getCentredRect, isClearOf, isInside, type WorldRect, type WorldPoint } from '../rects.ts';
import { bracketHeight } from '../replication/arrow-paths.ts';

/** The box of a client on the canvas (`label`), and the line from there to its server. */
export interface PlacedClient extends LabelledLine {
  readonly label: WorldRect;
  /** Whether the box only has room for one word. */
  readonly isCompact: boolean;
}

const sizes = { full: { width: 172, height: 44 }, compact: { width: 78, height: 22 } };
const minLineLength = 12;

/** The offsets from a client's preferred position at which it may stand, nearest first. */
const offsets = Array.from({ length: 41 * 61 }, (_, index) => ({
  x: ((index % 41) - 20) * 16,
  y: (Math.floor(index / 41) - 30) * 6,
})).sort((a, b) => Math.hypot(a.x, a.y) - Math.hypot(b.x, b.y));

/**
 * Places a client in free space, so that switching it on moves no node: inside a triangle, above a pair, or else near
 * its server and on that server's side of a partition. With zones, it stays in the frame of the node that it runs on.
 * Returns null if there is no room.
 * @param home the node that the client runs on
 */
export const placeClient = (
  server: string,
  placed: PlacedNodes,
  occupied: OccupiedAreas,
  home = server,
): PlacedClient | null =>
  findSpot({ server, home }, placed, occupied, sizes.full) ??
  findSpot({ server, home }, placed, occupied, sizes.compact);

function findSpot(
  { server, home }: { readonly server: string; readonly home: string },
  { layout, positions }: PlacedNodes,
  occupied: OccupiedAreas,
  clientSize: BoxSize,
): PlacedClient | null {
  const centre = positions.get(server);
  if (centre === undefined || layout.shape === 'ring') return null;
  const { channel, nodeSize, bounds } = layout;
  const homeFrame = layout.blocks.find(({ group, nodes }) => group !== null && nodes.includes(home));
  const isInOtherZone = homeFrame !== undefined && !homeFrame.nodes.includes(server);
  const anchor = isInOtherZone ? (positions.get(home) ?? centre) : centre;
  const preferred =
    layout.shape === 'direct'
      ? { x: bounds.right / 2, y: (channel.top + channel.bottom) / 2 }
      : {
          x: anchor.x + nodeSize.width / 4,
          y: anchor.y - getOutwardDirection(layout, anchor) * (nodeSize.height / 2 + 52),
        };
  const area = homeFrame ?? layout.sides.find(({ nodes }) => nodes.includes(server)) ?? bounds;
  const drawn = [...occupied.nodes, ...occupied.texts, ...occupied.lines];
  const brackets =
    layout.rowCentresY.length > 2 ? [{ ...bounds, top: channel.bottom - bracketHeight, bottom: channel.bottom }] : [];
  const obstacles = [...drawn, ...brackets, ...listFrameBorders(layout)];
  // On its way to another zone, the line may cross other lines.
  const listBarriers = (segment: WorldRect) => (isInOtherZone ? listCrossingBarriers(occupied, segment) : drawn);
  for (const offset of offsets) {
    const spot = { x: Math.round(preferred.x + offset.x), y: Math.round(preferred.y + offset.y) };
    const padded = getCentredRect(spot, { width: clientSize.width + 8, height: clientSize.height + 6 });
    if (!isInside(padded, area) || !isClearOf(padded, obstacles)) continue;
    const points = listClientPaths(spot, clientSize, getCentredRect(centre, nodeSize)).find((path) =>
      getSegmentRects(path).every((segment) => isClearOf(segment, listBarriers(segment))),
    );
    if (points !== undefined)
      return { points, label: getCentredRect(spot, clientSize), isCompact: clientSize === sizes.compact };
  }
  return null;
}

/** Returns a further line from a client's box to a node, or null if each would cross something. */
export function routeClientLine(
  box: WorldRect,
  server: string,
  { layout, positions }: PlacedNodes,
  occupied: OccupiedAreas,
): OrthogonalPath | null {
  const centre = positions.get(server);
  if (centre === undefined) return null;
  const spot = { x: (box.left + box.right) / 2, y: (box.top + box.bottom) / 2 };
  const size = { width: box.right - box.left, height: box.bottom - box.top };
  const paths = listClientPaths(spot, size, getCentredRect(centre, layout.nodeSize));
  return (
    paths.find((path) =>
      getSegmentRects(path).every((segment) => isClearOf(segment, listCrossingBarriers(occupied, segment))),
    ) ?? null
  );
}

/** Lists what a line must avoid if it may cross other lines, but not run along them. */
const listCrossingBarriers = ({ nodes, texts, lines }: OccupiedAreas, segment: WorldRect): readonly WorldRect[] => [
  ...nodes,
  ...texts,
  ...lines.filter((line) => isWide(line) === isWide(segment)),
];

const isWide = ({ left, right, top, bottom }: WorldRect): boolean => right - left > bottom - top;

/** Lists the straight and L-shaped lines from a client to a node. */
function listClientPaths(spot: WorldPoint, clientSize: BoxSize, node: WorldRect): readonly OrthogonalPath[] {
  const client = getCentredRect(spot, clientSize);
  if (spot.y > node.top && spot.y < node.bottom) {
    const [startX, endX] = spot.x < node.left ? [client.right, node.left] : [client.left, node.right];
    // Only the line with the node's name belongs to no database.
    const fits = Math.abs(endX - startX) >= minLineLength && spot.y > node.top + 6 && spot.y < node.top + 28;
    return fits ? [[startX, endX].map((x) => ({ x, y: spot.y }))] : [];
  }
  const [startY, endY] = spot.y <= node.top ? [client.bottom, node.top] : [client.top, node.bottom];
  const inset = (node.right - node.left) / 8;
  return [spot.x, node.left + inset, node.right - inset]
    .filter((x) => x >= node.left + inset && x <= node.right - inset && Math.abs(endY - spot.y) >= minLineLength)
    .sort((a, b) => Math.abs(a - spot.x) - Math.abs(b - spot.x))
    .flatMap((x): OrthogonalPath[] => {
      const overhang = Math.abs(x - spot.x) - clientSize.width / 2;
      const tip = { x, y: endY };
      if (overhang >= minLineLength)
        return [[{ x: x < spot.x ? client.left : client.right, y: spot.y }, { x, y: spot.y }, tip]];
      const avoidsRoundEnd = overhang <= -clientSize.height / 2;
      return avoidsRoundEnd && Math.abs(endY - startY) >= minLineLength ? [[{ x, y: startY }, tip]] : [];
    });
}
