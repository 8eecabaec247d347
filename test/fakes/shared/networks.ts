import type {
  Acl,
  LogicalNetwork,
  LogicalRouter,
  LogicalSwitch,
  RouterPort,
  SwitchPort,
} from '../../../shared/network/network.ts';

/** Logical networks in the form that the backend sends. Only for tests. The id of a row is its kind and its name. */

const source = { answers: true, node: 'node-1', socket: '/var/run/ovn/db.sock' };

/** A chassis whose node runs. */
export const chassis = (node: string) => ({ chassis: node, node, runs: true });

/** @param node null for an unbound port */
export function workload(name: string, ip: string, node: string | null): SwitchPort {
  const mac = '02:00:00:00:00:01';
  return {
    id: `lsp ${name}`,
    name,
    type: '',
    addresses: [`${mac} ${ip}`],
    mac,
    ips: [ip],
    portSecurity: [],
    options: {},
    peer: null,
    boundTo: node === null ? null : chassis(node),
    state: node === null ? 'unbound' : 'up',
  };
}

/** A switch port of another type than a workload. */
export function special(name: string, type: string, peer: string | null = null): SwitchPort {
  const options = type === 'localnet' ? { network_name: 'provider' } : {};
  return { ...workload(name, '', null), type, addresses: [], mac: null, ips: [], options, peer, state: null };
}

export function routerPort(name: string, network: string, rest: Partial<RouterPort> = {}): RouterPort {
  const mac = '02:00:00:ff:00:01';
  return {
    id: `lrp ${name}`,
    name,
    enabled: true,
    mac,
    networks: [network],
    peer: null,
    gateways: [],
    activeOn: null,
    ...rest,
  };
}

/** Makes a router port a gateway, which the first node has. */
export const gatewayOn = (...nodes: [string, ...string[]]): Partial<RouterPort> => ({
  gateways: nodes.map((node, index) => ({ ...chassis(node), priority: 30 - 10 * index, bfd: 'up' })),
  activeOn: chassis(nodes[0]),
});

export function switchOf(
  name: string,
  ports: readonly SwitchPort[] = [],
  rest: Partial<LogicalSwitch> = {},
): LogicalSwitch {
  return { id: `ls ${name}`, name, subnets: [], ports, acls: [], loadBalancers: [], ...rest };
}

export function routerOf(
  name: string,
  ports: readonly RouterPort[] = [],
  rest: Partial<LogicalRouter> = {},
): LogicalRouter {
  const lists = { routes: [], policies: [], nat: [], loadBalancers: [] };
  return { id: `lr ${name}`, name, enabled: true, pinnedTo: null, ports, ...lists, ...rest };
}

export function aclOf(name: string, priority: number, action: string, rest: Partial<Acl> = {}): Acl {
  return {
    id: `acl ${name}`,
    name,
    direction: 'to-lport',
    priority,
    tier: 0,
    afterLb: false,
    match: 'ip',
    action,
    ...rest,
  };
}

export function networkOf(parts: Partial<LogicalNetwork>): LogicalNetwork {
  const lists = { switches: [], routers: [], portGroups: [], addressSets: [], acls: [], loadBalancers: [] };
  return { ...lists, northbound: source, southbound: source, ...parts };
}

/** Routers on one provider switch, each with four switches of ten unbound ports. */
export function projectsOf(routers: number): LogicalNetwork {
  const numbers = Array.from({ length: routers }, (_, index) => index);
  const four = [1, 2, 3, 4];
  const ports = (r: number, s: number) =>
    Array.from({ length: 10 }, (_, p) => workload(`p${r}-${s}-${p + 11}`, `10.${r}.${s}.${p + 11}`, null));
  return networkOf({
    routers: numbers.map((r) =>
      routerOf(`r${r}`, [
        ...four.map((s) => routerPort(`r${r}-net${s}`, `10.${r}.${s}.1/24`)),
        routerPort(`r${r}-public`, `203.0.113.${r + 10}/24`, gatewayOn('node-1', 'node-2')),
      ]),
    ),
    switches: [
      ...numbers.flatMap((r) =>
        four.map((s) =>
          switchOf(`net${r}-${s}`, [special(`net${r}-${s}-r`, 'router', `r${r}-net${s}`), ...ports(r, s)], {
            subnets: [`10.${r}.${s}.0/24`],
          }),
        ),
      ),
      switchOf('public', [
        ...numbers.map((r) => special(`public-r${r}`, 'router', `r${r}-public`)),
        special('uplink', 'localnet'),
      ]),
    ],
  });
}
