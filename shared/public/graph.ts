/** The switches and routers of an OVN network, each drawn as a box, and the connections between them. */
export interface Graph {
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
  readonly network: LogicalNetwork;
}

/** A port that is not drawn as a connection. */
export interface GraphPort extends Pick<SwitchPort, 'name' | 'type' | 'state'> {
  readonly addresses: readonly string[];
  readonly node: string | null;
}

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
  /** Whether the server responds. If not, the rows are the last known ones, and may be out of date. */
  readonly answers: boolean;
  /** Null before any server has responded. */
  readonly node: string | null;
  /** Absolute path of its unix socket in the node. */
  readonly socket: string;
}

/** A chassis, and the node of the lab on which it runs. */
export interface ChassisPlace {
  readonly chassis: string;
  /** Null if no node has registered a chassis of this name. */
  readonly node: string | null;
  /** False if the node is stopped, paused or unreachable, or if there is no such node. */
  readonly runs: boolean;
}

/** A row of `Logical_Switch`. */
export interface LogicalSwitch {
  readonly id: string;
  readonly name: string;
  /** The switch's name in Neutron or Kubernetes, if one of them has created it. */
  readonly alias?: string;
  /**
   * E.g. `10.1.0.0/24`. They come from `other_config:subnet`, or else from the router ports that are connected to the
   * switch.
   */
  readonly subnets: readonly string[];
  readonly ports: readonly SwitchPort[];
  /**
   * The ids of the ACLs that apply to the switch, highest priority first. They include the ACLs of every port group
   * that has a port on this switch.
   */
  readonly acls: readonly string[];
  /** The ids of its load balancers, including those that it gets from load balancer groups. */
  readonly loadBalancers: readonly string[];
}

/**
 * The state of a switch port.
 * - `down`: the port is bound, but ovn-controller has not installed its flows.
 * - `node-down`: the databases still say that the port is bound, but its node is not running.
 * - `unknown`: the Southbound does not respond.
 */
export type PortState = 'up' | 'down' | 'node-down' | 'unbound' | 'disabled' | 'unknown';

/** A row of `Logical_Switch_Port`, with its binding. */
export interface SwitchPort {
  readonly id: string;
  readonly name: string;
  /** The port's name in Neutron or Kubernetes, if one of them has created it. */
  readonly alias?: string;
  /** As in OVN: empty for the port of a workload, otherwise e.g. `router`, `localnet`. */
  readonly type: string;
  /** The column's entries, unparsed, e.g. `02:00:00:00:00:01 10.0.0.1`, `dynamic`, `router`, `unknown`. */
  readonly addresses: readonly string[];
  /** The first MAC address in `addresses`, or the dynamic one. */
  readonly mac: string | null;
  /** All IP addresses, including the dynamic ones, without prefix length. */
  readonly ips: readonly string[];
  readonly portSecurity: readonly string[];
  readonly options: Readonly<Record<string, string>>;
  /** Name of the router port or switch port that it is connected to. That port may not exist. */
  readonly peer: string | null;
  /** Set if the port sends through a trunk: the name of the parent port, and this port's VLAN tag there. */
  readonly trunk?: { readonly parent: string; readonly tag: number };
  readonly boundTo: ChassisPlace | null;
  /** Null for an enabled port that no single chassis binds, e.g. of the type `router` or `localnet`. */
  readonly state: PortState | null;
}

/** A row of `Logical_Router`. */
export interface LogicalRouter {
  readonly id: string;
  readonly name: string;
  /** The router's name in Neutron or Kubernetes, if one of them has created it. */
  readonly alias?: string;
  readonly enabled: boolean;
  /** Set for a gateway router, which exists on one chassis only (`options:chassis`). */
  readonly pinnedTo: ChassisPlace | null;
  readonly ports: readonly RouterPort[];
  /** The connected routes first, then the static routes by prefix. */
  readonly routes: readonly Route[];
  /** Highest priority first. */
  readonly policies: readonly RouterPolicy[];
  readonly nat: readonly NatRule[];
  /** The ids of its load balancers, including those that it gets from load balancer groups. */
  readonly loadBalancers: readonly string[];
}

