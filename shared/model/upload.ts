import * as v from 'valibot';

export const uploadLimits = {
  /** The most files and folders that can be dropped at once, not counting their contents. */
  maxNames: 1000,
  /** The size of one part, which as Base64 fits into an RPC frame. */
  partBytes: 512 * 1024,
} as const;

const isFileName = (text: string): boolean => !['', '.', '..'].includes(text) && !/[/\0]/.test(text);

/** The name of a file, without a folder. */
export const fileName = v.pipe(v.string(), v.check(isFileName, 'it must be the name of a file'));

/** A relative path: file names with slashes between them. */
export const relativePath = v.pipe(
  v.string(),
  v.check((path) => path.split('/').every(isFileName), 'it must be a relative path'),
);

const namesSchema = v.pipe(v.array(fileName), v.maxLength(uploadLimits.maxNames));

/** The destination of an upload: files and folders with these names, in a folder of a node. */
export const uploadTarget = {
  lab: v.string(),
  node: v.string(),
  folder: v.pipe(v.string(), v.regex(/^\/[^\0]*$/, 'it must begin with /')),
  names: namesSchema,
};
export type UploadTarget = v.InferOutput<v.StrictObjectSchema<typeof uploadTarget, undefined>>;

/** Begins an upload. `replace` lists those of the `names` that may be overwritten. */
export const uploadStart = v.strictObject({ ...uploadTarget, replace: namesSchema });
export type UploadStart = v.InferOutput<typeof uploadStart>;

/** The next bytes of an upload. */
export const uploadPart = v.strictObject({
  id: v.string(),
  /** Begins a file or, if `size` is null, a folder. The first segment of `path` is one of the upload's `names`. */
  entry: v.optional(
    v.strictObject({
      path: relativePath,
      size: v.nullable(v.pipe(v.number(), v.safeInteger(), v.minValue(0))),
    }),
  ),
  base64: v.string(),
});
export type UploadPart = v.InferOutput<typeof uploadPart>;
