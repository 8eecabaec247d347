/** The instances that run on a cluster, and whether their packets arrive. */
export interface Workloads {
  /** Sorted by name. */
  readonly instances: readonly Instance[];
  /** Null until the product has an uplink. */
  readonly uplink: Uplink | null;
  /** Only has the paths that have been tested. */
  readonly traffic: readonly TrafficResult[];
}

/** An instance, such as a container, that the cluster runs on one of its nodes. */
export interface Instance {
  /** Its name in the product, e.g. `c1`. */
  readonly name: string;
  /** The node that has its disk. No other node can run it while that one is down. */
  readonly node: string;
  /** `unknown` while its node runs, but the product does not say. On a node that is off, it is `stopped`. */
  readonly state: 'running' | 'stopped' | 'unknown';
  /** The IPv4 address of its first port in a logical network. Null if it has none. */
  readonly address: string | null;
  /** The name of that logical network. Null if it has no such port. */
  readonly network: string | null;
}

/** The physical network through which instances reach hosts outside the cluster. */
export interface Uplink {
  /** Its name in the product, e.g. `UPLINK`. */
  readonly name: string;
  /** E.g. `192.0.2.0/24`. */
  readonly subnet: string;
  /** The auxiliary node in that network, which stands for the rest of the world. */
  readonly host: {
    /** Name of the node. */
    readonly node: string;
    /** Its IPv4 address in the uplink. */
    readonly address: string;
  };
  readonly gateways: readonly UplinkGateway[];
}

/** The router port by which the instances of one logical network reach the uplink. It works on one node at a time. */
export interface UplinkGateway {
  /** The name of the logical network, e.g. `default`. */
  readonly network: string;
  /** Its IPv4 address in the uplink. Null if it has none. */
  readonly address: string | null;
  /** The running node on which it is active. Null while there is none. */
  readonly node: string | null;
  /** The other running nodes that can take over, in that order. */
  readonly standby: readonly string[];
}

/** The last result of real packets from an instance to another one, or to the uplink's host. */
export interface TrafficResult {
  /** The name of the instance. */
  readonly from: string;
  /** The name of an instance, or of the uplink's host. */
  readonly to: string;
  /** `filtered` means that no reply came, but one of your ACLs applies to one of the ends. That is no fault. */
  readonly state: 'arrives' | 'fails' | 'filtered';
}
