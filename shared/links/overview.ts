import type { NetworkView } from '../model/lab-network.ts';
import type { NodeView } from '../model/node.ts';
import type { LabLink, LinkState } from '../model/link.ts';
import { compareNames } from '../text/name-order.ts';
import { formatList, plural } from '../text/sentences.ts';
import { planRingPartition } from './partition.ts';
import { cutsAllPorts, listLabLinks, findPartitionSides } from './reach.ts';

/** The parts of a `LabView` that a link overview needs. */
export interface LinkOverviewLab {
  readonly nodes: readonly Pick<NodeView, 'name' | 'auxiliary' | 'addresses'>[];
  readonly networks: readonly Pick<NetworkView, 'name' | 'role' | 'title' | 'links'>[];
}

/** The same fault in one or both directions between two nodes, in all networks that have it. */
export interface FaultyLink extends LinkState {
  /** Unique in the lab. */
  readonly key: string;
  readonly isBothWays: boolean;
  /**
   * The titles of the networks that the fault is limited to. Empty if the fault affects every network that the two
   * nodes share.
   */
  readonly limitedToNetworks: readonly string[];
  /** E.g. `cut`, `50 ms, 10 % loss`, `cut on port 6643 in Management`. */
  readonly short: string;
}

/** Groups of nodes that cannot reach each other. */
export interface PartitionSides {
  readonly groups: readonly (readonly string[])[];
  /** The members that reach all groups. */
  readonly bridges: readonly string[];
  /** The titles of the networks that the partition is limited to. Empty if it affects every shared network. */
  readonly limitedToNetworks: readonly string[];
}

/** The link faults of a lab as a person would describe them: a partition, a ring, or individual links. */
export interface LinkOverview {
  readonly allFaults: readonly FaultyLink[];
  /** Null if there is no partition. */
  readonly sides: PartitionSides | null;
  /**
   * The members, if the cuts form a ring: each member only reaches its nearest neighbours. The cuts themselves are
   * still listed in `otherFaults`.
   */
  readonly ring?: readonly string[];
  /** The faults that the partition does not explain. */
  readonly otherFaults: readonly FaultyLink[];
}

/**
 * A partition is *bridged* if some members still reach all sides. With no more cuts than this, a bridged partition is
 * easier to understand as a list of its cuts.
 */
const maxListedCuts = 3;

/**
 * Builds the overview of a lab's link faults: merges the directions and networks of each fault, and finds the sides of
 * a partition.
 */
export function buildLinkOverview(lab: LinkOverviewLab): LinkOverview {
  const all = mergeFaults(lab);
  const twoWayCuts = all.filter((link) => cutsAllPorts(link) && link.isBothWays);
  // A partition consists of cuts in the same networks, so try each set of networks in turn.
  for (const networkKey of new Set(twoWayCuts.map(({ limitedToNetworks }) => limitedToNetworks.join()))) {
    const cuts = twoWayCuts.filter(({ limitedToNetworks }) => limitedToNetworks.join() === networkKey);
    const sides = findSides(cuts, lab.nodes);
    if (sides === null) continue;
    const isListedAsCuts = sides.bridges.length > 0 && cuts.length <= maxListedCuts;
    if (isListedAsCuts) continue;
    const sideOf = (node: string) => sides.groups.findIndex((group) => group.includes(node));
    const cutsBetweenSides = new Set(cuts.filter(({ from, to }) => sideOf(from) !== sideOf(to)));
    return { allFaults: all, sides, otherFaults: all.filter((link) => !cutsBetweenSides.has(link)) };
  }
  const members = lab.nodes.filter(({ auxiliary }) => auxiliary === undefined).map(({ name }) => name);
  const formsRing = isRing(all.filter(cutsAllPorts), members);
  return { allFaults: all, sides: null, otherFaults: all, ...(formsRing ? { ring: members } : {}) };
}

/** Whether these are exactly the cuts of a ring partition, which needs at least four members. */
function isRing(cuts: readonly FaultyLink[], members: readonly string[]): boolean {
  if (cuts.length === 0 || members.length < 4 || cuts.some(({ isBothWays }) => !isBothWays)) return false;
  const ringCuts = new Set(planRingPartition(members).links.map(({ from, to }) => `${from} ${to}`));
  // `ringCuts` has one entry per direction, whereas each of `cuts` covers both directions.
  return ringCuts.size === 2 * cuts.length && cuts.every(({ from, to }) => ringCuts.has(`${from} ${to}`));
}

/**
 * Returns the sides of a bridged partition that `buildLinkOverview` has listed as individual cuts. Returns null unless
 * all `otherFaults` are two-way cuts in all networks, and exactly one member is a bridge.
 */
export function findBridgedSides({ nodes }: LinkOverviewLab, { otherFaults }: LinkOverview): PartitionSides | null {
  if (!otherFaults.every((link) => cutsAllPorts(link) && link.isBothWays && link.limitedToNetworks.length === 0))
    return null;
  const sides = findSides(otherFaults, nodes);
  return sides?.bridges.length === 1 ? sides : null;
}

/**
 * Returns the sides that these cuts separate, or null if there is only one. Members without any cut are the bridges.
 */
