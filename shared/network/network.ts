/**
 * Everything that a user has built in OVN's Northbound (ovn-nb(5)), with the chassis bindings that the Southbound
 * reports. An `id` is the UUID of the Northbound row: the names of switches and routers can be empty, and need not be
 * unique. All lists are sorted by name, unless they say otherwise.
 */
export interface LogicalNetwork {
  readonly switches: readonly LogicalSwitch[];
  readonly routers: readonly LogicalRouter[];
  readonly portGroups: readonly PortGroup[];
  readonly addressSets: readonly AddressSet[];
  /** Highest priority first. */
  readonly acls: readonly Acl[];
  readonly loadBalancers: readonly LoadBalancer[];
  readonly northbound: NetworkSource;
  readonly southbound: NetworkSource;
}

/** The server from which a database is read. */
export interface NetworkSource {
  /** False: the rows are the last known ones, and may be out of date. */
  readonly answers: boolean;
  /** Null before any server has responded. */
  readonly node: string | null;
  /** Absolute path of its unix socket in the node. */
  readonly socket: string;
}

/** A chassis, and the node of the lab that it is. */
export interface ChassisPlace {
  readonly chassis: string;
  /** Null if no node has registered a chassis of this name. */
  readonly node: string | null;
  /** False if the node is stopped, paused or unreachable, or if there is no such node. */
  readonly runs: boolean;
}

export interface LogicalSwitch {
  readonly id: string;
  readonly name: string;
  /** The name that the switch has in Neutron or Kubernetes. */
  readonly alias?: string;
  /** From `other_config:subnet`, otherwise those of the router ports that it is connected to, e.g. `10.1.0.0/24`. */
  readonly subnets: readonly string[];
  readonly ports: readonly SwitchPort[];
  /**
   * The ids of the switch's own ACLs, and of the ACLs of each port group that has a port on the switch: OVN applies
   * both kinds to the whole switch. Highest priority first.
   */
  readonly acls: readonly string[];
  /** The ids of its load balancers, including those in its load balancer groups. */
  readonly loadBalancers: readonly string[];
}

/**
 * `down`: it is bound, but ovn-controller has not installed its flows. `node-down`: both databases still say that it is
 * bound, but its node does not run. `unknown`: the Southbound does not respond.
 */
export type PortState = 'up' | 'down' | 'node-down' | 'unbound' | 'disabled' | 'unknown';

export interface SwitchPort {
  readonly id: string;
  readonly name: string;
  /** The name that the port has in Neutron or Kubernetes. */
  readonly alias?: string;
  /** As in OVN: empty for the port of a workload, otherwise e.g. `router`, `localnet`. */
  readonly type: string;
  /** As written, e.g. `02:00:00:00:00:01 10.0.0.1`, `dynamic`, `router`, `unknown`. */
  readonly addresses: readonly string[];
  /** The first MAC address in `addresses`, or the dynamic one. */
  readonly mac: string | null;
  /** All IP addresses, including the dynamic ones, without prefix length. */
  readonly ips: readonly string[];
  readonly portSecurity: readonly string[];
  readonly options: Readonly<Record<string, string>>;
  /** Name of the router port or switch port that it is connected to. That port may not exist. */
  readonly peer: string | null;
  /** For a child of a trunk: the name of the port through which it sends, and its VLAN there. */
  readonly trunk?: { readonly parent: string; readonly tag: number };
  /** For a localnet port: the nodes whose `ovn-bridge-mappings` have its network. */
  readonly mappedOn?: readonly string[];
  readonly boundTo: ChassisPlace | null;
  /** Null for an enabled port that no single chassis binds, e.g. of the type `router` or `localnet`. */
  readonly state: PortState | null;
}

export interface LogicalRouter {
  readonly id: string;
  readonly name: string;
  /** The name that the router has in Neutron or Kubernetes. */
  readonly alias?: string;
  readonly enabled: boolean;
  /** Set for a gateway router, which exists on one chassis only (`options:chassis`). */
  readonly pinnedTo: ChassisPlace | null;
  readonly ports: readonly RouterPort[];
  /** The connected ones first, then the static ones by prefix. */
  readonly routes: readonly Route[];
  /** Highest priority first. */
  readonly policies: readonly RouterPolicy[];
  readonly nat: readonly NatRule[];
  /** The ids of its load balancers, including those in its load balancer groups. */
  readonly loadBalancers: readonly string[];
}

