import { listPortConnections, isPortDisabled, indexPortsByName, getPortTitle, type PortConnection } from './graph.ts';
import { getRowTitle, type ChassisLocation, type LogicalNetwork, type RouterPort, type SwitchPort } from './network.ts';

/**
 * The switches and routers of an OVN network with their connections, as `quorate graph` prints them. Each switch or
 * router is drawn as a box.
 */
export interface NetworkGraph {
  readonly boxes: readonly {
    readonly id: string;
    readonly kind: 'switch' | 'router';
    readonly name: string;
    readonly subnets: readonly string[];
    /** Why a router passes no packets, e.g. `disabled`, `node-2 down`. */
    readonly faults: readonly string[];
    /** Its ports, apart from those that are drawn as a connection. */
    readonly ports: readonly GraphPort[];
  }[];
  readonly connections: readonly {
    /** `from` and `to` are the ids of the two boxes. */
    readonly from: string;
    readonly to: string;
    readonly fromPort: string;
    readonly toPort: string;
    readonly addresses: readonly string[];
    /** If one end is a distributed gateway port, the node on which that port is active. */
    readonly gateway: string | null;
    /** E.g. `edge-db disabled`, `no gateway`. */
    readonly faults: readonly string[];
  }[];
}

export interface GraphPort extends Pick<SwitchPort, 'name' | 'type' | 'state'> {
  readonly addresses: readonly string[];
  readonly node: string | null;
  /** The name to display. */
  readonly title: string;
  /** For a child of a trunk, e.g. `VLAN 101 of web-0`. Otherwise empty. */
  readonly trunkLabel: string;
}

/** Builds the graph of a logical network, with each switch, router and port exactly once. */
export function buildNetworkGraph(network: LogicalNetwork): NetworkGraph {
  const connections = listPortConnections(network);
  const portsByName = indexPortsByName(network);
  const connectedPortIds = new Set(connections.flatMap(({ a, b }) => [a.port.id, b.port.id]));
  const filterUnconnected = <T extends { readonly id: string }>(ports: readonly T[]) =>
    ports.filter(({ id }) => !connectedPortIds.has(id));
  const switches = network.switches.map((logicalSwitch) => ({
    id: logicalSwitch.id,
    kind: 'switch' as const,
    name: getRowTitle(logicalSwitch),
    subnets: logicalSwitch.subnets,
    faults: [],
    ports: filterUnconnected(logicalSwitch.ports).map((port) => ({
      name: port.name,
      type: port.type,
      state: port.state,
      addresses: port.ips,
      node: port.boundTo?.node ?? null,
      title: getRowTitle(port),
      trunkLabel:
        port.trunk === undefined ? '' : `VLAN ${port.trunk.tag} of ${getPortTitle(portsByName, port.trunk.parent)}`,
    })),
  }));
  const routers = network.routers.map((router) => ({
    id: router.id,
    kind: 'router' as const,
    name: getRowTitle(router),
    subnets: [],
    faults: [...(router.enabled ? [] : ['disabled']), ...chassisFaults(router.pinnedTo)],
    ports: filterUnconnected(router.ports).map(({ name, networks, enabled }) => ({
      name,
      type: '',
      state: enabled ? null : ('disabled' as const),
      addresses: networks,
      node: null,
      title: name,
      trunkLabel: '',
    })),
  }));
  return {
    boxes: [...routers, ...switches],
    connections: connections.map((connection) => toGraphConnection(connection, network.southbound.answers)),
  };
}

/** Returns a fault such as `node-2 down` if the node of this chassis is not running. */
const chassisFaults = (chassisPlace: ChassisLocation | null) =>
  chassisPlace?.runs === false ? [`${chassisPlace.node ?? chassisPlace.chassis} down`] : [];

/** Says why a distributed gateway port does not work. Empty if it works, and for any other port. */
function gatewayFaults({ gateways, activeOn }: RouterPort, southboundAnswers: boolean): readonly string[] {
  if (gateways.length === 0) return [];
  if (!southboundAnswers) return ['gateway unknown'];
  return activeOn === null ? ['no gateway'] : chassisFaults(activeOn).map((fault) => `gateway ${fault}`);
}

