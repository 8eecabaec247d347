import * as v from 'valibot';
import type { Wanted } from '../amounts/read-amount.ts';
import type { Millis } from './observed.ts';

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
  /** `NetworkView.role`, e.g. `mgmt`. */
  readonly network: string;
}

/** The largest values that can be asked for. */
export const linkLimits = { delayMs: 60_000, rateKbit: 1_000_000, port: 65_535, seconds: 86_400 } as const;

/** What users can enter for a fault: in options, in the form and in experiments. `delay` is also for the jitter. */
export const linkAmounts = {
  delay: { unit: 'ms', min: 0, max: linkLimits.delayMs },
  loss: { unit: '%', min: 0, max: 100, fractions: true },
  // A number alone would be bits for tc(8), and is more often meant as something else.
  rate: { unit: 'kbit', min: 1, max: linkLimits.rateKbit, needsUnit: true },
  port: { unit: '', min: 1, max: linkLimits.port },
  for: { unit: 's', min: 1, max: linkLimits.seconds, fractions: true },
} as const satisfies Record<string, Wanted>;

const whole = (least: number, most: number) => v.pipe(v.number(), v.integer(), v.minValue(least), v.maxValue(most));
const name = v.pipe(v.string(), v.maxLength(200));

/**
 * One direction as it should be. Without a delay, loss or rate, it is repaired: only `port`, or without a port all its
 * faults.
 */
export const linkInput = v.strictObject({
  from: name,
  to: name,
  /** `NetworkView.role`. Default: all networks that both nodes have. */
  network: v.optional(name),
  delayMs: whole(0, linkLimits.delayMs),
  loss: v.pipe(v.number(), v.minValue(0), v.maxValue(100)),
  /** At most `delayMs`. */
  jitterMs: v.optional(whole(0, linkLimits.delayMs)),
  rateKbit: v.optional(whole(1, linkLimits.rateKbit)),
  port: v.optional(whole(1, linkLimits.port)),
});
export type LinkInput = v.InferOutput<typeof linkInput>;

/**
 * After this many seconds the faults end by themselves, also if Quorate has exited. Until then they come on top of
 * lasting ones.
 */
export const linkSeconds = v.optional(v.pipe(v.number(), v.minValue(1), v.maxValue(linkLimits.seconds)));

/** The shapes that have a name. */
export const partitionShapes = ['isolate', 'bridge', 'ring', 'one-way'] as const;
export type PartitionShape = (typeof partitionShapes)[number];

/** How to split a lab: see `shared/links/partition.ts`. */
export const partitionInput = v.variant('shape', [
  /** With `oneWay`, only the packets of each group to later ones are lost. */
  v.strictObject({
    shape: v.literal('groups'),
    groups: v.pipe(v.array(v.array(name)), v.maxLength(100)),
    oneWay: v.optional(v.boolean()),
  }),
  /** `node`: a name, or `leader` (the default) or `follower`, also in the words of a product such as `primary`. */
  v.strictObject({ shape: v.picklist(['isolate', 'bridge', 'one-way']), node: v.optional(name) }),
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
  /** Nodes change one by one: the first not before `startedAt`, and the last not after `endedAt`. */
  readonly startedAt: Millis;
  readonly endedAt: Millis;
}

/** What a change of links would do. */
export interface LinksPreview {
  readonly title: string;
  /** The calls of the engine as a user would type them. Empty if nothing would change. */
  readonly lines: readonly string[];
  /** Whether the image of sidecars has to be built first. */
  readonly buildsImage: boolean;
}

/**
 * What sidecars need of the kernel: `drop` for cuts and loss, `delay` also for rates and all faults of an underlay, and
 * `capture`.
 */
export const kernelAbilities = ['drop', 'delay', 'capture'] as const;

/** The result of really trying one of them. */
export interface KernelCheck {
  readonly ability: (typeof kernelAbilities)[number];
  readonly works: boolean;
  /** What the program said if it does not work. */
  readonly why?: string;
}
