import * as v from 'valibot';
import { diskBreakInputSchema } from '../../model/disk.ts';
import {
  linkInput,
  faultDurationSchema,
  partitionInput,
  type LinksChanged,
  type LinksPreview,
} from '../../model/link.ts';
import { labNameInput, labAndForceFields } from '../names.ts';

const linksInput = v.strictObject({
  ...labAndForceFields,
  links: v.pipe(v.array(linkInput), v.minLength(1), v.maxLength(10_000)),
  seconds: faultDurationSchema,
});
const labPartitionInput = v.strictObject({
  ...labAndForceFields,
  partition: partitionInput,
  network: v.optional(v.string()),
  seconds: faultDurationSchema,
});

/** The calls for faults of links and disks. */
export const faultCalls = {
  /** Sets or repairs a single link, in one direction. */
  'link.set': v.strictObject({ lab: v.string(), ...linkInput.entries }),
  /**
   * Sets or repairs many links at once, and returns when all changes are in effect. The first fault may have to build
   * the sidecar's image, whose progress the topic `netImage` reports.
   */
  'links.set': linksInput,
  /** Partitions a lab in one network, named by its role, or in all networks. Replaces the earlier cuts. */
  'links.partition': labPartitionInput,
  /** Ends all link faults and disk faults. */
  'links.heal': v.strictObject(labAndForceFields),
  /**
   * Returns what `links.set`, `links.partition` or `links.heal` would do with this input, or its refusal. Changes
   * nothing.
   */
  'links.preview': v.union([linksInput, labPartitionInput, labNameInput]),
  /** Breaks the disk of a node, or cuts its power. */
  'disk.break': diskBreakInputSchema,
} as const;

/** The results of {@link faultCalls}. */
export interface FaultOutputs {
  'link.set': void;
  'links.set': LinksChanged;
  'links.partition': LinksChanged;
  'links.heal': LinksChanged;
  'links.preview': LinksPreview;
  'disk.break': { readonly runId: string };
}