/** A row of `Logical_Router_Port`. */
export interface RouterPort {
  readonly id: string;
  readonly name: string;
  readonly enabled: boolean;
  readonly mac: string;
  /** Addresses with prefix length, e.g. `10.1.0.1/24`. */
  readonly networks: readonly string[];
  /**
   * The name of the other port, if this port is connected directly to another router. A connection to a switch is only
   * recorded in the switch port's `peer`.
   */
  readonly peer: string | null;
  /** Its gateway chassis or HA chassis, highest priority first. Empty unless it is a distributed gateway port. */
  readonly gateways: readonly GatewayChassis[];
  /**
   * The chassis on which this gateway port is active. After its node has died, it is still named here until another
   * chassis takes over.
   */
  readonly activeOn: ChassisPlace | null;
}

/** A chassis that can be the gateway of a port. */
export interface GatewayChassis extends ChassisPlace {
  readonly priority: number;
  /**
   * `up` if any other chassis has a working BFD (liveness) session with this one. Null if no responding chassis has
   * such a session at all.
   */
  readonly bfd: 'up' | 'down' | null;
}

/** A connected or static route. */
export interface Route {
  /** The id of the static route, or of the router port for a connected one. */
  readonly id: string;
  readonly kind: 'connected' | 'static';
  readonly prefix: string;
  /** An address, or `discard`. Null if there is none. */
  readonly nextHop: string | null;
  readonly port: string | null;
  /** Whether the prefix is matched against a packet's source instead of its destination (OVN's `policy=src-ip`). */
  readonly bySource: boolean;
  /** The name of the route table. Empty for the main table. */
  readonly table: string;
}

/** A row of `Logical_Router_Policy`. */
export interface RouterPolicy {
  readonly id: string;
  readonly priority: number;
  readonly match: string;
  /** `allow`, `drop`, `reroute`, `jump` */
  readonly action: string;
  readonly nextHops: readonly string[];
}

/** A row of `NAT`. */
export interface NatRule {
  readonly id: string;
  /** `snat`, `dnat`, `dnat_and_snat` */
  readonly type: string;
  /** An address, or for `snat` also a subnet. */
  readonly logicalIp: string;
  readonly externalIp: string;
  readonly logicalPort: string | null;
}

/** A row of `ACL`. */
export interface Acl {
  readonly id: string;
  /** Empty if it has none. */
  readonly name: string;
  /** `from-lport`, `to-lport` */
  readonly direction: string;
  readonly priority: number;
  /** Lower tiers are evaluated first. */
  readonly tier: number;
  /** True for a `from-lport` ACL with `options:apply-after-lb`. Such ACLs are evaluated after the load balancers. */
  readonly afterLb: boolean;
  readonly match: string;
  /** `allow`, `allow-related`, `allow-stateless`, `drop`, `reject`, `pass` */
  readonly action: string;
}

/** A row of `Port_Group`. */
export interface PortGroup {
  readonly id: string;
  readonly name: string;
  /** The names of its ports. */
  readonly ports: readonly string[];
  /** The ids of its ACLs. */
  readonly acls: readonly string[];
}

/** A row of `Address_Set`. */
export interface AddressSet {
  readonly id: string;
  readonly name: string;
  readonly addresses: readonly string[];
}

/** A row of `Load_Balancer`. */
export interface LoadBalancer {
  readonly id: string;
  readonly name: string;
  /** The load balancer's name in Neutron or Kubernetes, if one of them has created it. */
  readonly alias?: string;
  /** `tcp`, `udp`, `sctp`. It only matters for a virtual address with a port. */
  readonly protocol: string;
  /** The virtual addresses, e.g. `10.96.0.10:80` with the backends `10.1.0.11:8080` and `10.1.0.12:8080`. */
  readonly vips: readonly { readonly vip: string; readonly backends: readonly string[] }[];
}
