import { sortByEvaluationOrder, isDropping } from '../../../../shared/network/acl-order.ts';
import { getPortTitle, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle } from '../../../../shared/network/network.ts';
import type { Acl, LogicalRouter, NatRule, PortGroup, RouterPort } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { filterByIds, type IndexedNetwork, type NetworkObject } from '../objects.ts';
import { getChassisLabel, getPortStatus, type NetworkObjectStatus } from '../status.ts';
import { networkWords } from '../words.ts';

const words = networkWords.sidePanel;

/** A table in the side panel of an object of OVN's logical network, such as a router's routes. */
export interface NetworkTable {
  readonly title: string;
  readonly note?: string;
  readonly rows: readonly NetworkTableRow[];
}

/** A row of such a table. */
export interface NetworkTableRow {
  /** The id of the row in OVN Northbound, by which a trace's matches are recognised. */
  readonly id?: string;
  /** Whether the rule drops the packets that it matches. */
  readonly dropsPackets?: boolean;
  /** The id of the object that a click selects. */
  readonly selectsId?: string;
  /** The cells. Empty ones are not displayed. */
  readonly cells: readonly NetworkTableCell[];
  /** A second line with OVN's own text, e.g. the match of an ACL. */
  readonly secondLine?: string;
}

/** A cell of such a table, with its style. */
export interface NetworkTableCell {
  readonly text: string;
  readonly tone?: NetworkObjectStatus['tone'] | 'mono' | 'leads';
}

const monoCell = (text: string): NetworkTableCell => ({ text, tone: 'mono' });
const dimCell = (text: string): NetworkTableCell => ({ text, tone: 'idle' });

/**
 * Returns how the traced packet relates to a row: the row matched it, dropped it, or could not be parsed by ovn-trace.
 * Null if it is unrelated.
 */
export function getRowTraceMark(
  { id = '', dropsPackets }: NetworkTableRow,
  hops: readonly TraceHop[],
): 'matched' | 'drops' | 'unparsed' | null {
  if (hops.some(({ unparsed }) => unparsed?.some((rule) => rule.id === id))) return 'unparsed';
  const hop = hops.findLast(({ matched }) => matched.includes(id));
  if (hop === undefined) return null;
  return dropsPackets === true && hop.state === 'dropped' ? 'drops' : 'matched';
}

/**
 * Builds the side panel's tables for a switch, router or port. Empty tables are omitted.
 * - A router has its ports, gateways, routes, policies, NAT rules and load balancers.
 * - A router port has its gateways, and the routes through it.
 * - A switch has its ports, its rule tables (ACLs, port groups and address sets) and its load balancers.
 * - A switch port has its options, the NAT rules for its addresses, and the rule tables.
 */
export function buildNetworkTables(network: IndexedNetwork, object: NetworkObject): readonly NetworkTable[] {
  return buildAllTables(network, object).filter(({ rows }) => rows.length > 0);
}

/**
 * Builds the tables of {@link buildNetworkTables}, including empty ones. `owner` is the switch or router. `port` is
 * null if the object is the owner itself, rather than one of its ports.
 */
function buildAllTables(network: IndexedNetwork, { kind, owner, port }: NetworkObject): readonly NetworkTable[] {
  if (kind === 'router' && port !== null) {
    const routes = owner.routes.filter((route) => route.port === port.name);
    return [gatewayTable(network, port), routeTable(network, owner, routes)];
  }
  if (kind === 'router')
    return [
      portTable(
        network,
        owner.ports.map((ownersPort) => ({ kind, owner, port: ownersPort })),
      ),
      ...owner.ports.map((ownersPort) => gatewayTable(network, ownersPort)),
      routeTable(network, owner, owner.routes),
      policyTable(owner),
      natTable(network, owner.nat),
      balancerTable(network, owner.loadBalancers),
    ];
  // The object is a switch, or (if `port` is set) one of its ports.
  const portNames = new Set((port === null ? owner.ports : [port]).map(({ name }) => name));
  const groups = network.portGroups.filter((group) => group.ports.some((name) => portNames.has(name)));
  const acls = filterByIds(network.acls, owner.acls);
  const ruleTables = [aclTable(acls, getRowTitle(owner)), groupTable(network, groups), addressSetTable(network, acls)];
  if (port === null)
    return [
      portTable(
        network,
        owner.ports.map((ownersPort) => ({ kind, owner, port: ownersPort })),
      ),
      ...ruleTables,
      balancerTable(network, owner.loadBalancers),
    ];
  const options = Object.entries(port.options).map(([key, value]) => ({ cells: [dimCell(key), monoCell(value)] }));
  // Take NAT rules only from the routers attached to this switch, because other routers can have the same private
  // address behind them.
  const attachedRouters = owner.ports.map(({ id }) => network.peers.get(id)?.owner);
  const natRules = network.routers
    .filter((router) => attachedRouters.includes(router))
    .flatMap((router) => router.nat.filter(({ logicalIp }) => port.ips.includes(logicalIp)));
  return [{ title: words.options, rows: options }, natTable(network, natRules), ...ruleTables];
}

