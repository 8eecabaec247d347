import { isPortDisabled, type PortConnection, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalRouter, type LogicalSwitch } from '../../../../shared/network/network.ts';
import { findStoppingHop, type TraceHop, type PacketTrace } from '../../../../shared/network/trace.ts';
import { filterByIds, type IndexedNetwork } from '../objects.ts';
import {
  getGatewayStatus,
  getChassisLabel,
  getPortStatus,
  summarisePortProblems,
  type NetworkObjectStatus,
} from '../status.ts';
import { networkWords } from '../words.ts';
import type { NetworkIconName } from './shapes.ts';

const words = networkWords.picture;

/** The content of the Network view's diagram, without any positions. */
export interface NetworkDiagram {
  readonly boxes: readonly DiagramBox[];
  readonly lines: readonly DiagramLine[];
}

/**
 * A hop of the traced packet (one port, switch or router on its path), as marked in the diagram. Hops are numbered from
 * 1.
 */
export interface DiagramHop {
  readonly number: number;
  readonly state: TraceHop['state'];
  /** Whether the hop belongs to the reply. The diagram shows only the hop at which the reply stops. */
  readonly isReply: boolean;
}

/** A logical switch or router in the diagram. */
export interface DiagramBox {
  readonly id: string;
  readonly kind: 'switch' | 'router';
  readonly name: string;
  readonly detail: NetworkObjectStatus;
  /** Whether the box leads out of OVN or is behind a gateway, and so belongs at the top. */
  readonly isUplink: boolean;
  readonly rows: readonly DiagramRow[];
  readonly hop: DiagramHop | null;
  readonly isSearchMatch: boolean;
}

/** A row in a box: a port, or a summary of rules or hidden ports. */
export interface DiagramRow {
  /** The port's id, or null for a summary row. */
  readonly id: string | null;
  readonly icon: NetworkIconName;
  readonly name: string;
  /** Shown if there is no room for `name`. */
  readonly shortName?: string;
  readonly address: string;
  readonly status: NetworkObjectStatus;
  readonly hop: DiagramHop | null;
  readonly isSearchMatch: boolean;
}

/** A connection between two boxes in the diagram. */
export interface DiagramLine {
  readonly id: string;
  readonly fromBoxId: string;
  readonly toBoxId: string;
  /** The ids of the ports at the two ends, in the order of the boxes. */
  readonly ports: readonly [string, string];
  readonly name: string;
  readonly address: string;
  readonly status: NetworkObjectStatus | null;
  /**
   * All texts that `status` can have. Room is reserved for the widest, so that a gateway's failover does not change the
   * layout.
   */
  readonly statusTexts: readonly string[];
  /** For each end, the number of the hop at which the traced packet leaves that end over this line, or null. */
  readonly leavingHopNumbers: readonly [number | null, number | null];
  readonly isSearchMatch: boolean;
}

/** What the diagram highlights: the trace, the search results and the selection. */
export interface DiagramHighlights {
  readonly trace: PacketTrace | null;
  readonly searchMatchIds: readonly string[];
  readonly selectedId: string | null;
}

/**
 * The maximum number of port rows in a box. A box with more ports shows only the traced and selected ones, and then
 * search matches and faulty ports up to this limit.
 */
export const maxPortRows = 6;

/** The network and its highlights, as the functions below need them. */
interface DiagramContext {
  readonly network: IndexedNetwork;
  readonly hops: readonly (TraceHop & DiagramHop)[];
  readonly searchMatchIds: ReadonlySet<string>;
  readonly selectedId: string | null;
}

/**
 * Builds the diagram of a network: a box for each switch and router, a line for each connection, and the other ports as
 * rows of their box. The switch or router that has a port is called its owner. A packet trace has outbound hops and
 * reply hops, numbered in one sequence. All outbound hops are marked. Of the reply, only the hop at which it stops is
 * marked.
 */
export function buildNetworkDiagram(
  network: IndexedNetwork,
  { trace, searchMatchIds, selectedId }: DiagramHighlights,
): NetworkDiagram {
  const { hops: outboundHops = [], answer: replyHops = [] } = trace ?? {};
  const hops = [...outboundHops, ...replyHops].flatMap((hop, index): (TraceHop & DiagramHop)[] => {
    const isReply = index >= outboundHops.length;
    const isMarked = !isReply || hop === findStoppingHop(replyHops);
    return isMarked ? [{ ...hop, number: index + 1, isReply }] : [];
  });
  const context = { network, hops, searchMatchIds: new Set(searchMatchIds), selectedId };
  return {
    boxes: [
      ...network.routers.map((router) => buildRouterBox(context, router)),
      ...network.switches.map((logicalSwitch) => buildSwitchBox(context, logicalSwitch)),
    ],
    lines: network.connections.map((connection) => buildLine(context, connection)),
  };
}

