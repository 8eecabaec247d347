import * as v from 'valibot';

/** A timer of a lab's product that does not have its default. `ChangedTimer` in `shared/public/` documents the keys. */
const changedTimer = v.object({
  name: v.string(),
  valueMs: v.nullable(v.number()),
  defaultMs: v.number(),
  isObserved: v.boolean(),
  nodes: v.exactOptional(v.pipe(v.array(v.string()), v.readonly())),
  setting: v.exactOptional(v.string()),
  command: v.exactOptional(v.object({ on: v.string(), line: v.string() })),
});
export type ChangedTimer = v.InferOutput<typeof changedTimer>;

/** The key `timers` of a trial's report. It is missing if the recipe declares none, and in older reports. */
export const changedTimers = v.exactOptional(v.pipe(v.array(changedTimer), v.readonly()));

/** A report of a failover. */
export interface WithChangedTimers {
  readonly timers?: readonly ChangedTimer[];
}
