import type { Observed } from './observed.ts';

export interface LogicalPortView {
  /** Name of the port in OVN. */
  readonly name: string;
  /** The name that its owner has given it in Neutron or Kubernetes. */
  readonly alias?: string;
  /** Logical switch or router it belongs to. */
  readonly parent: string;
  /** Type in OVN, e.g. `router`, `localnet`. */
  readonly type: string;
  /** As in the Northbound, e.g. `0a:00:00:00:00:01 10.0.0.2`. */
  readonly addresses: readonly string[];
  /** The addresses that OVN has chosen for `dynamic`, e.g. `0a:00:00:00:00:01 10.0.0.2`. */
  readonly dynamic?: string;
  /**
   * The router port that a switch port of type `router` is connected to (ovn-nb(5), `options:router-port`).
   * Missing for other types.
   */
  readonly peer?: string;
  /** Its `options:requested-chassis`. No other chassis binds it. */
  readonly asksFor?: string;
  /** Its `options:iface-id-ver`. Only an interface with the same value binds it. */
  readonly interfaceVersion?: string;
  /** For a child of a trunk: the name of its parent port. */
  readonly childOf?: string;
  /** The node that the port is bound to, or null. */
  readonly node: string | null;
  /** Whether OVN reports it as up. Null if it reports nothing. */
  readonly up: boolean | null;
}

export interface ChassisView {
  /** Its system id. */
  readonly name: string;
  /** Host name of its node. */
  readonly hostname: string;
  /** E.g. `geneve`. */
  readonly encapType: string;
  /** The address at which its tunnels end. */
  readonly encapIp: string;
  /** Its ovn-controller says that it is connected to the Southbound, and its bridge responds. */
  readonly connected?: true;
}

export interface GatewayView {
  /** Name of the router port. */
  readonly port: string;
  /** The running node that has claimed it, if any. */
  readonly node: string | null;
  /** Its other chassis that run, highest priority first. */
  readonly standby: readonly string[];
}

/** A logical switch or router. */
export interface LogicalDevice {
  /** Its name in OVN. */
  readonly name: string;
  /** The name that its owner has given it in Neutron or Kubernetes. */
  readonly alias?: string;
  /** Number of its ports. */
  readonly ports: number;
}

export interface LogicalView {
  readonly switches: readonly LogicalDevice[];
  readonly routers: readonly LogicalDevice[];
  /** The ports of the switches and routers. */
  readonly ports: readonly LogicalPortView[];
  /** The chassis in the Southbound. */
  readonly chassis: readonly ChassisView[];
  /** The distributed gateway ports. Missing if there are none. */
  readonly gateways?: readonly GatewayView[];
  /** Whether the Northbound responds. */
  readonly nb: Observed;
  /** Whether the Southbound responds. */
  readonly sb: Observed;
}
