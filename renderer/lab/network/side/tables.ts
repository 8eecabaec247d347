import { inEvaluationOrder, isDropping } from '../../../../shared/network/acl-order.ts';
import { portTitle, type OwnedPort } from '../../../../shared/network/graph.ts';
import { titleOf } from '../../../../shared/network/network.ts';
import type { Acl, LogicalRouter, NatRule, PortGroup, RouterPort } from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import { withIds, type Indexed, type NetworkObject } from '../objects.ts';
import { placeName, portStatus, type Status } from '../status.ts';
import { networkWords } from '../words.ts';

const words = networkWords.side;

/** A table in the side panel of an object of OVN's logical network, such as a router's routes. */
export interface Table {
  readonly title: string;
  readonly note?: string;
  readonly rows: readonly TableRow[];
}

/** A row of such a table. */
export interface TableRow {
  /** The id of the row in OVN Northbound, by which a trace's matches are recognised. */
  readonly id?: string;
  /** Whether the rule drops the packets that it matches. */
  readonly drops?: boolean;
  /** The id of the object that a click selects. */
  readonly opens?: string;
  /** The cells. Empty ones are not displayed. */
  readonly cells: readonly Cell[];
  /** A second line with OVN's own text, e.g. the match of an ACL. */
  readonly below?: string;
}

/** A cell of such a table, with its style. */
export interface Cell {
  readonly text: string;
  readonly tone?: Status['tone'] | 'mono' | 'leads';
}

const mono = (text: string): Cell => ({ text, tone: 'mono' });
const dim = (text: string): Cell => ({ text, tone: 'idle' });

/**
 * Returns how the traced packet relates to a row: the row matched it, dropped it, or could not be parsed by ovn-trace.
 * Null if it is unrelated.
 */
export function markOf({ id = '', drops }: TableRow, hops: readonly Hop[]): 'matched' | 'drops' | 'unparsed' | null {
  if (hops.some(({ unparsed }) => unparsed?.some((rule) => rule.id === id))) return 'unparsed';
  const hop = hops.findLast(({ matched }) => matched.includes(id));
  if (hop === undefined) return null;
  return drops === true && hop.state === 'dropped' ? 'drops' : 'matched';
}

/** Builds the side panel's tables for a switch, router or port. Empty tables are omitted. */
export function tablesOf(network: Indexed, object: NetworkObject): readonly Table[] {
  return buildAllTables(network, object).filter(({ rows }) => rows.length > 0);
}

function buildAllTables(network: Indexed, { kind, owner, port }: NetworkObject): readonly Table[] {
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
  const names = new Set((port === null ? owner.ports : [port]).map(({ name }) => name));
  const groups = network.portGroups.filter((group) => group.ports.some((name) => names.has(name)));
  const acls = withIds(network.acls, owner.acls);
  const rules = [aclTable(acls, titleOf(owner)), groupTable(network, groups), addressSetTable(network, acls)];
  if (port === null)
    return [
      portTable(
        network,
        owner.ports.map((one) => ({ kind, owner, port: one })),
      ),
      ...rules,
      balancerTable(network, owner.loadBalancers),
    ];
  const options = Object.entries(port.options).map(([key, value]) => ({ cells: [dim(key), mono(value)] }));
  // Take NAT rules only from the routers attached to this switch, because other routers can have the same private
  // address behind them.
  const routers = owner.ports.map(({ id }) => network.peers.get(id)?.owner);
  const natRules = network.routers
    .filter((router) => routers.includes(router))
    .flatMap((router) => router.nat.filter(({ logicalIp }) => port.ips.includes(logicalIp)));
  return [{ title: words.options, rows: options }, natTable(network, natRules), ...rules];
}

function portTable(network: Indexed, ownedPorts: readonly OwnedPort[]): Table {
  const rows = ownedPorts.map((owned): TableRow => {
    const { kind, port } = owned;
    const status = portStatus(network, owned);
    const peer = network.peers.get(port.id);
    const isPlain = status.tone === 'plain' && peer !== undefined;
    const addresses = kind === 'switch' ? port.ips : port.networks;
    const last = isPlain ? dim(`→ ${titleOf(peer.owner)}`) : status;
    return { opens: port.id, cells: [{ text: titleOf(port) }, mono(addresses.join(' ')), last] };
  });
  return { title: words.ports, rows };
}

