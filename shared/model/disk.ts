import * as v from 'valibot';
import { formatList } from '../text/sentences.ts';

/** The key of the lab setting that every disk fault needs, apart from a wipe. */
export const diskFaultsKey = 'diskFaults';

/** The range of the delay that can be added to each sync. */
export const slowDiskLimits = { unit: 'ms', min: 1, max: 60_000 } as const;

/** The faults of one disk that last until they are healed. */
export interface DiskFaults {
  /** Each sync takes this much longer. */
  readonly slowMs?: number;
  /** No file can grow. */
  readonly full?: true;
  /** Each sync fails. */
  readonly errors?: true;
}

const diskFaultSchema = v.variant('is', [
  v.strictObject({
    is: v.literal('bad'),
    slowMs: v.exactOptional(
      v.pipe(v.number(), v.integer(), v.minValue(slowDiskLimits.min), v.maxValue(slowDiskLimits.max)),
    ),
    full: v.exactOptional(v.literal(true)),
    errors: v.exactOptional(v.literal(true)),
  }),
  v.strictObject({ is: v.picklist(['wipe', 'power']) }),
]);

/**
 * What is done to a disk, by the value of `is`:
 * - `bad`: it gets the {@link DiskFaults} that are set.
 * - `wipe`: its data is erased.
 * - `power`: its node is killed, and loses what was not synced.
 */
export type DiskFault = v.InferOutput<typeof diskFaultSchema>;

/** The input of the RPC call `disk.break`. With `force`, a wipe may erase the only copy of a write. */
export const diskBreakInputSchema = v.strictObject({
  lab: v.string(),
  nodes: v.pipe(v.array(v.string()), v.minLength(1)),
  fault: diskFaultSchema,
  force: v.optional(v.boolean()),
});

/** Describes disk faults in a phrase that follows "The disk", e.g. `is slow (300 ms for each sync) and is full`. */
export const describeDiskFaults = ({ slowMs, full, errors }: DiskFaults): string =>
  formatList([
    ...(slowMs === undefined ? [] : [`is slow (${slowMs} ms for each sync)`]),
    ...(full ? ['is full'] : []),
    ...(errors ? ['fails each sync'] : []),
  ]);

/** Labels a disk with its worst fault, in two words. */
export function formatDiskFaultLabel({ full, errors }: DiskFaults): string {
  if (errors) return 'disk fails';
  return full ? 'disk full' : 'disk slow';
}

/** Returns the title of the change that injects a disk fault. @param nodeNames the formatted names of the nodes */
export function formatDiskFaultTitle(fault: DiskFault, nodeNames: string): string {
  if (fault.is === 'bad') {
    const slow = fault.slowMs === undefined ? [] : [`slow (${fault.slowMs} ms for each sync)`];
    const states = [...slow, ...(fault.full ? ['full'] : []), ...(fault.errors ? ['fail each sync'] : [])];
    return `Make the disk of ${nodeNames} ${formatList(states)}`;
  }
  return fault.is === 'wipe' ? `Wipe the data of ${nodeNames}` : `Cut the power of ${nodeNames}`;
}
