import { sortByEvaluationOrder, isDropping } from '../../../../shared/network/acl-order.ts';
import { portTitle, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle } from '../../../../shared/network/network.ts';
import type { Acl, LogicalRouter, NatRule, PortGroup, RouterPort } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { filterByIds, type IndexedNetwork, type NetworkObject } from '../objects.ts';
import { getChassisLabel, getPortStatus, type NetworkObjectStatus } from '../status.ts';
import { networkWords } from '../words.ts';

const words = networkWords.side;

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
  readonly drops?: boolean;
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

const mono = (text: string): NetworkTableCell => ({ text, tone: 'mono' });
const dim = (text: string): NetworkTableCell => ({ text, tone: 'idle' });

/**
 * Returns how the traced packet relates to a row: the row matched it, dropped it, or could not be parsed by ovn-trace.
 * Null if it is unrelated.
 */
export function getRowTraceMark(
  { id = '', drops }: NetworkTableRow,
  hops: readonly TraceHop[],
): 'matched' | 'drops' | 'unparsed' | null {
  if (hops.some(({ unparsed }) => unparsed?.some((rule) => rule.id === id))) return 'unparsed';
  const hop = hops.findLast(({ matched }) => matched.includes(id));
  if (hop === undefined) return null;
  return drops === true && hop.state === 'dropped' ? 'drops' : 'matched';
}

/** Builds the side panel's tables for a switch, router or port. Empty tables are omitted. */
export function buildNetworkTables(network: IndexedNetwork, object: NetworkObject): readonly NetworkTable[] {
  return buildAllTables(network, object).filter(({ rows }) => rows.length > 0);
}

function buildAllTables(network: IndexedNetwork, { kind, owner, port }: NetworkObject): readonly NetworkTable[] {
  if (kind === 'router' && port !== null) {
    const routes = owner.routes.filter((route) => route.port === port.name);
    return [gatewayTable(network, port), routeTable(network, owner, routes)];
  }
  if (kind === 'router')
    return [
      portTable(
        network,
        owner.ports.map((one) => ({ kind, owner, port: one })),
      ),
      ...owner.ports.map((one) => gatewayTable(network, one)),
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
        owner.ports.map((one) => ({ kind, owner, port: one })),
      ),
      ...ruleTables,
      balancerTable(network, owner.loadBalancers),
    ];
  const options = Object.entries(port.options).map(([key, value]) => ({ cells: [dim(key), mono(value)] }));
  // Take NAT rules only from the routers attached to this switch, because other routers can have the same private
  // address behind them.
  const routers = owner.ports.map(({ id }) => network.peers.get(id)?.owner);
  const natRules = network.routers
    .filter((router) => routers.includes(router))
    .flatMap((router) => router.nat.filter(({ logicalIp }) => port.ips.includes(logicalIp)));
  return [{ title: words.options, rows: options }, natTable(network, natRules), ...ruleTables];
}

function portTable(network: IndexedNetwork, ownedPorts: readonly OwnedPort[]): NetworkTable {
  const rows = ownedPorts.map((owned): NetworkTableRow => {
    const { kind, port } = owned;
    const status = getPortStatus(network, owned);
    const peer = network.peers.get(port.id);
    const showsPeer = status.tone === 'plain' && peer !== undefined;
    const addresses = kind === 'switch' ? port.ips : port.networks;
    const statusCell = showsPeer ? dim(`→ ${getRowTitle(peer.owner)}`) : status;
    return { selectsId: port.id, cells: [{ text: getRowTitle(port) }, mono(addresses.join(' ')), statusCell] };
  });
  return { title: words.ports, rows };
}

function gatewayTable({ southbound, ports }: IndexedNetwork, { name, gateways, activeOn }: RouterPort): NetworkTable {
  const { roles } = words;
  const title = portTitle(ports, name);
  const rows = gateways.map((one): NetworkTableRow => {
    const isActive = southbound.answers && one.runs && one.chassis === activeOn?.chassis;
    let role: NetworkTableCell = { text: southbound.answers ? roles.standby : roles.unknown };
    if (!one.runs) role = { text: one.node === null ? roles.missing : roles.down, tone: 'fault' };
    else if (isActive) role = { text: roles.active, tone: 'leads' };
    const bfd: NetworkTableCell = { text: words.bfd(one.bfd), tone: one.bfd === 'down' ? 'fault' : 'idle' };
    const node: NetworkTableCell = { text: getChassisLabel(one), tone: isActive ? 'leads' : 'plain' };
    return { cells: [node, role, bfd, dim(words.priority(one.priority))] };
  });
  return { title: words.gateways, note: title === name ? words.of(name) : words.towards(title), rows };
}

