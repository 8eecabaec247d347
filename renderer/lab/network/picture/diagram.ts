import { isDisabled, type Connection, type OwnedPort } from '../../../../shared/network/graph.ts';
import { titleOf, type LogicalRouter, type LogicalSwitch } from '../../../../shared/network/network.ts';
import { stopOf, type Hop, type Trace } from '../../../../shared/network/trace.ts';
import { withIds, type Indexed } from '../objects.ts';
import { gatewayStatus, placeName, portStatus, troubleOf, type Status } from '../status.ts';
import { networkWords } from '../words.ts';
import type { IconName } from './shapes.ts';

const words = networkWords.picture;

/** What the picture of a network says, without any positions. */
export interface Diagram {
  readonly boxes: readonly Box[];
  readonly lines: readonly Line[];
}

/** A hop of the trace. The first one has the number 1. */
export interface Step {
  readonly number: number;
  readonly state: Hop['state'];
  /** It is on the way back, of which the picture only shows where it stops. */
  readonly isAnswer: boolean;
}

export interface Box {
  readonly id: string;
  readonly kind: 'switch' | 'router';
  readonly name: string;
  readonly detail: Status;
  /** It leads out of OVN or is behind a gateway, and belongs at the top. */
  readonly isUplink: boolean;
  readonly rows: readonly Row[];
  readonly step: Step | null;
  readonly isFound: boolean;
}

export interface Row {
  /** Of the port. Null for a summary. */
  readonly id: string | null;
  readonly icon: IconName;
  readonly name: string;
  /** Shown if there is no room for `name`. */
  readonly shortName?: string;
  readonly address: string;
  readonly status: Status;
  readonly step: Step | null;
  readonly isFound: boolean;
}

export interface Line {
  readonly id: string;
  /** Ids of boxes. */
  readonly from: string;
  readonly to: string;
  /** Ids of the ports at `from` and `to`. */
  readonly ports: readonly [string, string];
  readonly name: string;
  readonly address: string;
  readonly status: Status | null;
  /** All texts that `status` can have, so that a gateway moves without moving the picture. */
  readonly statusTexts: readonly string[];
  /** The number of the hop that sends the packet over it, at each end. */
  readonly leaves: readonly [number | null, number | null];
  readonly isFound: boolean;
}

/** What the user is looking at. */
export interface Interest {
  readonly trace: Trace | null;
  /** Ids. */
  readonly found: readonly string[];
  readonly selected: string | null;
}

/** With more ports than this, a box only has rows for those of interest, and at most as many unless more are traced. */
export const mostRows = 6;

interface Context {
  readonly network: Indexed;
  readonly hops: readonly (Hop & Step)[];
  readonly found: ReadonlySet<string>;
  readonly selected: string | null;
}

/** A box for each switch and router, a line for each connection, and the other ports as rows of their box. */
export function diagramOf(network: Indexed, { trace, found, selected }: Interest): Diagram {
  const { hops: there = [], answer = [] } = trace ?? {};
  const hops = [...there, ...answer].flatMap((hop, index) => {
    const isAnswer = index >= there.length;
    return isAnswer && hop !== stopOf(answer) ? [] : { ...hop, number: index + 1, isAnswer };
  });
  const context = { network, hops, found: new Set(found), selected };
  return {
    boxes: [
      ...network.routers.map((one) => routerBox(context, one)),
      ...network.switches.map((one) => switchBox(context, one)),
    ],
    lines: network.connections.map((one) => lineOf(context, one)),
  };
}

/** A packet can pass a switch or router twice. */
function hopAt({ hops }: Context, id: string) {
  const own = hops.filter((hop) => hop.id === id);
  return own.find(({ state }) => state === 'dropped' || state === 'unknown') ?? own[0] ?? null;
}

const summary = (icon: IconName, name: string, status: Status): Row => ({
  id: null,
  icon,
  name,
  address: '',
  status,
  step: null,
  isFound: false,
});

const isGateway = (end: OwnedPort | undefined) => end?.kind === 'router' && end.port.gateways.length > 0;

function switchBox(context: Context, owner: LogicalSwitch): Box {
  const { network, found } = context;
  const [subnet, ...others] = owner.subnets;
  const isRouted = owner.ports.some(({ id }) => network.peers.get(id)?.kind === 'router');
  const subnets = subnet === undefined || others.length === 0 ? subnet : `${subnet} +${others.length}`;
  const ports = owner.ports.map((port): OwnedPort => ({ kind: 'switch', owner, port }));
  return {
    id: owner.id,
    kind: 'switch',
    name: titleOf(owner),
    detail: { text: subnets ?? (isRouted ? '' : words.noRouter), tone: 'idle' },
    isUplink: owner.ports.some(({ id, type }) => type === 'localnet' || isGateway(network.peers.get(id))),
    rows: [...ruleRows(context, owner), ...portRows(context, ports)],
    step: hopAt(context, owner.id),
    isFound: found.has(owner.id),
  };
}

