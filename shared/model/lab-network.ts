import type { LinkState } from './link.ts';

/** A network that connects the nodes of a lab. */
export interface NetworkView {
  /** Name in the engine, e.g. `microovn-1-mgmt`. */
  readonly name: string;
  /** Engine id of the network. */
  readonly id: string;
  /** What the network is for, e.g. `mgmt` for databases and daemons, or `underlay` for tunnels. */
  readonly role: string;
  /** The network's name in the app. */
  readonly title: string;
  /** CIDR, e.g. `172.28.31.0/24`. */
  readonly subnet: string;
  /** The link faults that are in effect. Missing if there are none. */
  readonly links?: readonly LinkState[];
}

/** A tunnel between two nodes. */
export interface TunnelView {
  /** The node at one end. */
  readonly from: string;
  /** The node at the other end. */
  readonly to: string;
  /** E.g. `geneve`. */
  readonly type: string;
  /**
   * - `up`: packets cross the tunnel in both directions.
   * - `down`: packets do not cross it, or the node at one end is stopped or disconnected.
   * - `half`: only one of the two nodes has set up the tunnel.
   * - `unknown`: the tunnel was not tested yet, or one of the nodes does not respond.
   */
  readonly state: 'up' | 'half' | 'down' | 'unknown';
  /** Set if the tunnel is `up`, but loses packets of the workloads' MTU: their size in bytes. */
  readonly lostPacketBytes?: number;
}