function gatewayTable({ southbound, ports }: Indexed, { name, gateways, activeOn }: RouterPort): Table {
  const { roles } = words;
  const title = portTitle(ports, name);
  const rows = gateways.map((one): TableRow => {
    const isActive = southbound.answers && one.runs && one.chassis === activeOn?.chassis;
    const role: Cell = !one.runs
      ? { text: one.node === null ? roles.missing : roles.down, tone: 'fault' }
      : isActive
        ? { text: roles.active, tone: 'leads' }
        : { text: southbound.answers ? roles.standby : roles.unknown };
    const bfd: Cell = { text: words.bfd(one.bfd), tone: one.bfd === 'down' ? 'fault' : 'idle' };
    const node: Cell = { text: placeName(one), tone: isActive ? 'leads' : 'plain' };
    return { cells: [node, role, bfd, dim(words.priority(one.priority))] };
  });
  return { title: words.gateways, note: title === name ? words.of(name) : words.towards(title), rows };
}

function routeTable(network: Indexed, router: LogicalRouter, routes: LogicalRouter['routes']): Table {
  const disabled = new Set(router.ports.flatMap(({ name, enabled }) => (enabled ? [] : name)));
  const rows = routes.map(({ id, kind, prefix, nextHop, port, bySource, table }): TableRow => ({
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
  return { title: words.routes, note: router.enabled ? '' : words.isDisabled(titleOf(router)), rows };
}

function policyTable(router: LogicalRouter): Table {
  const rows = router.policies.map(({ id, priority, match, action, nextHops }) => ({
    id,
    drops: isDropping({ action }),
    cells: [{ text: action }, mono(nextHops.join(' ')), dim(words.priority(priority))],
    below: match,
  }));
  return { title: words.policies, rows };
}

function natTable(network: Indexed, rules: readonly NatRule[]): Table {
  const getArrow = (type: string) => (type === 'snat' ? '→' : type === 'dnat' ? '←' : '↔');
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

function balancerTable(network: Indexed, ids: readonly string[]): Table {
  const rows = withIds(network.loadBalancers, ids).flatMap((one): readonly TableRow[] => {
    const name = { text: titleOf(one) };
    if (one.vips.length === 0) return [{ cells: [name] }];
    return one.vips.map(({ vip, backends }) => ({
      id: one.id,
      cells: [name, mono(vip), dim(/^[\d.]+:\d+$|\]:\d+$/.test(vip) ? one.protocol : '')],
      below: backends.length === 0 ? words.noBackend : backends.join(' '),
    }));
  });
  return { title: words.balancers, rows };
}

/**
 * Builds the table of ACLs. OVN applies the ACLs of a port group to the whole switch, so a port has the same ones as
 * its switch.
 */
function aclTable(acls: readonly Acl[], name: string): Table {
  const rows = inEvaluationOrder(acls).map(({ id, name, direction, priority, tier, afterLb, action, match }) => ({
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
    below: match,
  }));
  return { title: words.acls, note: words.of(name), rows };
}

function groupTable(network: Indexed, groups: readonly PortGroup[]): Table {
  const rows = groups.map(({ name, ports, acls }) => ({
    cells: [{ text: name }, dim(networkWords.picture.acls(acls.length))],
    below: joinFirst(ports.map((port) => portTitle(network.ports, port))),
  }));
  return { title: words.groups, rows };
}

/** Builds the table of the address sets that these ACLs refer to. */
function addressSetTable(network: Indexed, acls: readonly Acl[]): Table {
  const used = new Set(acls.flatMap(({ match }) => match.match(/(?<=\$)[\w.]+/g) ?? []));
  const rows = network.addressSets
    .filter(({ name }) => used.has(name))
    .map(({ name, addresses }) => ({ cells: [{ text: name }], below: joinFirst(addresses) || words.emptySet }));
  return { title: words.sets, rows };
}

const joinFirst = (items: readonly string[], maxItems = 24) =>
  [...items.slice(0, maxItems), ...(items.length > maxItems ? [`+${items.length - maxItems}`] : [])].join(' ');
