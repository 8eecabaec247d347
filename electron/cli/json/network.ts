import type { NetworkGraph } from '../../../shared/network/graph-text.ts';
import type {
  ChassisLocation,
  LogicalNetwork,
  LogicalRouter,
  LogicalSwitch,
  NetworkSource,
} from '../../../shared/network/network.ts';
import type { TraceHop, PacketTrace } from '../../../shared/network/trace.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { JsonKeys } from '../../core/public-json/keys.ts';

/** The graph of a lab's OVN network, together with the logical network from which it was drawn. */
export type DrawnNetwork = NetworkGraph & { readonly network: LogicalNetwork };

const hopKeys: JsonKeys<TraceHop, Json.Hop> = {
  kind: 'text',
  id: 'text',
  name: 'text',
  node: 'text',
  inPort: 'text',
  outPort: 'text',
  state: 'text',
  text: 'text',
  stage: 'text',
  matched: ['text'],
  unparsed: [{ id: 'text', text: 'text' }],
};

/** The keys that `quorate trace --json` prints, with the type of each. Other keys of the model are left out. */
export const traceKeys: JsonKeys<PacketTrace, Json.Trace> = {
  from: 'text',
  to: 'text',
  source: 'text',
  destination: 'text',
  protocol: 'text',
  port: 'number',
  onlyRules: 'boolean',
  delivered: 'boolean',
  verdict: 'text',
  headline: 'text',
  hops: [hopKeys],
  answer: [hopKeys],
  simulation: { command: 'text', node: 'text', output: 'text' },
  at: 'number',
  sent: { arrived: 'boolean', agrees: 'boolean', text: 'text' },
};

const chassisPlaceKeys: JsonKeys<ChassisLocation, Json.ChassisPlace> = {
  chassis: 'text',
  node: 'text',
  runs: 'boolean',
};

const networkSourceKeys: JsonKeys<NetworkSource, Json.NetworkSource> = {
  answers: 'boolean',
  node: 'text',
  socket: 'text',
};

const logicalSwitchKeys: JsonKeys<LogicalSwitch, Json.LogicalSwitch> = {
  id: 'text',
  name: 'text',
  alias: 'text',
  subnets: ['text'],
  ports: [
    {
      id: 'text',
      name: 'text',
      alias: 'text',
      type: 'text',
      addresses: ['text'],
      mac: 'text',
      ips: ['text'],
      portSecurity: ['text'],
      options: 'any',
      peer: 'text',
      trunk: { parent: 'text', tag: 'number' },
      boundTo: chassisPlaceKeys,
      state: 'text',
    },
  ],
  acls: ['text'],
  loadBalancers: ['text'],
};

const logicalRouterKeys: JsonKeys<LogicalRouter, Json.LogicalRouter> = {
  id: 'text',
  name: 'text',
  alias: 'text',
  enabled: 'boolean',
  pinnedTo: chassisPlaceKeys,
  ports: [
    {
      id: 'text',
      name: 'text',
      enabled: 'boolean',
      mac: 'text',
      networks: ['text'],
      peer: 'text',
      gateways: [{ ...chassisPlaceKeys, priority: 'number', bfd: 'text' }],
      activeOn: chassisPlaceKeys,
    },
  ],
  routes: [
    { id: 'text', kind: 'text', prefix: 'text', nextHop: 'text', port: 'text', bySource: 'boolean', table: 'text' },
  ],
  policies: [{ id: 'text', priority: 'number', match: 'text', action: 'text', nextHops: ['text'] }],
  nat: [{ id: 'text', type: 'text', logicalIp: 'text', externalIp: 'text', logicalPort: 'text' }],
  loadBalancers: ['text'],
};

const logicalNetworkKeys: JsonKeys<LogicalNetwork, Json.LogicalNetwork> = {
  switches: [logicalSwitchKeys],
  routers: [logicalRouterKeys],
  portGroups: [{ id: 'text', name: 'text', ports: ['text'], acls: ['text'] }],
  addressSets: [{ id: 'text', name: 'text', addresses: ['text'] }],
  acls: [
    {
      id: 'text',
      name: 'text',
      direction: 'text',
      priority: 'number',
      tier: 'number',
      afterLb: 'boolean',
      match: 'text',
      action: 'text',
    },
  ],
  loadBalancers: [
    { id: 'text', name: 'text', alias: 'text', protocol: 'text', vips: [{ vip: 'text', backends: ['text'] }] },
  ],
  northbound: networkSourceKeys,
  southbound: networkSourceKeys,
};

/** The keys that `quorate graph --json` prints, with the type of each. */
export const graphKeys: JsonKeys<DrawnNetwork, Json.Graph> = {
  boxes: [
    {
      id: 'text',
      kind: 'text',
      name: 'text',
      subnets: ['text'],
      faults: ['text'],
      ports: [{ addresses: ['text'], node: 'text', name: 'text', state: 'text', type: 'text' }],
    },
  ],
  connections: [
    {
      from: 'text',
      to: 'text',
      fromPort: 'text',
      toPort: 'text',
      addresses: ['text'],
      gateway: 'text',
      faults: ['text'],
    },
  ],
  network: logicalNetworkKeys,
};
