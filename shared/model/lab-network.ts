import type { LinkState } from './link.ts';

export interface NetworkView {
  /** Name in the engine, e.g. `microovn-1-mgmt`. */
  readonly name: string;
  /** Engine id of the network. */
  readonly id: string;
  /** E.g. `mgmt` for databases and daemons, `underlay` for tunnels. */
  readonly role: string;
  /** Its name in the app. */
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
   * `up`: packets cross it in both directions. `down`: they do not, or one end is not running or is disconnected.
   * `half`: only one end has it. `unknown`: not tested yet, or one end does not respond.
   */
  readonly state: 'up' | 'half' | 'down' | 'unknown';
}
