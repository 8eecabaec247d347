import type { Millis } from './common.ts';

/**
 * A fault on the packets that one node sends to another in a network. One direction can have several faults: for all
 * packets and for single ports, permanent and timed. A packet is subject to every fault that matches it.
 */
export interface LinkState {
  /** Short name of the sender. */
  readonly from: string;
  /** The receiver. */
  readonly to: string;
  /** Added to each frame. */
  readonly delayMs: number;
  /** Percentage of the frames that are lost. 100 cuts the link. */
  readonly loss: number;
  /** The delay varies by up to this much, up or down. Frames keep their order. Missing if it does not vary. */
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

/** One direction of a link as it was requested. A request without a delay, loss or rate repairs that direction. */
export type AskedLink = Omit<LinkState, 'until'>;

/** The result of a partition, or of its end. */
export interface LinksChanged {
  readonly lab: string;
  /** E.g. `Partition node-1 | node-2, node-3`. */
  readonly title: string;
  /** Nodes change one by one: the first not before `startedAt`, and the last not after `endedAt`. */
  readonly startedAt: Millis;
  readonly endedAt: Millis;
  /** All faults of the lab afterwards. */
  readonly faults: readonly LabLink[];
}