export interface RouterPort {
  readonly id: string;
  readonly name: string;
  readonly enabled: boolean;
  readonly mac: string;
  /** Addresses with prefix length, e.g. `10.1.0.1/24`. */
  readonly networks: readonly string[];
  /** Name of the port of another router that it is connected to. A connection to a switch is in `SwitchPort.peer`. */
  readonly peer: string | null;
  /** Its gateway chassis or HA chassis, highest priority first. Empty unless it is a distributed gateway port. */
  readonly gateways: readonly GatewayChassis[];
  /**
   * The chassis that has claimed the gateway. The claim remains after that chassis's node has died, until another
   * chassis takes over.
   */
  readonly activeOn: ChassisPlace | null;
}

export interface GatewayChassis extends ChassisPlace {
  readonly priority: number;
  /**
   * `up` if any other chassis has a working BFD session with this one. Null if no responding chassis has a session with
   * it.
   */
  readonly bfd: 'up' | 'down' | null;
}

export interface Route {
  /** The id of the static route, or of the router port for a connected one. */
  readonly id: string;
  readonly kind: 'connected' | 'static';
  readonly prefix: string;
  /** An address, or `discard`. Null if there is none. */
  readonly nextHop: string | null;
  readonly port: string | null;
  /** `policy` is `src-ip`: the prefix matches the source of a packet. */
  readonly bySource: boolean;
  /** Empty for the main table. */
  readonly table: string;
}

export interface RouterPolicy {
  readonly id: string;
  readonly priority: number;
  readonly match: string;
  /** `allow`, `drop`, `reroute`, `jump` */
  readonly action: string;
  readonly nextHops: readonly string[];
}

export interface NatRule {
  readonly id: string;
  /** `snat`, `dnat`, `dnat_and_snat` */
  readonly type: string;
  /** An address, or for `snat` also a subnet. */
  readonly logicalIp: string;
  readonly externalIp: string;
  readonly logicalPort: string | null;
}

export interface Acl {
  readonly id: string;
  /** Empty if it has none. */
  readonly name: string;
  /** `from-lport`, `to-lport` */
  readonly direction: string;
  readonly priority: number;
  /** Lower tiers are evaluated first. */
  readonly tier: number;
  /** A `from-lport` ACL with `options:apply-after-lb`. It is evaluated after all others of that direction. */
  readonly afterLb: boolean;
  readonly match: string;
  /** `allow`, `allow-related`, `allow-stateless`, `drop`, `reject`, `pass` */
  readonly action: string;
}

export interface PortGroup {
  readonly id: string;
  readonly name: string;
  /** The names of its ports. */
  readonly ports: readonly string[];
  /** The ids of its ACLs. */
  readonly acls: readonly string[];
}

export interface AddressSet {
  readonly id: string;
  readonly name: string;
  readonly addresses: readonly string[];
}

export interface LoadBalancer {
  readonly id: string;
  readonly name: string;
  /** The name that the load balancer has in Neutron or Kubernetes. */
  readonly alias?: string;
  /** `tcp`, `udp`, `sctp`. It only matters for a virtual address with a port. */
  readonly protocol: string;
  /** As written, e.g. `10.96.0.10:80` with the backends `10.1.0.11:8080` and `10.1.0.12:8080`. */
  readonly vips: readonly { readonly vip: string; readonly backends: readonly string[] }[];
}

/** A row of the Southbound's `Logical_Flow`, as `ovn-sbctl lflow-list` prints it. */
export interface LogicalFlow {
  readonly pipeline: 'ingress' | 'egress';
  readonly table: number;
  /** E.g. `ls_in_acl_eval`. */
  readonly stage: string;
  readonly priority: number;
  readonly match: string;
  readonly actions: string;
}

/** The logical flows of a switch or router, in the order of evaluation. */
export interface LogicalFlows {
  readonly flows: readonly LogicalFlow[];
  /** The command that printed them, as a user would type it in `node`. */
  readonly command: string;
  readonly node: string;
}

/** A row of the Northbound that has a name. */
export interface NamedRow {
  readonly id: string;
  readonly name: string;
  readonly alias?: string;
}

/**
 * Returns the name to display for a row: its alias, its own name, or the start of its UUID, which `ovn-nbctl` accepts
 * too.
 */
export const getRowTitle = ({ id, name, alias }: NamedRow): string => alias ?? (name === '' ? id.slice(0, 8) : name);

/** Removes the prefix length from an address: `10.1.0.1` for `10.1.0.1/24`. */
export const stripPrefixLength = (address: string): string => address.replace(/\/\d+$/, '');