/**
 * Builds the table of ports. Where a switch and a router are connected, each of the two ports is the other's *peer*. A
 * healthy port (tone `plain`) that has a peer shows the peer's switch or router instead of a status.
 */
function portTable(network: IndexedNetwork, ownedPorts: readonly OwnedPort[]): NetworkTable {
  const rows = ownedPorts.map((ownedPort): NetworkTableRow => {
    const { kind, port } = ownedPort;
    const status = getPortStatus(network, ownedPort);
    const peer = network.peers.get(port.id);
    const showsPeer = status.tone === 'plain' && peer !== undefined;
    const addresses = kind === 'switch' ? port.ips : port.networks;
    const statusCell = showsPeer ? dimCell(`→ ${getRowTitle(peer.owner)}`) : status;
    return { selectsId: port.id, cells: [{ text: getRowTitle(port) }, monoCell(addresses.join(' ')), statusCell] };
  });
  return { title: words.ports, rows };
}

/**
 * Builds the table of a router port's gateway chassis. Each row has the node, its role (such as active or standby), the
 * state of its liveness check (BFD) and its priority. The tone `leads` highlights the active chassis.
 */
function gatewayTable(
  { southbound, ports }: IndexedNetwork,
  { name, gateways, activeOn: activeChassis }: RouterPort,
): NetworkTable {
  const { roles } = words;
  // The port's own name, or a friendlier name for what the port leads to.
  const title = getPortTitle(ports, name);
  const rows = gateways.map((gateway): NetworkTableRow => {
    const { runs: isNodeRunning } = gateway;
    const isActive = southbound.answers && isNodeRunning && gateway.chassis === activeChassis?.chassis;
    let role: NetworkTableCell = { text: southbound.answers ? roles.standby : roles.unknown };
    if (!isNodeRunning) role = { text: gateway.node === null ? roles.missing : roles.down, tone: 'fault' };
    else if (isActive) role = { text: roles.active, tone: 'leads' };
    const bfd: NetworkTableCell = { text: words.bfd(gateway.bfd), tone: gateway.bfd === 'down' ? 'fault' : 'idle' };
    const node: NetworkTableCell = { text: getChassisLabel(gateway), tone: isActive ? 'leads' : 'plain' };
    return { cells: [node, role, bfd, dimCell(words.priority(gateway.priority))] };
  });
  const hasFriendlyName = title !== name;
  return { title: words.gateways, note: hasFriendlyName ? words.towardsTarget(title) : words.ofOwner(name), rows };
}

/**
 * Builds the table of routes: the prefix, the next hop, the outgoing port (flagged if disabled), and the route's kind.
 */
function routeTable(network: IndexedNetwork, router: LogicalRouter, routes: LogicalRouter['routes']): NetworkTable {
  const disabledPortNames = new Set(router.ports.flatMap(({ name, enabled }) => (enabled ? [] : name)));
  const buildPortCell = (port: string | null): NetworkTableCell => {
    if (port === null) return { text: '' };
    return disabledPortNames.has(port)
      ? { text: words.disabledNote(port), tone: 'fault' }
      : { text: getPortTitle(network.ports, port) };
  };
  const rows = routes.map(({ id, kind, prefix, nextHop, port, bySource, table }): NetworkTableRow => ({
    id,
    dropsPackets: nextHop === 'discard',
    cells: [
      monoCell(prefix),
      monoCell(nextHop ?? ''),
      buildPortCell(port),
      dimCell(
        [kind, bySource ? words.bySource : '', table === '' ? '' : words.table(table)].filter(Boolean).join(', '),
      ),
    ],
  }));
  return { title: words.routes, note: router.enabled ? '' : words.disabledNote(getRowTitle(router)), rows };
}

