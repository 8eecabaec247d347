import * as v from 'valibot';

/** A time in which a lab had faults, as far as the app has observed it. */
export const storedIncident = v.object({
  lab: v.string(),
  /** When the first fault was seen. */
  at: v.number(),
  /** The last time that a fault was seen. */
  until: v.number(),
  /** Whether the lab was then seen without faults. */
  isRepaired: v.boolean(),
  /** E.g. `node-1 was killed`, with the software's own line, if it had one. Oldest first. */
  faults: v.array(v.object({ happened: v.string(), at: v.number(), quote: v.nullable(v.string()) })),
  /** Each headline with the ms for which it was observed, in the order in which they first appeared. */
  headlines: v.array(v.object({ text: v.string(), ground: v.picklist(['none', 'warn', 'danger']), ms: v.number() })),
});
export type StoredIncident = v.InferOutput<typeof storedIncident>;
