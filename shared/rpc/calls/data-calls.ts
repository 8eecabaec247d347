import * as v from 'valibot';
import { dataPart, dataRequest, transferId, type DataPreview, type SavedData } from '../../model/data.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { uploadPart, uploadStart, uploadTarget } from '../../model/upload.ts';

const snapshotReference = v.strictObject({ lab: v.string(), name: v.string() });

/** The calls for snapshots, saved data and uploads. */
export const dataCalls = {
  /** Returns which of the names already exist in a folder of a node. */
  'upload.existing': v.strictObject(uploadTarget),
  /**
   * Begins to copy files into a node. Their content is sent in parts with `upload.write`, and they take effect only at
   * `upload.end`. The upload is cancelled if no part arrives for a minute.
   */
  'upload.start': uploadStart,
  /** Sends one part. Returns when the node has room for the next. */
  'upload.write': uploadPart,
  'upload.end': v.strictObject({ id: v.string() }),
  'upload.cancel': v.strictObject({ id: v.string() }),
  /** The snapshots of one lab or of all, newest first, including those of destroyed labs. */
  'snapshot.list': v.strictObject({ lab: v.optional(v.string()) }),
  /** Saves all nodes of a lab at the same moment. The default name is the next free one, e.g. `snapshot-2`. */
  'snapshot.take': v.strictObject({ lab: v.string(), name: v.optional(v.string()), force: v.optional(v.boolean()) }),
  /** Restores a lab to a snapshot. Also works for destroyed labs. */
  'snapshot.restore': snapshotReference,
  'snapshot.remove': snapshotReference,
  /**
   * Begins to save or load a lab's data. A load continues with `data.write`, `data.preview` and `data.load`, and a save
   * with `data.save` and `data.read`. Both end with `data.close`.
   */
  'data.open': dataRequest,
  'data.write': dataPart,
  /** Lets the product check the uploaded files. Returns what `data.load` would do, and changes nothing. */
  'data.preview': transferId,
  'data.load': v.strictObject({ ...transferId.entries, ignoreErrors: v.boolean() }),
  'data.save': transferId,
  /** Returns the next part of the saved file, or null at its end. */
  'data.read': transferId,
  'data.close': transferId,
} as const;

/** The results of {@link dataCalls}. */
export interface DataOutputs {
  'upload.existing': readonly string[];
  'upload.start': { readonly id: string };
  'upload.write': void;
  'upload.end': void;
  'upload.cancel': void;
  'snapshot.list': readonly Snapshot[];
  'snapshot.take': { readonly runId: string; readonly name: string };
  'snapshot.restore': { readonly runId: string };
  'snapshot.remove': void;
  'data.open': { readonly id: string };
  'data.write': void;
  'data.preview': DataPreview;
  'data.load': { readonly runId: string };
  'data.save': SavedData;
  'data.read': { readonly base64: string | null };
  'data.close': void;
}
