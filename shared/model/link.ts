import * as v from 'valibot';
import type { AmountSpec } from '../amounts/parse-amount.ts';
import type { Millis } from './observed.ts';

/**
 * A fault on the packets that one node sends to another in a network. One direction of a link can have several faults,
 * e.g. one for all packets and one for a single port, or a permanent and a timed one. A packet is affected by every
 * fault that matches it.
 */
export interface LinkState {
  /** Short name of the sender. */
  readonly from: string;
  /** The receiver. */
  readonly to: string;
  /** The delay of each packet. */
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
  /** `NetworkView.role`, e.g. `mgmt`. */
  readonly network: string;
}

/** The largest values that can be requested. */
export const linkLimits = { delayMs: 60_000, rateKbit: 1_000_000, port: 65_535, seconds: 86_400 } as const;

/**
 * The units and ranges of the options of a fault, such as `--delay` and `--for` (its duration). The app's form and
 * experiments use them too. Jitter has the range of `delay`.
 */
export const linkOptionRanges = {
  delay: { unit: 'ms', min: 0, max: linkLimits.delayMs },
  loss: { unit: '%', min: 0, max: 100, allowsFractions: true },
  // A rate needs a unit: tc(8) would read a bare number as bits, which users rarely mean.
  rate: { unit: 'kbit', min: 1, max: linkLimits.rateKbit, needsUnit: true },
  port: { unit: '', min: 1, max: linkLimits.port },
  for: { unit: 's', min: 1, max: linkLimits.seconds, allowsFractions: true },
} as const satisfies Record<string, AmountSpec>;

const integerBetween = (min: number, max: number) => v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max));
const nameSchema = v.pipe(v.string(), v.maxLength(200));

/**
 * The requested state of one direction of a link. A request without a delay, loss or rate limit heals that direction:
 * only the faults of `port` if one is given, and otherwise all faults.
 */
export const linkInput = v.strictObject({
  from: nameSchema,
  to: nameSchema,
  /** `NetworkView.role`. Default: all networks that both nodes have. */
  network: v.optional(nameSchema),
  delayMs: integerBetween(0, linkLimits.delayMs),
  loss: v.pipe(v.number(), v.minValue(0), v.maxValue(100)),
  /** At most `delayMs`. */
  jitterMs: v.optional(integerBetween(0, linkLimits.delayMs)),
  rateKbit: v.optional(integerBetween(1, linkLimits.rateKbit)),
  port: v.optional(integerBetween(1, linkLimits.port)),
});
export type LinkInput = v.InferOutput<typeof linkInput>;

/**
 * The duration of timed faults, in seconds. A timed fault applies in addition to any permanent faults, and ends by
 * itself even if Quorate has exited.
 */
export const faultDurationSchema = v.optional(v.pipe(v.number(), v.minValue(1), v.maxValue(linkLimits.seconds)));

/**
 * The predefined shapes of a partition.
 * - `isolate`: one node is cut from all other members.
 * - `bridge`: two halves cannot reach each other, but one node reaches both.
 * - `ring`: each member only reaches its neighbours, so no two members see the same majority.
 * - `one-way`: one node receives nothing, but the others receive its packets.
 */
export const partitionShapes = ['isolate', 'bridge', 'ring', 'one-way'] as const;
export type PartitionShape = (typeof partitionShapes)[number];

/**
 * How to partition a lab: into `groups` of nodes that cannot reach each other, or into one of the
 * {@link partitionShapes}.
 */
export const partitionInput = v.variant('shape', [
  /** With `oneWay`, only the packets from an earlier group in the list to a later group are lost. */
  v.strictObject({
    shape: v.literal('groups'),
    groups: v.pipe(v.array(v.array(nameSchema)), v.maxLength(100)),
    oneWay: v.optional(v.boolean()),
  }),
  /**
   * `node` is a node's name or a role: `leader` (the default), `follower`, or a product's own name for a role, such as
   * `primary`.
   */
  v.strictObject({ shape: v.picklist(['isolate', 'bridge', 'one-way']), node: v.optional(nameSchema) }),
  v.strictObject({ shape: v.literal('ring') }),
]);
export type Partition = v.InferOutput<typeof partitionInput>;

/** The result of a change of links. */
export interface LinksChanged {
  /** E.g. `Partition node-1 | node-2, node-3`. */
  readonly title: string;
  /** All faults of the lab afterwards. */
  readonly links: readonly LabLink[];
  /** After a heal: the nodes whose disks had a fault. Missing if none had. */
  readonly disks?: readonly string[];
  /** The change is applied to one node after the other, between `startedAt` and `endedAt`. */
  readonly startedAt: Millis;
  readonly endedAt: Millis;
}

/** What a change of links would do. */
export interface LinksPreview {
  readonly title: string;
  /** The engine commands as a user would type them. Empty if nothing would change. */
  readonly lines: readonly string[];
  /** Whether the sidecar image has to be built first. */
  readonly buildsImage: boolean;
}

/**
 * The kernel features that sidecars need.
 * - `drop` is needed for cuts and packet loss.
 * - `delay` is needed for delays and rate limits, and for every fault in an underlay network.
 * - `capture` is needed for packet captures.
 */
export const kernelAbilities = ['drop', 'delay', 'capture'] as const;

/** The result of testing one of the {@link kernelAbilities}. */
export interface KernelCheck {
  readonly ability: (typeof kernelAbilities)[number];
  readonly works: boolean;
  /** The error message of the test, if it failed. */
  readonly why?: string;
}
