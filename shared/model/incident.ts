import * as v from 'valibot';

/**
 * What faults can mean for writes, the worst first.
 * - `split`: several replicas accept writes.
 * - `stopped`: all writes fail.
 * - `some`: only some writes fail.
 * - `no-effect`: writes are stored, but a program that acts on them does not work.
 * - `election`: writes wait for a leader.
 * - `possible`: nothing prevents writes.
 */
export const writeEffects = ['split', 'stopped', 'some', 'no-effect', 'election', 'possible', 'unknown'] as const;
export type WriteEffect = (typeof writeEffects)[number];

/** The stored record of an incident: a period in which a lab had faults, as far as the app has observed it. */
export const storedIncident = v.object({
  lab: v.string(),
  /** When the first fault was seen. */
  at: v.number(),
  /** The last time that a fault was seen. */
  until: v.number(),
  /** Whether the lab was then seen without faults. */
  isRepaired: v.boolean(),
  /** Set if the incident ended because a new fault began, and none of its own faults remained. */
  isReplaced: v.optional(v.literal(true)),
  /** The worst effect on writes that its headlines have implied. No client has measured it. */
  writes: v.optional(v.picklist(writeEffects)),
  /** E.g. `node-1 was killed`, with the software's own line, if it had one. Oldest first. */
  faults: v.array(
    v.object({
      happened: v.string(),
      at: v.number(),
      quote: v.nullable(v.string()),
      kind: v.optional(v.picklist(['node', 'links', 'warning'])),
    }),
  ),
  /**
   * The headlines in the order in which they first appeared, each with its colour (`ground`) and the milliseconds for
   * which it was observed.
   */
  headlines: v.array(v.object({ text: v.string(), ground: v.picklist(['none', 'warn', 'danger']), ms: v.number() })),
});
export type StoredIncident = v.InferOutput<typeof storedIncident>;