function policyTable(router: LogicalRouter): NetworkTable {
  const rows = router.policies.map(({ id, priority, match, action, nextHops }): NetworkTableRow => ({
    id,
    dropsPackets: isDropping({ action }),
    cells: [{ text: action }, monoCell(nextHops.join(' ')), dimCell(words.priority(priority))],
    secondLine: match,
  }));
  return { title: words.policies, rows };
}

function natTable(network: IndexedNetwork, rules: readonly NatRule[]): NetworkTable {
  const getArrow = (type: string) => {
    if (type === 'snat') return '→';
    return type === 'dnat' ? '←' : '↔';
  };
  const rows = rules.map(({ id, type, logicalIp, externalIp, logicalPort }) => ({
    id,
    cells: [
      { text: type },
      dimCell(logicalPort === null ? '' : getPortTitle(network.ports, logicalPort)),
      monoCell(`${logicalIp} ${getArrow(type)} ${externalIp}`),
    ],
  }));
  return { title: words.nat, rows };
}

/** Whether a virtual IP has a port, as in `10.0.0.5:80` or `[fd00::5]:80`. Only then does the protocol apply. */
const hasPort = (vip: string): boolean => /^[\d.]+:\d+$|\]:\d+$/.test(vip);

/** Builds the table of load balancers, with a row for each virtual IP (VIP) and its backends. */
function balancerTable(network: IndexedNetwork, ids: readonly string[]): NetworkTable {
  const rows = filterByIds(network.loadBalancers, ids).flatMap((balancer): readonly NetworkTableRow[] => {
    const name = { text: getRowTitle(balancer) };
    if (balancer.vips.length === 0) return [{ cells: [name] }];
    return balancer.vips.map(({ vip, backends }): NetworkTableRow => ({
      id: balancer.id,
      cells: [name, monoCell(vip), dimCell(hasPort(vip) ? balancer.protocol : '')],
      secondLine: backends.length === 0 ? words.noBackend : backends.join(' '),
    }));
  });
  return { title: words.balancers, rows };
}

/**
 * Builds the table of ACLs. OVN applies the ACLs of a port group to the whole switch, so a port has the same ACLs as
 * its switch.
 */
function aclTable(acls: readonly Acl[], switchTitle: string): NetworkTable {
  const rows = sortByEvaluationOrder(acls).map(
    ({ id, name, direction, priority, tier, afterLb, action, match }): NetworkTableRow => ({
      id,
      dropsPackets: isDropping({ action }),
      cells: [
        { text: name },
        { text: action },
        dimCell(direction),
        dimCell(afterLb ? words.afterLoadBalancers : ''),
        dimCell(tier === 0 ? '' : words.tier(tier)),
        monoCell(`${priority}`),
      ],
      secondLine: match,
    }),
  );
  return { title: words.acls, note: words.ofOwner(switchTitle), rows };
}

function groupTable(network: IndexedNetwork, groups: readonly PortGroup[]): NetworkTable {
  const rows = groups.map(({ name, ports, acls }): NetworkTableRow => ({
    cells: [{ text: name }, dimCell(networkWords.picture.acls(acls.length))],
    secondLine: joinTruncated(ports.map((port) => getPortTitle(network.ports, port))),
  }));
  return { title: words.portGroups, rows };
}

/** Builds the table of the address sets that these ACLs refer to. */
function addressSetTable(network: IndexedNetwork, acls: readonly Acl[]): NetworkTable {
  // A match refers to an address set as `$name`, e.g. `ip4.src == $web_servers`.
  const referencedNames = new Set(acls.flatMap(({ match }) => match.match(/(?<=\$)[\w.]+/g) ?? []));
  const rows = network.addressSets
    .filter(({ name }) => referencedNames.has(name))
    .map(({ name, addresses }): NetworkTableRow => ({
      cells: [{ text: name }],
      secondLine: joinTruncated(addresses) || words.emptySet,
    }));
  return { title: words.addressSets, rows };
}

/** Joins the first items with spaces, and counts the rest, e.g. `a b +3`. */
const joinTruncated = (items: readonly string[], maxItems = 24) =>
  [...items.slice(0, maxItems), ...(items.length > maxItems ? [`+${items.length - maxItems}`] : [])].join(' ');
