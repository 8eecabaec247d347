import type { NetworkView } from '../model/lab-network.ts';
import type { LabLink, LinkState } from '../model/link.ts';

/**
 * Selects packets by network and port. Without a `network`, the faults of all networks count. Without a `port`, only
 * faults that affect all ports count.
 */
export interface TrafficSelector {
  /** The role of the network, e.g. `underlay`. */
  readonly network?: string | undefined;
  readonly port?: number | undefined;
}

/** The combined effect of all faults on one direction of a link. */
export interface LinkQuality {
  readonly delayMs: number;
  readonly jitterMs: number;
  /** The share of packets that are dropped, in percent. */
  readonly loss: number;
  /** Null if the rate is not limited. */
  readonly rateKbit: number | null;
}

/** Lists the link faults in all networks of a lab. */
export const listLabLinks = (view: { readonly networks: readonly Pick<NetworkView, 'role' | 'links'>[] }): LabLink[] =>
  view.networks.flatMap(({ role, links: faults = [] }) => faults.map((fault) => ({ ...fault, network: role })));

/**
 * Selects the link faults of the network with this role, and removes their `network` field. The reverse of
 * {@link listLabLinks}.
 */
export const listNetworkLinks = (faults: readonly LabLink[], role: string): LinkState[] =>
  faults.flatMap(({ network, ...fault }) => (network === role ? [fault] : []));

/** Returns a copy of the network with exactly these faults. Without faults, the key `links` is omitted. */
export function withNetworkLinks<T extends Pick<NetworkView, 'links'>>(network: T, faults: readonly LinkState[]): T {
  const networkCopy: { links?: readonly LinkState[] } = { ...network, links: faults };
  if (faults.length === 0) delete networkCopy.links;
  return networkCopy as T;
}

/** Whether a link has no delay, loss or rate limit. Setting a link to this state heals it. */
export const isFaultFree = (link: { delayMs: number; loss: number; rateKbit?: number | undefined }): boolean =>
  link.delayMs === 0 && link.loss === 0 && link.rateKbit === undefined;

/** Whether a fault drops all packets on all ports. */
export const cutsAllPorts = ({ loss, port }: LinkState): boolean => loss === 100 && port === undefined;

/** Lists the faults that apply to what `from` sends to `to`. */
export function listLinkFaults(
  faults: readonly LabLink[],
  from: string,
  to: string,
  traffic: TrafficSelector = {},
): LabLink[] {
  return faults.filter(
    (fault) =>
      fault.from === from &&
      fault.to === to &&
      (traffic.network === undefined || fault.network === traffic.network) &&
      (fault.port === undefined || fault.port === traffic.port),
  );
}

/** Combines faults that apply to the same packets. All the faults must be in the same network. */
export function combineLinkFaults(faults: readonly LinkState[]): LinkQuality {
  const rates = faults.flatMap(({ rateKbit }) => rateKbit ?? []);
  return {
    delayMs: faults.reduce((sum, { delayMs }) => sum + delayMs, 0),
    jitterMs: faults.reduce((sum, { jitterMs = 0 }) => sum + jitterMs, 0),
    // Each fault drops its percentage of the packets that the earlier faults have let through.
    loss: faults.reduce(
      (lossSoFar, { loss }) => (loss === 100 ? 100 : lossSoFar + ((100 - lossSoFar) * loss) / 100),
      0,
    ),
    rateKbit: rates.length === 0 ? null : Math.min(...rates),
  };
}

/** Whether any packets of `from` can arrive at `to`, even if late. This ignores the state of the nodes. */
export const canReach = (
  faults: readonly LabLink[],
  from: string,
  to: string,
  traffic: TrafficSelector = {},
): boolean => listLinkFaults(faults, from, to, traffic).every(({ loss }) => loss < 100);

/** Whether packets pass in both directions, as a connection needs. True for a node and itself. */
export const canConnect = (faults: readonly LabLink[], a: string, b: string, traffic: TrafficSelector = {}): boolean =>
  canReach(faults, a, b, traffic) && canReach(faults, b, a, traffic);

/**
 * Splits nodes into the groups between which no connection is possible, in the order of `nodes`. Within a group, two
 * nodes may only be connected through others, as in a bridge or a ring. Returns one group if there is no partition.
 */
export function findPartitionSides(
  faults: readonly LabLink[],
  nodes: readonly string[],
  traffic: TrafficSelector = {},
): string[][] {
  const cuts = faults.filter(({ loss }) => loss === 100);
  const sides: string[][] = [];
  for (const startNode of nodes) {
    if (sides.some((side) => side.includes(startNode))) continue;
    const side = new Set([startNode]);
    // Iterating a Set also visits the nodes that are added meanwhile, so the side grows until it is complete.
    for (const nodeInSide of side) {
      const nodeCuts = cuts.filter(({ from, to }) => from === nodeInSide || to === nodeInSide);
      for (const other of nodes)
        if (!side.has(other) && canConnect(nodeCuts, nodeInSide, other, traffic)) side.add(other);
    }
    sides.push(nodes.filter((node) => side.has(node)));
  }
  return sides;
}
