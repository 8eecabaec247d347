import * as v from 'valibot';

/** The request to copy a file or a folder out of a node. */
export const downloadRequest = v.strictObject({
  lab: v.string(),
  node: v.string(),
  path: v.pipe(v.string(), v.maxLength(4096), v.regex(/^\/[^\0]*$/, 'it must begin with /')),
});
export type DownloadRequest = v.InferOutput<typeof downloadRequest>;

/** A copy out of a node that has begun. */
export interface OpenedDownload {
  readonly id: string;
  /** The file's own name. A folder becomes the tar archive `NAME.tar`. */
  readonly fileName: string;
  /** The size that the node reports for a file. Null for a folder, and if the size is not reliable. */
  readonly bytes: number | null;
}

/** The next part of a download, or its end. */
export type DownloadPart =
  | { readonly base64: string }
  | {
      readonly base64: null;
      /** Sentences about what was left out, or has changed while it was read. */
      readonly remarks: readonly string[];
    };
