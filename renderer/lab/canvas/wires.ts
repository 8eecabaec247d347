import type { NetworkView, TunnelView } from '../../../shared/model/lab-network.ts';
import { busPitch, getOutwardDirection, type PlacedNodes } from './layout.ts';
import type { OrthogonalPath } from './paths.ts';

/** A network as lines (a *bus*) along the outer edges of the rows, which leaves the channel to replication. */
export interface NetworkBus {
  readonly lines: readonly OrthogonalPath[];
  /** The line from the bus to each node. Empty with more than two rows. */
  readonly drops: readonly { readonly node: string; readonly points: OrthogonalPath }[];
}

/**
 * Lists the networks that can be drawn as buses (at most two), the management network first. The underlay network of
 * the tunnels is not drawn.
 */
export function listBusNetworks(networks: readonly NetworkView[]): readonly NetworkView[] {
  const rank = ({ role }: NetworkView): number => (role === 'mgmt' ? 0 : 1);
  return networks
    .filter(({ role }) => role !== 'underlay')
    .toSorted((one, other) => rank(one) - rank(other))
    .slice(0, 2);
}

/**
 * Builds the lines of one network. In a partition, each side has its own, which also reaches any bridge nodes.
 * @param busIndex 0 for the bus that is nearest to the nodes
 */
export function buildNetworkBus({ layout, positions }: PlacedNodes, busIndex: number): NetworkBus {
  const { nodeSize, rowCentresY, sides } = layout;
  if (layout.shape === 'ring' || positions.size === 0) return { lines: [], drops: [] };
  const distance = nodeSize.height / 2 + layout.portHeight + (busIndex + 1) * busPitch;
  const ends = [...positions].map(([node, centre]) => {
    const direction = getOutwardDirection(layout, centre);
    const x = centre.x + nodeSize.width / 2 - 8 - 6 * busIndex;
    const y = (rowCentresY.at(direction < 0 ? 0 : -1) ?? 0) + direction * distance;
    return { node, x, y, edgeY: centre.y + (direction * nodeSize.height) / 2, left: centre.x - nodeSize.width / 2 };
  });
  const bridgeNodes = sides.find(({ side }) => side === null)?.nodes ?? [];
  const segments =
    sides.length === 0 ? [[...positions.keys()]] : sides.filter(({ side }) => side !== null).map(({ nodes }) => nodes);
  const lines = segments.flatMap((nodes): OrthogonalPath[] => {
    const ownEnds = ends.filter(({ node }) => nodes.includes(node));
    const reached = [...ownEnds, ...ends.filter(({ node }) => bridgeNodes.includes(node))];
    const trunkX = Math.min(...ownEnds.map(({ left }) => left)) - 6 - 4 * busIndex;
    const ys = [...new Set(reached.map(({ y }) => y))];
    const rails = ys.map((y) => {
      const xs = [trunkX, ...reached.filter((end) => end.y === y).map(({ x }) => x)];
      return [Math.min(...xs), Math.max(...xs)].map((x) => ({ x, y }));
    });
    return [...rails, ys.map((y) => ({ x: trunkX, y }))];
  });
  const drops = ends.map(({ node, x, y, edgeY }) => ({
    node,
    points: [
      { x, y },
      { x, y: edgeY },
    ],
  }));
  return { lines, drops: rowCentresY.length > 2 ? [] : drops };
}

/** Returns the key that identifies a tunnel, whatever the order of its ends. */
export const getTunnelKey = ({ from, to }: { readonly from: string; readonly to: string }): string =>
  from < to ? `${from} — ${to}` : `${to} — ${from}`;

const maxDrawnTunnels = 8;

/** Selects the tunnels that get a line: all of a small mesh, or else a few of one node, the broken ones first. */
export function selectDrawnTunnels(tunnels: readonly TunnelView[], node: string | null): readonly TunnelView[] {
  if (tunnels.length <= maxDrawnTunnels) return tunnels;
  return tunnels
    .filter(({ from, to, state }) => (node === null ? state === 'down' : from === node || to === node))
    .sort((a, b) => Number(a.state === 'up') - Number(b.state === 'up'))
    .slice(0, maxDrawnTunnels);
}
