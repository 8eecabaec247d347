import { listPortConnections, isPortDisabled, indexPortsByName, portTitle, type PortConnection } from './graph.ts';
import { getRowTitle, type ChassisPlace, type LogicalNetwork, type RouterPort, type SwitchPort } from './network.ts';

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
    /** Ids of boxes. */
    readonly from: string;
    readonly to: string;
    readonly fromPort: string;
    readonly toPort: string;
    readonly addresses: readonly string[];
    /** The node of its gateway, if it is a distributed gateway port. */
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
  readonly inTrunk: string;
}

/** Builds the graph of a logical network, with each switch, router and port exactly once. */
export function buildNetworkGraph(network: LogicalNetwork): NetworkGraph {
  const [connections, ports] = [listPortConnections(network), indexPortsByName(network)];
  const connectedPortIds = new Set(connections.flatMap(({ a, b }) => [a.port.id, b.port.id]));
  const unconnected = <T extends { readonly id: string }>(ownPorts: readonly T[]) =>
    ownPorts.filter(({ id }) => !connectedPortIds.has(id));
  const switches = network.switches.map((logicalSwitch) => ({
    id: logicalSwitch.id,
    kind: 'switch' as const,
    name: getRowTitle(logicalSwitch),
    subnets: logicalSwitch.subnets,
    faults: [],
    ports: unconnected(logicalSwitch.ports).map((port) => ({
      name: port.name,
      type: port.type,
      state: port.state,
      addresses: port.ips,
      node: port.boundTo?.node ?? null,
      title: getRowTitle(port),
      inTrunk: port.trunk === undefined ? '' : `VLAN ${port.trunk.tag} of ${portTitle(ports, port.trunk.parent)}`,
    })),
  }));
  const routers = network.routers.map((router) => ({
    id: router.id,
    kind: 'router' as const,
    name: getRowTitle(router),
    subnets: [],
    faults: [...(router.enabled ? [] : ['disabled']), ...chassisFaults(router.pinnedTo)],
    ports: unconnected(router.ports).map(({ name, networks, enabled }) => ({
      name,
      type: '',
      state: enabled ? null : ('disabled' as const),
      addresses: networks,
      node: null,
      title: name,
      inTrunk: '',
    })),
  }));
  return {
    boxes: [...routers, ...switches],
    connections: connections.map((one) => toGraphConnection(one, network.southbound.answers)),
  };
}

/** Returns e.g. `node-2 down` if the node of this chassis does not run. */
const chassisFaults = (place: ChassisPlace | null) =>
  place?.runs === false ? [`${place.node ?? place.chassis} down`] : [];

/** Says why a distributed gateway port does not work. Empty if it works, and for any other port. */
function gatewayFaults({ gateways, activeOn }: RouterPort, southboundAnswers: boolean): readonly string[] {
  if (gateways.length === 0) return [];
  if (!southboundAnswers) return ['gateway unknown'];
  return activeOn === null ? ['no gateway'] : chassisFaults(activeOn).map((fault) => `gateway ${fault}`);
}

/** Describes the connection of two ports. Its addresses and its gateway come from the ends that are router ports. */
function toGraphConnection({ a, b }: PortConnection, southboundAnswers: boolean): NetworkGraph['connections'][number] {
  const routerPorts = [a, b].flatMap((one) => (one.kind === 'router' ? [one.port] : []));
  return {
    from: a.owner.id,
    to: b.owner.id,
    fromPort: a.port.name,
    toPort: b.port.name,
    addresses: routerPorts.flatMap(({ networks }) => networks),
    gateway: routerPorts.find(({ activeOn }) => southboundAnswers && activeOn?.runs === true)?.activeOn?.node ?? null,
    faults: [
      ...[a, b].filter(isPortDisabled).map(({ port }) => `${port.name} disabled`),
      ...routerPorts.flatMap((port) => gatewayFaults(port, southboundAnswers)),
    ],
  };
}

/**
 * Whether a port in a box is dangling: it should be connected to another port, but is not. A box only lists unconnected
 * ports, so every port there whose kind needs a peer is dangling.
 */
const isDangling = (kind: 'switch' | 'router', { type }: GraphPort) =>
  kind === 'router' || type === 'router' || type === 'switch';

/** The text in a box: its name and subnets, its faults, and a line for each port. */
const boxLines = ({ kind, name, subnets, faults, ports }: NetworkGraph['boxes'][number]) => [
  [name, ...subnets].join(' '),
  ...faults,
  ...ports.map((port) =>
    [
      port.title,
      ...port.addresses,
      port.inTrunk,
      isDangling(kind, port) ? 'not connected' : port.type,
      port.node ?? '',
      port.state === 'up' ? '' : (port.state ?? ''),
    ]
      .filter((word) => word !== '')
      .join(' '),
  ),
];

const connectionLines = ({ addresses, gateway, faults }: NetworkGraph['connections'][number]) => [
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
  const label = (lines: readonly string[], end: string) =>
    `label="${lines.map((line) => escape(line) + end).join('')}"`;
  return [
    'graph network {',
    ...boxes.map(
      (box) =>
        `  "${box.id}" [shape=box${box.kind === 'router' ? ', style=rounded' : ''}, ${label(boxLines(box), '\\l')}];`,
    ),
    ...connections.map((one) => `  "${one.from}" -- "${one.to}" [${label(connectionLines(one), '\\n')}];`),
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
  const label = (lines: readonly string[]) => `"${lines.map(escape).join('<br>')}"`;
  const mermaidIds = new Map(boxes.map(({ id, kind }, index) => [id, `${kind}${index + 1}`]));
  return [
    'flowchart TB',
    ...boxes.map((box) => {
      const boxLabel = label(boxLines(box));
      // `([…])` is a rounded box, and `[…]` a square one.
      const shape = box.kind === 'router' ? `([${boxLabel}])` : `[${boxLabel}]`;
      return `  ${mermaidIds.get(box.id)}${shape}`;
    }),
    ...connections.map((one) => {
      const lines = connectionLines(one);
      return `  ${mermaidIds.get(one.from)} ---${lines.length === 0 ? '' : `|${label(lines)}|`} ${mermaidIds.get(one.to)}`;
    }),
  ].join('\n');
}