/** Describes the connection of two ports. Its addresses and its gateway come from the ends that are router ports. */
function toGraphConnection({ a, b }: PortConnection, southboundAnswers: boolean): NetworkGraph['connections'][number] {
  const routerPorts = [a, b].flatMap((end) => (end.kind === 'router' ? [end.port] : []));
  const activeGatewayPort = routerPorts.find(({ activeOn }) => southboundAnswers && activeOn?.runs === true);
  return {
    from: a.owner.id,
    to: b.owner.id,
    fromPort: a.port.name,
    toPort: b.port.name,
    addresses: routerPorts.flatMap(({ networks }) => networks),
    gateway: activeGatewayPort?.activeOn?.node ?? null,
    faults: [
      ...[a, b].filter(isPortDisabled).map(({ port }) => `${port.name} disabled`),
      ...routerPorts.flatMap((port) => gatewayFaults(port, southboundAnswers)),
    ],
  };
}

/**
 * Whether a port of a box should be connected to another port. Since a box lists only unconnected ports, such a port is
 * then shown as `not connected`.
 */
const needsPeer = (boxKind: 'switch' | 'router', { type }: GraphPort) =>
  boxKind === 'router' || type === 'router' || type === 'switch';

/** The text in a box: its name and subnets, its faults, and a line for each port. */
const listBoxLines = ({ kind, name, subnets, faults, ports }: NetworkGraph['boxes'][number]) => [
  [name, ...subnets].join(' '),
  ...faults,
  ...ports.map((port) =>
    [
      port.title,
      ...port.addresses,
      port.trunkLabel,
      needsPeer(kind, port) ? 'not connected' : port.type,
      port.node ?? '',
      port.state === 'up' ? '' : (port.state ?? ''),
    ]
      .filter((word) => word !== '')
      .join(' '),
  ),
];

const listConnectionLines = ({ addresses, gateway, faults }: NetworkGraph['connections'][number]) => [
  ...addresses,
  ...(gateway === null ? [] : [`gateway on ${gateway}`]),
  ...faults,
];

/**
 * Renders a graph in the DOT language of Graphviz. In DOT labels, a backslash begins an escape and `&` begins an
 * entity, so both are escaped. `\l` ends a left-aligned line, and `\n` a centred one.
 */
export function renderDot({ boxes, connections }: NetworkGraph): string {
  const escape = (text: string) =>
    text
      .replace(/["\\]/g, '\\$&')
      .replaceAll('&', '&amp;')
      .replace(/\p{Cc}/gu, ' ');
  const formatLabel = (lines: readonly string[], lineEnd: string) =>
    `label="${lines.map((line) => escape(line) + lineEnd).join('')}"`;
  return [
    'graph network {',
    ...boxes.map(
      (box) =>
        `  "${box.id}" [shape=box${box.kind === 'router' ? ', style=rounded' : ''}, ${formatLabel(listBoxLines(box), '\\l')}];`,
    ),
    ...connections.map(
      (connection) =>
        `  "${connection.from}" -- "${connection.to}" [${formatLabel(listConnectionLines(connection), '\\n')}];`,
    ),
    '}',
  ].join('\n');
}

/**
 * Renders a graph for Mermaid. Mermaid reads HTML and Markdown in labels, so special characters are escaped by their
 * code, e.g. `<` as `#60;`. Control characters become spaces (code 32).
 */
export function renderMermaid({ boxes, connections }: NetworkGraph): string {
  const escape = (text: string) =>
    text.replace(
      /[^\p{L}\p{N} ./-]/gu,
      (character) => `#${/\p{Cc}/u.test(character) ? 32 : character.codePointAt(0)};`,
    );
  const formatLabel = (lines: readonly string[]) => `"${lines.map(escape).join('<br>')}"`;
  const mermaidIds = new Map(boxes.map(({ id, kind }, index) => [id, `${kind}${index + 1}`]));
  return [
    'flowchart TB',
    ...boxes.map((box) => {
      const boxLabel = formatLabel(listBoxLines(box));
      // `([…])` is a rounded box, and `[…]` a square one.
      const shape = box.kind === 'router' ? `([${boxLabel}])` : `[${boxLabel}]`;
      return `  ${mermaidIds.get(box.id)}${shape}`;
    }),
    ...connections.map((connection) => {
      const lines = listConnectionLines(connection);
      return `  ${mermaidIds.get(connection.from)} ---${lines.length === 0 ? '' : `|${formatLabel(lines)}|`} ${mermaidIds.get(connection.to)}`;
    }),
  ].join('\n');
}
