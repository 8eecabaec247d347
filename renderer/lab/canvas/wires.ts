import type { NetworkView, TunnelView } from '../../../shared/model/lab-network.ts';
import { sideMargin } from './form.ts';
import { arcDepth, busRise, type Layout, type Point } from './layout.ts';

/** Lines go from centre to centre. The cards are drawn on top and hide their ends. */
const n = (value: number): string => String(Math.round(value * 10) / 10);

export interface Drop {
  readonly node: string;
  readonly ring: Point;
  readonly path: string;
}

export interface Bus {
  /** A line above each row. Several rows are connected by a trunk at the left. */
  readonly path: string;
  /** Left end of the first line, for the label above it. */
  readonly start: Point;
  /** Position of a label between two networks, to the right of the first node's line. */
  readonly between: Point;
  /** One per node. None for tiles and cells. */
  readonly drops: readonly Drop[];
}

/** Distance between the lines of two networks to the same node. */
export const dropGap = 20;

/**
 * The networks that are drawn as lines, beginning with the lowest, the management network. The network of the tunnels
 * is not one of them.
 */
export function busNetworks(networks: readonly NetworkView[]): readonly NetworkView[] {
  const rank = ({ role }: NetworkView): number => (role === 'mgmt' ? 0 : 1);
  return networks
    .filter(({ role }) => role !== 'underlay')
    .toSorted((one, other) => rank(one) - rank(other))
    .slice(0, 2);
}

/**
 * A network as a bus. Each node is connected to the nearest line above it, even if the user moved it.
 * @param index 0 for the lowest network, 1 for the one above it
 * @param of number of networks
 */
export function busOf(layout: Layout, places: ReadonlyMap<string, Point>, index = 0, of = 1): Bus {
  const detailed = layout.base === 'card' || layout.base === 'small';
  const heights = (detailed ? layout.rows : layout.rows.slice(0, 1)).map(
    (y, row) => y - busRise(layout.base, index, row) - (layout.links?.lift ?? 0),
  );
  const xs = [...places.values()].map((at) => at.x);
  const half = layout.box.width / 2;
  const inner = (of - 1 - index) * 8;
  const edge = layout.bounds.x + (heights.length > 1 ? 4 + inner : sideMargin);
  const left = Math.min(edge, ...xs.map((x) => x - half));
  const right = Math.max(layout.bounds.x + layout.bounds.width - sideMargin, ...xs.map((x) => x + half));
  const top = heights[0] ?? -busRise(layout.base, index);
  const trunk = heights.length > 1 ? `M${n(left)} ${n(top)}V${n(heights.at(-1) ?? top)}` : '';
  const path = heights.map((y) => `M${n(left)} ${n(y)}H${n(right)}`).join('') + trunk;
  const drops = !detailed
    ? []
    : [...places].map(([node, at]) => {
        const y = heights.filter((height) => height < at.y).at(-1) ?? top;
        const x = at.x + (layout.links?.dropAt ?? 0) + index * dropGap;
        return { node, ring: { x, y }, path: `M${n(x)} ${n(y)}V${n(at.y)}` };
      });
  const first = [...places.values()][0] ?? { x: left, y: top };
  return {
    path,
    start: { x: left, y: top },
    between: { x: first.x + (layout.links?.dropAt ?? 0) + dropGap + 10, y: top },
    drops,
  };
}

export interface TunnelWire {
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly state: TunnelView['state'];
  readonly path: string;
  /** The middle of a straight line, or a point next to an arc. */
  readonly label: Point;
}

/** Identifies a tunnel. The order of its ends does not matter. */
export const tunnelKey = ({ from, to }: { readonly from: string; readonly to: string }): string =>
  from < to ? `${from} — ${to}` : `${to} — ${from}`;

/**
 * With more tunnels, or with several rows, a badge shows their number, and only the tunnels of the selected or hovered
 * node are drawn.
 */
export const maxTunnels = 6;

/**
 * The lines of tunnels: straight between neighbours and from row to row, and an arc below the row if other nodes are in
 * between. Tunnels that are down come last, so that they are drawn on top.
 */
export function tunnelWires(
  layout: Layout,
  places: ReadonlyMap<string, Point>,
  tunnels: readonly TunnelView[],
): readonly TunnelWire[] {
  const wires = tunnels.flatMap((tunnel): TunnelWire[] => {
    const a = places.get(tunnel.from);
    const b = places.get(tunnel.to);
    if (a === undefined || b === undefined) return [];
    const [from, to] = a.x <= b.x ? [a, b] : [b, a];
    return [
      { key: tunnelKey(tunnel), from: tunnel.from, to: tunnel.to, state: tunnel.state, ...route(layout, from, to) },
    ];
  });
  const rank = { up: 0, unknown: 1, half: 2, down: 3 } as const;
  return wires.sort((x, y) => rank[x.state] - rank[y.state]);
}

function route(layout: Layout, from: Point, to: Point): { path: string; label: Point } {
  const span = (to.x - from.x) / layout.pitch.width;
  const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
  const isDense = layout.base === 'tile' || layout.base === 'cell';
  if (isDense || Math.abs(from.y - to.y) > 8 || span < 1.5) {
    return { path: `M${n(from.x)} ${n(from.y)}L${n(to.x)} ${n(to.y)}`, label: middle };
  }
  const { box } = layout;
  const floor = from.y + box.height / 2;
  const depth = floor + arcDepth(layout.base, Math.round(span));
  const lean = Math.min(108, (to.x - from.x) / 4);
  const start = from.x + box.width * 0.33;
  const end = to.x - box.width * 0.33;
  const path =
    `M${n(start)} ${n(from.y)}V${n(floor)}C${n(start)} ${n(depth)} ${n(start + lean * 0.45)} ${n(depth)} ${n(start + lean)} ${n(depth)}` +
    `H${n(end - lean)}C${n(end - lean * 0.45)} ${n(depth)} ${n(end)} ${n(depth)} ${n(end)} ${n(floor)}V${n(to.y)}`;
  return { path, label: { x: start + lean + 24, y: depth } };
}