/**
 * Finds the trace's hop at an object. A packet can pass a switch or router twice. A hop at which it is dropped, or
 * whose result is unknown, is then preferred.
 */
function findHop({ hops }: DiagramContext, id: string) {
  const objectHops = hops.filter((hop) => hop.id === id);
  return objectHops.find(({ state }) => state === 'dropped' || state === 'unknown') ?? objectHops[0] ?? null;
}

const buildSummaryRow = (icon: NetworkIconName, name: string, status: NetworkObjectStatus): DiagramRow => ({
  id: null,
  icon,
  name,
  address: '',
  status,
  hop: null,
  isSearchMatch: false,
});

/** Whether the end of a connection is a router port with gateway chassis. */
const isGateway = (end: OwnedPort | undefined) => end?.kind === 'router' && end.port.gateways.length > 0;

/** Builds a switch's box. The detail text is the first subnet, e.g. `10.0.0.0/24 +2` if there are two more. */
function buildSwitchBox(context: DiagramContext, owner: LogicalSwitch): DiagramBox {
  const { network, searchMatchIds } = context;
  const [subnet, ...otherSubnets] = owner.subnets;
  const isRouted = owner.ports.some(({ id }) => network.peers.get(id)?.kind === 'router');
  const subnetsText = subnet === undefined || otherSubnets.length === 0 ? subnet : `${subnet} +${otherSubnets.length}`;
  const ports = owner.ports.map((port): OwnedPort => ({ kind: 'switch', owner, port }));
  return {
    id: owner.id,
    kind: 'switch',
    name: getRowTitle(owner),
    detail: { text: subnetsText ?? (isRouted ? '' : words.noRouter), tone: 'idle' },
    isUplink: owner.ports.some(({ id, type }) => type === 'localnet' || isGateway(network.peers.get(id))),
    rows: [...buildRuleRows(context, owner), ...buildPortRows(context, ports)],
    hop: findHop(context, owner.id),
    isSearchMatch: searchMatchIds.has(owner.id),
  };
}

/** Builds a router's box. A router is either distributed, or pinned to one chassis. */
function buildRouterBox(context: DiagramContext, owner: LogicalRouter): DiagramBox {
  const { pinnedTo, enabled, routes, nat } = owner;
  const pinnedNode = pinnedTo === null ? null : getChassisLabel(pinnedTo);
  const formatPinnedNode = (name: string) =>
    pinnedTo?.runs === true ? words.onNode(name) : networkWords.nodeIsDown(name);
  const detailParts = [
    enabled ? '' : networkWords.states.disabled,
    pinnedNode === null ? '' : formatPinnedNode(pinnedNode),
    networkWords.ports(owner.ports.length),
    routes.length === 0 ? '' : words.routes(routes.length),
    nat.length === 0 ? '' : words.nat(nat.length),
  ];
  const ports = owner.ports.map((port): OwnedPort => ({ kind: 'router', owner, port }));
  return {
    id: owner.id,
    kind: 'router',
    name: getRowTitle(owner),
    detail: {
      text: detailParts.filter(Boolean).join(' · '),
      tone: !enabled || pinnedTo?.runs === false ? 'fault' : 'idle',
    },
    isUplink: false,
    rows: buildPortRows(context, ports),
    hop: findHop(context, owner.id),
    isSearchMatch: context.searchMatchIds.has(owner.id),
  };
}

/**
 * Builds a switch's summary row of rules. It names the ACL that allowed or dropped the traced packet, if there is one.
 * Otherwise it counts the ACLs and load balancers. Returns no row if the switch has neither.
 */
function buildRuleRows(context: DiagramContext, { id, acls, loadBalancers }: LogicalSwitch): readonly DiagramRow[] {
  const counts = [
    ...(acls.length === 0 ? [] : [words.acls(acls.length)]),
    ...(loadBalancers.length === 0 ? [] : [words.balancers(loadBalancers.length)]),
  ];
  if (counts.length === 0) return [];
  const hop = findHop(context, id);
  const matchedAcls = filterByIds(context.network.acls, hop?.matched ?? []);
  // The deciding ACL is the last match whose action agrees with what happened to the packet.
  const decidingAcl = matchedAcls.findLast(({ action }) => {
    if (hop?.state === 'passed') return action.startsWith('allow');
    return hop?.state === 'dropped' && /^(drop|reject)$/.test(action);
  });
  if (hop === null || decidingAcl === undefined)
    return [buildSummaryRow('rules', counts.join(' · '), { text: '', tone: 'idle' })];
  const name = decidingAcl.name === '' ? words.acl(decidingAcl.priority) : decidingAcl.name;
  const status = { text: words.acls(acls.length), tone: 'plain' } as const;
  const row =
    hop.state === 'dropped'
      ? buildSummaryRow('dropped', words.droppedBy(name), status)
      : buildSummaryRow('allowed', words.allowedBy(name), status);
  return [{ ...row, shortName: name, hop }];
}

