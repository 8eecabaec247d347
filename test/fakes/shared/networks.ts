import type {
  Acl,
  LogicalNetwork,
  LogicalRouter,
  LogicalSwitch,
  RouterPort,
  SwitchPort,
} from '../../../shared/network/network.ts';

/**
 * Builders of OVN logical networks for tests, in the form that the backend sends.
 * The id of each row is its kind followed by its name.
 */

const source = { answers: true, node: 'node-1', socket: '/var/run/ovn/db.sock' };

/** Builds a reference to a chassis whose node is running. */
export const chassis = (node: string) => ({ chassis: node, node, runs: true });

/**
 * Builds the switch port of a workload (a VM or container).
 * @param node the node that it is bound to, or null for an unbound port
 */
export function workloadSwitchPort(name: string, ip: string, node: string | null): SwitchPort {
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

/** Builds a switch port with an OVN port type, such as `router` or `localnet`. */
export function typedSwitchPort(name: string, type: string, peer: string | null = null): SwitchPort {
  const options = type === 'localnet' ? { network_name: 'provider' } : {};
  return { ...workloadSwitchPort(name, '', null), type, addresses: [], mac: null, ips: [], options, peer, state: null };
}

export function routerPort(name: string, network: string, overrides: Partial<RouterPort> = {}): RouterPort {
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
    ...overrides,
  };
}

/**
 * Returns the overrides that make a router port a gateway on these nodes, in descending priority. It is active on the
 * first.
 */
export const gatewayOverrides = (...nodes: [string, ...string[]]): Partial<RouterPort> => ({
  gateways: nodes.map((node, index) => ({ ...chassis(node), priority: 30 - 10 * index, bfd: 'up' })),
  activeOn: chassis(nodes[0]),
});

export function buildTestSwitch(
  name: string,
  ports: readonly SwitchPort[] = [],
  overrides: Partial<LogicalSwitch> = {},
): LogicalSwitch {
  return { id: `ls ${name}`, name, subnets: [], ports, acls: [], loadBalancers: [], ...overrides };
}

export function buildTestRouter(
  name: string,
  ports: readonly RouterPort[] = [],
  overrides: Partial<LogicalRouter> = {},
): LogicalRouter {
  const lists = { routes: [], policies: [], nat: [], loadBalancers: [] };
  return { id: `lr ${name}`, name, enabled: true, pinnedTo: null, ports, ...lists, ...overrides };
}

export function buildTestAcl(name: string, priority: number, action: string, overrides: Partial<Acl> = {}): Acl {
  return {
    id: `acl ${name}`,
    name,
    direction: 'to-lport',
    priority,
    tier: 0,
    afterLb: false,
    match: 'ip',
    action,
    ...overrides,
  };
}

/** Builds a logical network from the given parts. All other lists are empty. */
export function buildTestNetwork(parts: Partial<LogicalNetwork>): LogicalNetwork {
  const lists = { switches: [], routers: [], portGroups: [], addressSets: [], acls: [], loadBalancers: [] };
  return { ...lists, northbound: source, southbound: source, ...parts };
}

/**
 * Builds a multi-tenant network: this many routers on one provider switch, each with four switches of ten unbound
 * ports.
 */
export function buildMultiTenantNetwork(routers: number): LogicalNetwork {
  const numbers = Array.from({ length: routers }, (_, index) => index);
  const switchNumbers = [1, 2, 3, 4];
  const ports = (r: number, s: number) =>
    Array.from({ length: 10 }, (_, p) => workloadSwitchPort(`p${r}-${s}-${p + 11}`, `10.${r}.${s}.${p + 11}`, null));
  return buildTestNetwork({
    routers: numbers.map((r) =>
      buildTestRouter(`r${r}`, [
        ...switchNumbers.map((s) => routerPort(`r${r}-net${s}`, `10.${r}.${s}.1/24`)),
        routerPort(`r${r}-public`, `203.0.113.${r + 10}/24`, gatewayOverrides('node-1', 'node-2')),
      ]),
    ),
    switches: [
      ...numbers.flatMap((r) =>
        switchNumbers.map((s) =>
          buildTestSwitch(
            `net${r}-${s}`,
            [typedSwitchPort(`net${r}-${s}-r`, 'router', `r${r}-net${s}`), ...ports(r, s)],
            {
              subnets: [`10.${r}.${s}.0/24`],
            },
          ),
        ),
      ),
      buildTestSwitch('public', [
        ...numbers.map((r) => typedSwitchPort(`public-r${r}`, 'router', `r${r}-public`)),
        typedSwitchPort('uplink', 'localnet'),
      ]),
    ],
  });
}
