import * as v from 'valibot';
import { diskBreak } from '../../model/disk.ts';
import {
  linkInput,
  linkSeconds,
  partitionInput,
  type KernelCheck,
  type LinksChanged,
  type LinksPreview,
} from '../../model/link.ts';
import { labNameInput, labAndForceFields } from '../names.ts';

const linksInput = v.strictObject({
  ...labAndForceFields,
  links: v.pipe(v.array(linkInput), v.minLength(1), v.maxLength(10_000)),
  seconds: linkSeconds,
});
const labPartitionInput = v.strictObject({
  ...labAndForceFields,
  partition: partitionInput,
  network: v.optional(v.string()),
  seconds: linkSeconds,
});

/** The calls for faults of links and disks. */
export const faultCalls = {
  /** `links.set` for one direction. */
  'link.set': v.strictObject({ lab: v.string(), ...linkInput.entries }),
  /**
   * Sets or repairs many links at once, and returns when all are in effect. The first fault can build an image: see the
   * topic `netImage`.
   */
  'links.set': linksInput,
  /** Splits a lab in one network (`NetworkView.role`) or in all. Replaces the earlier cuts. */
  'links.partition': labPartitionInput,
  /** Ends all faults of links. */
  'links.heal': v.strictObject(labAndForceFields),
  /** What `links.set`, `links.partition` or `links.heal` would do with this input, or its refusal. Changes nothing. */
  'links.preview': v.union([linksInput, labPartitionInput, labNameInput]),
  /**
   * Tests the kernel features of an engine that link faults and captures need. Null if their image is missing, unless
   * `build` is set.
   */
  'links.check': v.strictObject({ on: v.optional(v.string()), build: v.optional(v.boolean()) }),
  /** Breaks the disk of a node, or cuts its power. `links.heal` ends the persistent faults. */
  'disk.break': diskBreak,
} as const;

/** The results of {@link faultCalls}. */
export interface FaultOutputs {
  'link.set': void;
  'links.set': LinksChanged;
  'links.partition': LinksChanged;
  'links.heal': LinksChanged;
  'links.preview': LinksPreview;
  'links.check': readonly KernelCheck[] | null;
  'disk.break': { readonly runId: string };
}