/**
 * Builds the rows of the ports that are not drawn as lines. If there are more than {@link maxPortRows}, the traced and
 * selected ports are always shown. Search matches and then faulty ports fill the remaining places, and the other ports
 * share one summary row.
 */
function buildPortRows(context: DiagramContext, allPorts: readonly OwnedPort[]): readonly DiagramRow[] {
  const ports = allPorts.filter(({ port }) => !context.network.peers.has(port.id));
  const rows = ports.map((port) => buildPortRow(context, port));
  if (rows.length <= maxPortRows) return rows;
  const shownRows = new Set(rows.filter(({ id, hop }) => hop !== null || id === context.selectedId));
  const preferredRows = [
    ...rows.filter(({ isSearchMatch }) => isSearchMatch),
    ...rows.filter(({ status }) => status.tone === 'fault'),
  ];
  for (const row of preferredRows) if (shownRows.size < maxPortRows) shownRows.add(row);
  const shownIds = new Set([...shownRows].map(({ id }) => id));
  const hiddenPorts = ports.filter(({ port }) => !shownIds.has(port.id));
  const name = shownRows.size === 0 ? networkWords.ports(hiddenPorts.length) : words.morePorts(hiddenPorts.length);
  const hiddenSwitchPorts = hiddenPorts.flatMap(({ kind, port }) => (kind === 'switch' ? port : []));
  const hiddenPortsRow = buildSummaryRow('more', name, summarisePortProblems(hiddenSwitchPorts));
  const isSearchMatch = hiddenPorts.some(({ port }) => context.searchMatchIds.has(port.id));
  const summaryRow: DiagramRow = { ...hiddenPortsRow, isSearchMatch };
  return [...rows.filter((row) => shownRows.has(row)), ...(hiddenPorts.length === 0 ? [] : [summaryRow])];
}

function buildPortRow(context: DiagramContext, ownedPort: OwnedPort): DiagramRow {
  const { kind, port } = ownedPort;
  const status = getPortStatus(context.network, ownedPort);
  const isUplink = kind === 'switch' && port.type === 'localnet';
  // An uplink shows the name of its physical network instead of an address.
  let addresses = kind === 'router' ? port.networks : port.ips;
  if (isUplink) addresses = [port.options['network_name'] ?? ''];
  const healthyIcon = isUplink ? 'uplink' : 'port';
  return {
    id: port.id,
    icon: status.tone === 'plain' ? healthyIcon : status.tone,
    name: getRowTitle(port),
    address: addresses[0] ?? '',
    status,
    hop: findHop(context, port.id),
    isSearchMatch: context.searchMatchIds.has(port.id),
  };
}

/**
 * Builds the line between the connected ports `a` and `b`. Its label has the addresses of the router ports among them,
 * without prefix lengths. It has a status only if a port is disabled or is a gateway.
 */
function buildLine({ network, hops, searchMatchIds }: DiagramContext, { id, a, b }: PortConnection): DiagramLine {
  const routerPorts = [a, b].flatMap((end) => (end.kind === 'router' ? end.port : []));
  const gatewayPort = routerPorts.find(({ gateways }) => gateways.length > 0);
  const disabledStatus = { text: networkWords.states.disabled, tone: 'fault' } as const;
  const gatewayStatus = gatewayPort === undefined ? null : getGatewayStatus(network, gatewayPort);
  const status = [a, b].some(isPortDisabled) ? disabledStatus : gatewayStatus;
  const addresses = routerPorts.flatMap(({ networks }) => networks[0]?.replace(/\/\d+$/, '') ?? []);
  const findLeavingHopNumber = ({ owner, port }: OwnedPort) =>
    hops.find((hop) => hop.state === 'passed' && hop.id === owner.id && hop.outPort === port.name)?.number ?? null;
  return {
    id,
    fromBoxId: a.owner.id,
    toBoxId: b.owner.id,
    ports: [a.port.id, b.port.id],
    name: words.connection(getRowTitle(a.port), getRowTitle(b.port)),
    address: addresses.length === 0 ? getRowTitle(a.port) : addresses.join(', '),
    status,
    statusTexts: [
      ...(status === null ? [] : [status.text]),
      ...(gatewayPort?.gateways.map((chassis) => networkWords.gatewayOn(getChassisLabel(chassis))) ?? []),
    ],
    leavingHopNumbers: [findLeavingHopNumber(a), findLeavingHopNumber(b)],
    isSearchMatch: searchMatchIds.has(a.port.id) || searchMatchIds.has(b.port.id),
  };
}
