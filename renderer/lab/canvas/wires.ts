import type { NetworkView, TunnelView } from '../../../shared/model/lab-network.ts';
import { sideMargin } from './form.ts';
import { getArcDepth, getBusOffset, type CanvasLayout, type WorldPoint } from './layout.ts';

/** Formats a coordinate for an SVG path, rounded to one decimal. */
const coord = (value: number): string => String(Math.round(value * 10) / 10);

/**
 * The vertical line from a bus to one node, with a ring at the junction. Like all lines, it ends at the node's centre,
 * where the card hides it.
 */
export interface BusDrop {
  readonly node: string;
  readonly ring: WorldPoint;
  readonly path: string;
}

/** The geometry of a network that is drawn as a horizontal line (a bus) above the nodes, in world units. */
export interface NetworkBus {
  /** The SVG path: a line above each row. Several rows are connected by a trunk at the left. */
  readonly path: string;
  /** Left end of the first line, for the label above it. */
  readonly start: WorldPoint;
  /** Position of a label between two networks, to the right of the first node's line. */
  readonly between: WorldPoint;
  /** The lines to the nodes. Empty if nodes are drawn smaller than cards. */
  readonly drops: readonly BusDrop[];
}

/** The distance between the lines from two networks to the same node, in world units. */
export const dropGap = 20;

/**
 * Lists the networks that are drawn as buses (at most two), from the lowest up, which is the management network. The
 * underlay network of the tunnels is not drawn.
 */
export function listBusNetworks(networks: readonly NetworkView[]): readonly NetworkView[] {
  const rank = ({ role }: NetworkView): number => (role === 'mgmt' ? 0 : 1);
  return networks
    .filter(({ role }) => role !== 'underlay')
    .toSorted((one, other) => rank(one) - rank(other))
    .slice(0, 2);
}

/**
 * Builds the geometry of one network's bus. Each node is connected to the nearest line above it, even if the user moved
 * it.
 * @param index 0 for the lowest network, 1 for the one above it
 * @param busCount the number of networks
 */
export function buildNetworkBus(
  layout: CanvasLayout,
  positions: ReadonlyMap<string, WorldPoint>,
  index = 0,
  busCount = 1,
): NetworkBus {
  const areNodesCards = layout.baseForm === 'card' || layout.baseForm === 'small';
  // Cards get a line above each row. Smaller nodes only get one above the first row.
  const lineYs = (areNodesCards ? layout.rows : layout.rows.slice(0, 1)).map(
    (y, row) => y - getBusOffset(layout.baseForm, index, row) - (layout.linkRouting?.busLift ?? 0),
  );
  const xs = [...positions.values()].map((at) => at.x);
  const halfNodeWidth = layout.nodeSize.width / 2;
  // With several rows, each bus has a vertical trunk at the left. The trunks of lower buses are further inside.
  const trunkInset = (busCount - 1 - index) * 8;
  const defaultLeft = layout.bounds.x + (lineYs.length > 1 ? 4 + trunkInset : sideMargin);
  const left = Math.min(defaultLeft, ...xs.map((x) => x - halfNodeWidth));
  const right = Math.max(layout.bounds.x + layout.bounds.width - sideMargin, ...xs.map((x) => x + halfNodeWidth));
  const top = lineYs[0] ?? -getBusOffset(layout.baseForm, index);
  const trunk = lineYs.length > 1 ? `M${coord(left)} ${coord(top)}V${coord(lineYs.at(-1) ?? top)}` : '';
  const path = lineYs.map((y) => `M${coord(left)} ${coord(y)}H${coord(right)}`).join('') + trunk;
  const drops = !areNodesCards
    ? []
    : [...positions].map(([node, at]) => {
        const y = lineYs.filter((lineY) => lineY < at.y).at(-1) ?? top;
        const x = at.x + (layout.linkRouting?.busLineOffsetX ?? 0) + index * dropGap;
        return { node, ring: { x, y }, path: `M${coord(x)} ${coord(y)}V${coord(at.y)}` };
      });
  const firstNodeCentre = [...positions.values()][0] ?? { x: left, y: top };
  return {
    path,
    start: { x: left, y: top },
    between: { x: firstNodeCentre.x + (layout.linkRouting?.busLineOffsetX ?? 0) + dropGap + 10, y: top },
    drops,
  };
}

