import type { NetworkView, TunnelView } from '../../../shared/model/lab-network.ts';
import { sideMargin } from './form.ts';
import { getArcDepth, getBusOffset, type CanvasLayout, type WorldPoint } from './layout.ts';

/** Formats a coordinate for an SVG path, rounded to one decimal. */
const coord = (value: number): string => String(Math.round(value * 10) / 10);

/** The vertical line from a bus down to one node. It ends at the node's centre, behind the card. */
export interface BusDrop {
  readonly node: string;
  readonly junction: WorldPoint;
  readonly path: string;
}

/** The geometry of a network that is drawn as a horizontal line (a bus) above the nodes, in world units. */
export interface NetworkBus {
  /** The SVG path: a line above each row. Several rows are connected by a trunk at the left. */
  readonly path: string;
  /** Where the label of the top bus is drawn: above the left end of its first line. */
  readonly topBusLabelPosition: WorldPoint;
  /** Where the label of a lower bus is drawn, in the gap between the buses: to the right of the first node's drops. */
  readonly lowerBusLabelPosition: WorldPoint;
  /** Empty if nodes are drawn as tiles or cells. */
  readonly drops: readonly BusDrop[];
}

/** The distance between the lines from two networks to the same node, in world units. */
export const busLineGap = 20;

/**
 * Lists the networks that are drawn as buses (at most two), from the bottom up. The management network is at the
 * bottom. The underlay network of the tunnels is not drawn.
 */
export function listBusNetworks(networks: readonly NetworkView[]): readonly NetworkView[] {
  const rank = ({ role }: NetworkView): number => (role === 'mgmt' ? 0 : 1);
  return networks
    .filter(({ role }) => role !== 'underlay')
    .toSorted((one, other) => rank(one) - rank(other))
    .slice(0, 2);
}

/**
 * Builds the geometry of one network's bus: its horizontal lines, the trunk that joins them, and a drop to each node.
 * @param positions the centre of each node, where the user may have moved it
 * @param busIndex 0 for the lowest bus, 1 for the one above it
 */
export function buildNetworkBus(
  layout: CanvasLayout,
  positions: ReadonlyMap<string, WorldPoint>,
  busIndex = 0,
  busCount = 1,
): NetworkBus {
  const lineYs = listBusLineYs(layout, busIndex);
  const top = lineYs[0] ?? -getBusOffset(layout.baseForm, busIndex);
  const hasTrunk = lineYs.length > 1;
  // The trunks of lower buses are further inside, so that they do not overlap.
  const leftMargin = hasTrunk ? 4 + (busCount - 1 - busIndex) * 8 : sideMargin;
  const { left, right } = getBusEnds(layout, positions, leftMargin);
  const linesPath = lineYs.map((y) => `M${coord(left)} ${coord(y)}H${coord(right)}`).join('');
  const trunkPath = hasTrunk ? `M${coord(left)} ${coord(top)}V${coord(lineYs.at(-1) ?? top)}` : '';
  // A drop runs from the nearest line above its node.
  const buildDrop = ([node, centre]: readonly [string, WorldPoint]): BusDrop => {
    const y = lineYs.filter((lineY) => lineY < centre.y).at(-1) ?? top;
    const x = getDropX(layout, centre, busIndex);
    return { node, junction: { x, y }, path: `M${coord(x)} ${coord(y)}V${coord(centre.y)}` };
  };
  const firstNodeCentre = [...positions.values()][0] ?? { x: left, y: top };
  return {
    path: linesPath + trunkPath,
    topBusLabelPosition: { x: left, y: top },
    lowerBusLabelPosition: { x: getDropX(layout, firstNodeCentre, /* busIndex */ 1) + 10, y: top },
    drops: areNodesCards(layout) ? [...positions].map(buildDrop) : [],
  };
}

/** Whether nodes are drawn as cards, full-size or `small`, rather than as tiles or cells. */
const areNodesCards = ({ baseForm }: CanvasLayout): boolean => baseForm === 'card' || baseForm === 'small';

/**
 * Returns the height of each line of a bus. Cards get a line above each row, and smaller nodes only above the first.
 */
function listBusLineYs(layout: CanvasLayout, busIndex: number): readonly number[] {
  const rowYs = areNodesCards(layout) ? layout.rowCentresY : layout.rowCentresY.slice(0, 1);
  // `linkRouting` is set if replication arrows are drawn between the nodes. Buses are raised to make room for them.
  const roomForArrows = layout.linkRouting?.busLift ?? 0;
  return rowYs.map((y, row) => y - getBusOffset(layout.baseForm, busIndex, row) - roomForArrows);
}

