import type { NetworkView } from '../model/lab-network.ts';
import type { LabLink, LinkState } from '../model/link.ts';

/**
 * Selects packets by network and port. Without a `network`, the faults of all networks count. Without a `port`, faults
 * of single ports do not count.
 */
export interface TrafficSelector {
  /** `NetworkView.role`. */
  readonly network?: string | undefined;
  readonly port?: number | undefined;
}

/** The combined effect of all faults on one direction of a link. */
export interface LinkQuality {
  readonly delayMs: number;
  readonly jitterMs: number;
  /** Percent. */
  readonly loss: number;
  /** Null without a limit. */
  readonly rateKbit: number | null;
}

/** Lists the link faults in all networks of a lab. */
export const listLabLinks = (view: { readonly networks: readonly Pick<NetworkView, 'role' | 'links'>[] }): LabLink[] =>
  view.networks.flatMap(({ role, links = [] }) => links.map((link) => ({ ...link, network: role })));

/** The reverse of {@link listLabLinks}, for the network with this role. */
export const listNetworkLinks = (links: readonly LabLink[], role: string): LinkState[] =>
  links.flatMap(({ network, ...link }) => (network === role ? [link] : []));

/** Returns a network with exactly these faults. It has no key `links` if there are none. */
export function withNetworkLinks<T extends Pick<NetworkView, 'links'>>(network: T, links: readonly LinkState[]): T {
  const changed: { links?: readonly LinkState[] } = { ...network, links };
  if (links.length === 0) delete changed.links;
  return changed as T;
}

/** Whether a link has no delay, loss or rate limit. Requesting such a link repairs it. */
export const isFaultFree = (link: { delayMs: number; loss: number; rateKbit?: number | undefined }): boolean =>
  link.delayMs === 0 && link.loss === 0 && link.rateKbit === undefined;

/** Whether a fault drops all packets, on any port. */
export const isWholeCut = ({ loss, port }: LinkState): boolean => loss === 100 && port === undefined;

/** Lists the faults that apply to what `from` sends to `to`. */
export function listLinkFaults(
  links: readonly LabLink[],
  from: string,
  to: string,
  traffic: TrafficSelector = {},
): LabLink[] {
  return links.filter(
    (link) =>
      link.from === from &&
      link.to === to &&
      (traffic.network === undefined || link.network === traffic.network) &&
      (link.port === undefined || link.port === traffic.port),
  );
}

/** Combines faults that apply to the same packets, which must be of one network. */
export function combineLinkFaults(faults: readonly LinkState[]): LinkQuality {
  const rates = faults.flatMap(({ rateKbit }) => rateKbit ?? []);
  return {
    delayMs: faults.reduce((sum, { delayMs }) => sum + delayMs, 0),
    jitterMs: faults.reduce((sum, { jitterMs = 0 }) => sum + jitterMs, 0),
    // Each fault drops its percentage of the packets that the earlier faults have let through.
    loss: faults.reduce((lost, { loss }) => (loss === 100 ? 100 : lost + ((100 - lost) * loss) / 100), 0),
    rateKbit: rates.length === 0 ? null : Math.min(...rates),
  };
}

/** Whether any packets of `from` can arrive at `to`, even if late. This ignores the state of the nodes. */
export const canReach = (links: readonly LabLink[], from: string, to: string, traffic: TrafficSelector = {}): boolean =>
  listLinkFaults(links, from, to, traffic).every(({ loss }) => loss < 100);

/** Whether packets pass in both directions, as a connection needs. True for a node and itself. */
export const canTalk = (links: readonly LabLink[], a: string, b: string, traffic: TrafficSelector = {}): boolean =>
  canReach(links, a, b, traffic) && canReach(links, b, a, traffic);

/**
 * Splits nodes into the groups between which no connection is possible, in the order of `nodes`. Within a group, two
 * nodes may only be connected through others, as in a bridge or a ring. Returns one group if there is no partition.
 */
export function findPartitionSides(
  links: readonly LabLink[],
  nodes: readonly string[],
  traffic: TrafficSelector = {},
): string[][] {
  const cuts = links.filter(({ loss }) => loss === 100);
  const sides: string[][] = [];
  for (const first of nodes) {
    if (sides.some((side) => side.includes(first))) continue;
    const side = new Set([first]);
    // Iterating a Set also visits the nodes that are added meanwhile, so the side grows until it is complete.
    for (const member of side) {
      const nodeCuts = cuts.filter(({ from, to }) => from === member || to === member);
      for (const other of nodes) if (!side.has(other) && canTalk(nodeCuts, member, other, traffic)) side.add(other);
    }
    sides.push(nodes.filter((node) => side.has(node)));
  }
  return sides;
}