function routerBox(context: Context, owner: LogicalRouter): Box {
  const { pinnedTo, enabled, routes, nat } = owner;
  const node = pinnedTo === null ? null : placeName(pinnedTo);
  const parts = [
    enabled ? '' : networkWords.states.disabled,
    node === null ? '' : pinnedTo?.runs === true ? words.on(node) : networkWords.isDown(node),
    networkWords.ports(owner.ports.length),
    routes.length === 0 ? '' : words.routes(routes.length),
    nat.length === 0 ? '' : words.nat(nat.length),
  ];
  const ports = owner.ports.map((port): OwnedPort => ({ kind: 'router', owner, port }));
  return {
    id: owner.id,
    kind: 'router',
    name: titleOf(owner),
    detail: { text: parts.filter(Boolean).join(' · '), tone: !enabled || pinnedTo?.runs === false ? 'fault' : 'idle' },
    isUplink: false,
    rows: portRows(context, ports),
    step: hopAt(context, owner.id),
    isFound: context.found.has(owner.id),
  };
}

/**
 * One row that counts the ACLs and load balancers of a switch, or names the ACL that has decided about the traced
 * packet.
 */
function ruleRows(context: Context, { id, acls, loadBalancers }: LogicalSwitch): readonly Row[] {
  const counts = [
    ...(acls.length === 0 ? [] : [words.acls(acls.length)]),
    ...(loadBalancers.length === 0 ? [] : [words.balancers(loadBalancers.length)]),
  ];
  if (counts.length === 0) return [];
  const hop = hopAt(context, id);
  const matched = withIds(context.network.acls, hop?.matched ?? []);
  const decides = matched.findLast(({ action }) =>
    hop?.state === 'passed' ? action.startsWith('allow') : hop?.state === 'dropped' && /^(drop|reject)$/.test(action),
  );
  if (hop === null || decides === undefined) return [summary('rules', counts.join(' · '), { text: '', tone: 'idle' })];
  const name = decides.name === '' ? words.acl(decides.priority) : decides.name;
  const status = { text: words.acls(acls.length), tone: 'plain' } as const;
  const row =
    hop.state === 'dropped'
      ? summary('dropped', words.droppedBy(name), status)
      : summary('allowed', words.allowedBy(name), status);
  return [{ ...row, shortName: name, step: hop }];
}

function portRows(context: Context, all: readonly OwnedPort[]): readonly Row[] {
  const ports = all.filter(({ port }) => !context.network.peers.has(port.id));
  const rows = ports.map((one) => portRow(context, one));
  if (rows.length <= mostRows) return rows;
  const chosen = new Set(rows.filter(({ id, step }) => step !== null || id === context.selected));
  const ranked = [...rows.filter(({ isFound }) => isFound), ...rows.filter(({ status }) => status.tone === 'fault')];
  for (const row of ranked) if (chosen.size < mostRows) chosen.add(row);
  const ids = new Set([...chosen].map(({ id }) => id));
  const hidden = ports.filter(({ port }) => !ids.has(port.id));
  const name = chosen.size === 0 ? networkWords.ports(hidden.length) : words.morePorts(hidden.length);
  const more = summary('more', name, troubleOf(hidden.flatMap((one) => (one.kind === 'switch' ? one.port : []))));
  const isFound = hidden.some(({ port }) => context.found.has(port.id));
  return [...rows.filter((row) => chosen.has(row)), ...(hidden.length === 0 ? [] : [{ ...more, isFound }])];
}

function portRow(context: Context, owned: OwnedPort): Row {
  const { kind, port } = owned;
  const status = portStatus(context.network, owned);
  const isUplink = kind === 'switch' && port.type === 'localnet';
  const addresses = kind === 'router' ? port.networks : isUplink ? [port.options['network_name'] ?? ''] : port.ips;
  return {
    id: port.id,
    icon: status.tone !== 'plain' ? status.tone : isUplink ? 'uplink' : 'port',
    name: titleOf(port),
    address: addresses[0] ?? '',
    status,
    step: hopAt(context, port.id),
    isFound: context.found.has(port.id),
  };
}

function lineOf({ network, hops, found }: Context, { id, a, b }: Connection): Line {
  const routerPorts = [a, b].flatMap((one) => (one.kind === 'router' ? one.port : []));
  const gateway = routerPorts.find(({ gateways }) => gateways.length > 0);
  const disabled = { text: networkWords.states.disabled, tone: 'fault' } as const;
  const status = [a, b].some(isDisabled) ? disabled : gateway === undefined ? null : gatewayStatus(network, gateway);
  const addresses = routerPorts.flatMap(({ networks }) => networks[0]?.replace(/\/\d+$/, '') ?? []);
  const leaves = ({ owner, port }: OwnedPort) =>
    hops.find((hop) => hop.state === 'passed' && hop.id === owner.id && hop.outPort === port.name)?.number ?? null;
  return {
    id,
    from: a.owner.id,
    to: b.owner.id,
    ports: [a.port.id, b.port.id],
    name: words.connection(titleOf(a.port), titleOf(b.port)),
    address: addresses.length === 0 ? titleOf(a.port) : addresses.join(', '),
    status,
    statusTexts: [
      ...(status === null ? [] : [status.text]),
      ...(gateway?.gateways.map((one) => networkWords.gatewayOn(placeName(one))) ?? []),
    ],
    leaves: [leaves(a), leaves(b)],
    isFound: found.has(a.port.id) || found.has(b.port.id),
  };
}