/** The geometry of a tunnel between two nodes on the canvas. */
export interface TunnelWire {
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly state: TunnelView['state'];
  readonly path: string;
  /** The label's position: the middle of a straight line, or a point next to an arc. */
  readonly label: WorldPoint;
}

/** Returns the key that identifies a tunnel, whatever the order of its ends. */
export const getTunnelKey = ({ from, to }: { readonly from: string; readonly to: string }): string =>
  from < to ? `${from} — ${to}` : `${to} — ${from}`;

/**
 * The maximum number of tunnels that are all drawn. With more, or with several rows, a badge shows their number, and
 * only the tunnels of the selected or hovered node are drawn.
 */
export const maxDrawnTunnels = 6;

/**
 * Builds the lines of tunnels: straight between neighbours and from row to row, or an arc below the row if other nodes
 * are in between. Tunnels that are down come last, so that they are drawn on top.
 */
export function buildTunnelWires(
  layout: CanvasLayout,
  positions: ReadonlyMap<string, WorldPoint>,
  tunnels: readonly TunnelView[],
): readonly TunnelWire[] {
  const wires = tunnels.flatMap((tunnel): TunnelWire[] => {
    const a = positions.get(tunnel.from);
    const b = positions.get(tunnel.to);
    if (a === undefined || b === undefined) return [];
    const [from, to] = a.x <= b.x ? [a, b] : [b, a];
    return [
      {
        key: getTunnelKey(tunnel),
        from: tunnel.from,
        to: tunnel.to,
        state: tunnel.state,
        ...routeTunnel(layout, from, to),
      },
    ];
  });
  const rank = { up: 0, unknown: 1, half: 2, down: 3 } as const;
  return wires.sort((one, other) => rank[one.state] - rank[other.state]);
}

/** Returns the SVG path and the label position of one tunnel. `from` is the centre of the left node. */
function routeTunnel(layout: CanvasLayout, from: WorldPoint, to: WorldPoint): { path: string; label: WorldPoint } {
  const columnSpan = (to.x - from.x) / layout.pitch.width;
  const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
  const isDense = layout.baseForm === 'tile' || layout.baseForm === 'cell';
  const isAcrossRows = Math.abs(from.y - to.y) > 8;
  const areNeighbours = columnSpan < 1.5;
  if (isDense || isAcrossRows || areNeighbours) {
    return { path: `M${coord(from.x)} ${coord(from.y)}L${coord(to.x)} ${coord(to.y)}`, label: middle };
  }
  const { nodeSize } = layout;
  const nodeBottom = from.y + nodeSize.height / 2;
  const arcY = nodeBottom + getArcDepth(layout.baseForm, Math.round(columnSpan));
  const curveWidth = Math.min(108, (to.x - from.x) / 4);
  const offsetFromCentre = nodeSize.width * 0.33;
  const startX = from.x + offsetFromCentre;
  const endX = to.x - offsetFromCentre;
  // The arc goes down from the left node, curves into a horizontal line, and curves up into the right node.
  const path =
    `M${coord(startX)} ${coord(from.y)}V${coord(nodeBottom)}C${coord(startX)} ${coord(arcY)} ${coord(startX + curveWidth * 0.45)} ${coord(arcY)} ${coord(startX + curveWidth)} ${coord(arcY)}` +
    `H${coord(endX - curveWidth)}C${coord(endX - curveWidth * 0.45)} ${coord(arcY)} ${coord(endX)} ${coord(arcY)} ${coord(endX)} ${coord(nodeBottom)}V${coord(to.y)}`;
  return { path, label: { x: startX + curveWidth + 24, y: arcY } };
}