function routeTable(network: IndexedNetwork, router: LogicalRouter, routes: LogicalRouter['routes']): NetworkTable {
  const disabled = new Set(router.ports.flatMap(({ name, enabled }) => (enabled ? [] : name)));
  const rows = routes.map(({ id, kind, prefix, nextHop, port, bySource, table }): NetworkTableRow => ({
    id,
    drops: nextHop === 'discard',
    cells: [
      mono(prefix),
      mono(nextHop ?? ''),
      port !== null && disabled.has(port)
        ? { text: words.isDisabled(port), tone: 'fault' }
        : { text: port === null ? '' : portTitle(network.ports, port) },
      dim([kind, bySource ? words.bySource : '', table === '' ? '' : words.table(table)].filter(Boolean).join(', ')),
    ],
  }));
  return { title: words.routes, note: router.enabled ? '' : words.isDisabled(getRowTitle(router)), rows };
}

function policyTable(router: LogicalRouter): NetworkTable {
  const rows = router.policies.map(({ id, priority, match, action, nextHops }): NetworkTableRow => ({
    id,
    drops: isDropping({ action }),
    cells: [{ text: action }, mono(nextHops.join(' ')), dim(words.priority(priority))],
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
      dim(logicalPort === null ? '' : portTitle(network.ports, logicalPort)),
      mono(`${logicalIp} ${getArrow(type)} ${externalIp}`),
    ],
  }));
  return { title: words.nat, rows };
}

/** Whether a virtual IP has a port, as in `10.0.0.5:80` or `[fd00::5]:80`. Only then does the protocol apply. */
const hasPort = (vip: string): boolean => /^[\d.]+:\d+$|\]:\d+$/.test(vip);

function balancerTable(network: IndexedNetwork, ids: readonly string[]): NetworkTable {
  const rows = filterByIds(network.loadBalancers, ids).flatMap((one): readonly NetworkTableRow[] => {
    const name = { text: getRowTitle(one) };
    if (one.vips.length === 0) return [{ cells: [name] }];
    return one.vips.map(({ vip, backends }): NetworkTableRow => ({
      id: one.id,
      cells: [name, mono(vip), dim(hasPort(vip) ? one.protocol : '')],
      secondLine: backends.length === 0 ? words.noBackend : backends.join(' '),
    }));
  });
  return { title: words.balancers, rows };
}

/**
 * Builds the table of ACLs. OVN applies the ACLs of a port group to the whole switch, so a port has the same ones as
 * its switch.
 */
function aclTable(acls: readonly Acl[], name: string): NetworkTable {
  const rows = sortByEvaluationOrder(acls).map(
    ({ id, name, direction, priority, tier, afterLb, action, match }): NetworkTableRow => ({
      id,
      drops: isDropping({ action }),
      cells: [
        { text: name },
        { text: action },
        dim(direction),
        dim(afterLb ? words.afterLb : ''),
        dim(tier === 0 ? '' : words.tier(tier)),
        mono(`${priority}`),
      ],
      secondLine: match,
    }),
  );
  return { title: words.acls, note: words.of(name), rows };
}

function groupTable(network: IndexedNetwork, groups: readonly PortGroup[]): NetworkTable {
  const rows = groups.map(({ name, ports, acls }): NetworkTableRow => ({
    cells: [{ text: name }, dim(networkWords.picture.acls(acls.length))],
    secondLine: joinFirst(ports.map((port) => portTitle(network.ports, port))),
  }));
  return { title: words.groups, rows };
}

/** Builds the table of the address sets that these ACLs refer to. */
function addressSetTable(network: IndexedNetwork, acls: readonly Acl[]): NetworkTable {
  // A match refers to an address set as `$name`, e.g. `ip4.src == $web_servers`.
  const used = new Set(acls.flatMap(({ match }) => match.match(/(?<=\$)[\w.]+/g) ?? []));
  const rows = network.addressSets
    .filter(({ name }) => used.has(name))
    .map(({ name, addresses }): NetworkTableRow => ({
      cells: [{ text: name }],
      secondLine: joinFirst(addresses) || words.emptySet,
    }));
  return { title: words.sets, rows };
}

const joinFirst = (items: readonly string[], maxItems = 24) =>
  [...items.slice(0, maxItems), ...(items.length > maxItems ? [`+${items.length - maxItems}`] : [])].join(' ');