/** Returns where a bus begins and ends: at the margins of the layout, or further out if a node was moved there. */
function getBusEnds(
  { bounds, nodeSize }: CanvasLayout,
  positions: ReadonlyMap<string, WorldPoint>,
  leftMargin: number,
): { left: number; right: number } {
  const xs = [...positions.values()].map((centre) => centre.x);
  const halfNodeWidth = nodeSize.width / 2;
  return {
    left: Math.min(bounds.x + leftMargin, ...xs.map((x) => x - halfNodeWidth)),
    right: Math.max(bounds.x + bounds.width - sideMargin, ...xs.map((x) => x + halfNodeWidth)),
  };
}

/** Returns the x of a node's drop from a bus. Replication arrows shift the drops aside by `busLineOffsetX`. */
function getDropX(layout: CanvasLayout, nodeCentre: WorldPoint, busIndex: number): number {
  return nodeCentre.x + (layout.linkRouting?.busLineOffsetX ?? 0) + busIndex * busLineGap;
}

/** The geometry of a tunnel between two nodes on the canvas. */
export interface TunnelWire {
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly state: TunnelView['state'];
  readonly path: string;
  /** The label's position: the middle of a straight line, or a point next to an arc. */
  readonly labelPosition: WorldPoint;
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
    const fromCentre = positions.get(tunnel.from);
    const toCentre = positions.get(tunnel.to);
    if (fromCentre === undefined || toCentre === undefined) return [];
    const [leftCentre, rightCentre] = fromCentre.x <= toCentre.x ? [fromCentre, toCentre] : [toCentre, fromCentre];
    return [
      {
        key: getTunnelKey(tunnel),
        from: tunnel.from,
        to: tunnel.to,
        state: tunnel.state,
        ...routeTunnel(layout, leftCentre, rightCentre),
      },
    ];
  });
  // `half` means that only one of the two nodes has set up the tunnel.
  const rank = { up: 0, unknown: 1, half: 2, down: 3 } as const;
  return wires.sort((one, other) => rank[one.state] - rank[other.state]);
}

/** Returns the SVG path and the label position of the tunnel between the centres of two nodes. */
function routeTunnel(
  layout: CanvasLayout,
  leftCentre: WorldPoint,
  rightCentre: WorldPoint,
): { path: string; labelPosition: WorldPoint } {
  // `pitch` is the distance between the centres of neighbours, so neighbours have a span of 1.
  const columnSpan = (rightCentre.x - leftCentre.x) / layout.pitch.width;
  const middle = { x: (leftCentre.x + rightCentre.x) / 2, y: (leftCentre.y + rightCentre.y) / 2 };
  const areNodesCompact = layout.baseForm === 'tile' || layout.baseForm === 'cell';
  const isAcrossRows = Math.abs(leftCentre.y - rightCentre.y) > 8;
  const areNeighbours = columnSpan < 1.5;
  if (areNodesCompact || isAcrossRows || areNeighbours) {
    return {
      path: `M${coord(leftCentre.x)} ${coord(leftCentre.y)}L${coord(rightCentre.x)} ${coord(rightCentre.y)}`,
      labelPosition: middle,
    };
  }
  const { nodeSize } = layout;
  const nodeBottom = leftCentre.y + nodeSize.height / 2;
  const arcY = nodeBottom + getArcDepth(layout.baseForm, Math.round(columnSpan));
  const curveWidth = Math.min(108, (rightCentre.x - leftCentre.x) / 4);
  const offsetFromCentre = nodeSize.width * 0.33;
  const startX = leftCentre.x + offsetFromCentre;
  const endX = rightCentre.x - offsetFromCentre;
  // The arc goes down from the left node, curves into a horizontal line, and curves up into the right node.
  const path =
    `M${coord(startX)} ${coord(leftCentre.y)}V${coord(nodeBottom)}C${coord(startX)} ${coord(arcY)} ${coord(startX + curveWidth * 0.45)} ${coord(arcY)} ${coord(startX + curveWidth)} ${coord(arcY)}` +
    `H${coord(endX - curveWidth)}C${coord(endX - curveWidth * 0.45)} ${coord(arcY)} ${coord(endX)} ${coord(arcY)} ${coord(endX)} ${coord(nodeBottom)}V${coord(rightCentre.y)}`;
  return { path, labelPosition: { x: startX + curveWidth + 24, y: arcY } };
}
