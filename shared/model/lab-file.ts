import * as v from 'valibot';
import type { WireError } from '../errors.ts';
import type { ValidationProblem } from '../walkthrough/walkthrough.ts';
import type { LabRequest, RequestInput } from './request.ts';
import { secretValuesInput } from './secret-markers.ts';

/** The keys of a lab file that Quorate writes. `zones` lists the zone of each node. */
export type LabFileContent = Omit<RequestInput, 'zones' | 'secrets'> & Pick<LabRequest, 'zones'>;

/** A lab file that would deploy an existing lab again. */
export interface ExportedLabFile {
  readonly file: LabFileContent;
  /** The file as YAML. */
  readonly text: string;
  /** Sentences that say why the file would not reproduce the lab. */
  readonly warnings: readonly string[];
}

/** A user's lab file, and the lab to apply it to. That lab takes the place of the name in the file. */
export const labFileUpload = v.strictObject({
  lab: v.string(),
  /** In Base64, because the backend detects the encoding of the text. */
  content: v.pipe(v.string(), v.maxLength(1_048_576)),
  fileName: v.string(),
  /** The file's path, if it is known. The file's `recipe: ./folder` is relative to it. */
  path: v.optional(v.string()),
});
export type LabFileUpload = v.InferOutput<typeof labFileUpload>;

const interruptedActionChoice = v.picklist(['repeat', 'skip']);
/** What to do with an action that an earlier apply started and did not finish. */
export type InterruptedActionChoice = v.InferOutput<typeof interruptedActionChoice>;

/** The request to apply a lab file whose preview the user has confirmed. */
export const labFileApplication = v.strictObject({
  ...labFileUpload.entries,
  /** From the preview. If the changes are no longer those of the preview, the request is refused. */
  fingerprint: v.string(),
  interrupted: v.optional(interruptedActionChoice),
  /** The values of the preview's `secretNames`. */
  secrets: v.optional(secretValuesInput),
});
export type LabFileApplication = v.InferOutput<typeof labFileApplication>;

/** One difference between a lab and a lab file. */
export interface LabFileChange {
  /** `needs-new-lab` is a difference that cannot be applied. */
  readonly kind: 'needs-new-lab' | 'add' | 'remove' | 'action';
  /** E.g. `remove node-3`. */
  readonly text: string;
}

/** What applying a lab file would do. */
export interface LabFilePreview {
  /** The file's validation errors. If there are any, it was not compared with the lab. */
  readonly problems: readonly ValidationProblem[];
  /** Sentences about what was assumed, e.g. the file's encoding. */
  readonly notes: readonly string[];
  /** In the order in which they would be applied. */
  readonly changes: readonly LabFileChange[];
  /** One sentence for each change that loses data. */
  readonly losses: readonly string[];
  /** Why the changes cannot be applied, or null if they can. */
  readonly refusal: WireError | null;
  /** The action that an earlier apply did not finish. The user has to choose whether to repeat or skip it. */
  readonly interruptedAction: string | null;
  /** The names of the markers in the new actions, whose values the user has to give. Missing if there are none. */
  readonly secretNames?: readonly string[];
  /** Identifies these changes of this lab. */
  readonly fingerprint: string;
}
