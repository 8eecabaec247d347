import type { Millis } from './common.ts';

/**
 * A fault of what one node sends to another in a network. One direction can have several: for all packets and for
 * single ports, lasting and with an end. A packet suffers all that apply to it.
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
  /** The delay varies by up to this much in both directions. Frames keep their order. Missing if it does not vary. */
  readonly jitterMs?: number;
  /** The most kilobits per second. Missing if there is no limit. */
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

/** One direction of a link as it was asked for. Without a delay, loss or rate, it was repaired. */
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