function findSides(cuts: readonly FaultyLink[], nodes: LinkOverviewLab['nodes']): PartitionSides | null {
  const cutNodes = new Set(cuts.flatMap(({ from, to }) => [from, to]));
  const unusedNetwork = '';
  const links = cuts.map((link): LabLink => ({ ...link, network: unusedNetwork }));
  const groups = findPartitionSides(
    links,
    nodes.map(({ name }) => name).filter((name) => cutNodes.has(name)),
  );
  const uncutMembers = nodes.filter(({ name, auxiliary }) => !cutNodes.has(name) && auxiliary === undefined);
  const bridges = uncutMembers.map(({ name }) => name);
  if (groups.length < 2) return null;
  return { groups, bridges, limitedToNetworks: cuts[0]?.limitedToNetworks ?? [] };
}

/** Merges the faults that differ only in their network or their direction. */
function mergeFaults(lab: LinkOverviewLab): readonly FaultyLink[] {
  const keyOf = (from: string, to: string, { delayMs, loss, jitterMs, rateKbit, port, until }: LinkState) =>
    JSON.stringify([from, to, delayMs, loss, jitterMs, rateKbit, port, until]);
  // First merge the networks of each direction. Then merge the two directions.
  const oneWayFaults = new Map<string, { readonly link: LinkState; readonly networkRoles: readonly string[] }>();
  for (const { network, ...link } of listLabLinks(lab)) {
    const key = keyOf(link.from, link.to, link);
    oneWayFaults.set(key, { link, networkRoles: [...(oneWayFaults.get(key)?.networkRoles ?? []), network] });
  }
  const mergedFaults = [...oneWayFaults].flatMap(([key, { link, networkRoles }]): FaultyLink[] => {
    const { from, to } = link;
    const reverseFault = oneWayFaults.get(keyOf(to, from, link));
    const isBothWays = reverseFault?.networkRoles.join() === networkRoles.join();
    // A fault in both directions is listed once, from the node whose name sorts first.
    if (isBothWays && compareNames(from, to) > 0) return [];
    const isEverywhere = listSharedNetworks(lab, [from, to]).every(({ role }) => networkRoles.includes(role));
    const limitedToNetworks = isEverywhere
      ? []
      : lab.networks.filter(({ role }) => networkRoles.includes(role)).map(({ title }) => title);
    return [
      {
        ...link,
        key,
        isBothWays,
        limitedToNetworks,
        short: `${describeEffect(link)}${formatNetworkSuffix(limitedToNetworks)}`,
      },
    ];
  });
  return mergedFaults.toSorted((a, b) => compareNames(a.from, b.from) || compareNames(a.to, b.to));
}

/** Lists the networks in which all these nodes have an address. */
export function listSharedNetworks(lab: LinkOverviewLab, nodeNames: readonly string[]): LinkOverviewLab['networks'] {
  const nodes = lab.nodes.filter(({ name }) => nodeNames.includes(name));
  return lab.networks.filter(({ name }) =>
    nodes.every(({ addresses }) => addresses.some(({ network }) => network === name)),
  );
}

const formatNetworkSuffix = (networkTitles: readonly string[]): string =>
  networkTitles.length === 0 ? '' : ` in ${formatList(networkTitles)}`;

function describeEffect({ delayMs, loss, jitterMs = 0, rateKbit, port }: LinkState): string {
  const effects = [
    ...(delayMs === 0 ? [] : [`${delayMs}${jitterMs === 0 ? '' : ` ± ${jitterMs}`} ms`]),
    ...(loss === 0 ? [] : [`${loss} % loss`]),
    ...(rateKbit === undefined ? [] : [rateKbit < 1000 ? `${rateKbit} kbit/s` : `${rateKbit / 1000} Mbit/s`]),
  ];
  const effect = loss === 100 ? 'cut' : effects.join(', ');
  return port === undefined ? effect : `${effect} on port ${port}`;
}

/** Formats the two ends of a link, e.g. `node-1 → node-2`. */
export const formatLinkEnds = ({ from, to, isBothWays }: FaultyLink): string =>
  `${from} ${isBothWays ? '↔' : '→'} ${to}`;

const formatNodes = (nodes: readonly string[]): string =>
  nodes.length > 3 ? `${nodes.length} nodes` : nodes.join(', ');

/**
 * Summarises link faults in one short line, e.g. `Partition node-1 | node-2, node-3`, `node-1 → node-2: 50 ms`. Empty
 * without faults.
 */
export function summariseLinkOverview({ sides, otherFaults }: LinkOverview): string {
  if (sides === null) return summariseLinks(otherFaults);
  const { groups, bridges, limitedToNetworks } = sides;
  return [
    groups.length > 3 ? `Partition into ${groups.length} sides` : `Partition ${groups.map(formatNodes).join(' | ')}`,
    formatNetworkSuffix(limitedToNetworks),
    bridges.length === 0 ? '' : `, bridged by ${formatNodes(bridges)}`,
    otherFaults.length === 0
      ? ''
      : `, and ${otherFaults.length} more bad ${plural(otherFaults.length, 'link', 'links')}`,
  ].join('');
}

/** Summarises faults that form no partition. Their effect is only named if it is the same for all. */
function summariseLinks(links: readonly FaultyLink[]): string {
  const [first] = links;
  if (first === undefined) return '';
  if (links.length === 1) return `${formatLinkEnds(first)}: ${first.short}`;
  if (links.some(({ short }) => short !== first.short)) return `${links.length} bad links`;
  const areAllToOneNode = links.every(({ to, isBothWays }) => to === first.to && !isBothWays);
  const senders = [...new Set(links.map(({ from }) => from))];
  const subject = areAllToOneNode ? `${formatNodes(senders)} → ${first.to}` : `${links.length} links`;
  return `${subject}: ${first.short}`;
}
