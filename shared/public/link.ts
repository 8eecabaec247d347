import type { Millis } from './common.ts';

/**
 * A fault on the packets that one node sends to another in a network. One direction can have several faults: for all
 * packets and for single ports, permanent and timed. A packet is subject to every fault that matches it.
 */
export interface LinkState {
  /** Short name of the sender. */
  readonly from: string;
  /** Short name of the receiver. */
  readonly to: string;
  /** The delay that is added to each packet. */
  readonly delayMs: number;
  /** Percentage of the packets that are lost. 100 cuts the link. */
  readonly loss: number;
  /** The delay varies by up to this much, up or down. Packets keep their order. Missing if it does not vary. */
  readonly jitterMs?: number;
  /** The rate limit in kilobits per second. Missing if there is none. */
  readonly rateKbit?: number;
  /** The fault only applies to TCP and UDP from or to this port. Missing if it applies to all packets. */
  readonly port?: number;
  /** When the fault ends by itself. Missing if it lasts until it is healed. */
  readonly until?: Millis;
}

/** A fault with its network. */
export interface LabLink extends LinkState {
  /** The role of the network, e.g. `mgmt`. */
  readonly network: string;
}

/** A fault as the user requested it. A request without a delay, loss or rate heals that direction. */
export type RequestedLink = Omit<LinkState, 'until'>;

/** The result of creating or healing a partition. */
export interface LinksChanged {
  readonly lab: string;
  /** E.g. `Partition node-1 | node-2, node-3`. */
  readonly title: string;
  /** The nodes change one by one, between `startedAt` and `endedAt`. */
  readonly startedAt: Millis;
  readonly endedAt: Millis;
  /** All faults of the lab afterwards. */
  readonly faults: readonly LabLink[];
}
