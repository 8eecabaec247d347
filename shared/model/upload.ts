import * as v from 'valibot';

/**
 * `names`: the most files and folders that can be dropped at once, not counting their contents. `chunkBytes`: the size
 * of one part, which as Base64 fits into an RPC frame.
 */
export const uploadLimits = { names: 1000, chunkBytes: 512 * 1024 } as const;

const isName = (text: string): boolean => !['', '.', '..'].includes(text) && !/[/\0]/.test(text);

/** The name of a file, without a folder. */
export const fileName = v.pipe(v.string(), v.check(isName, 'it must be the name of a file'));

/** A relative path: file names with slashes between them. */
export const relativePath = v.pipe(
  v.string(),
  v.check((path) => path.split('/').every(isName), 'it must be a relative path'),
);

const names = v.pipe(v.array(fileName), v.maxLength(uploadLimits.names));

/** The destination of an upload: files and folders with these names, in a folder of a node. */
export const uploadTarget = {
  lab: v.string(),
  node: v.string(),
  folder: v.pipe(v.string(), v.regex(/^\/[^\0]*$/, 'it must begin with /')),
  names,
};
export type UploadTarget = v.InferOutput<v.StrictObjectSchema<typeof uploadTarget, undefined>>;

/** Begins an upload. `replace` lists the `names` that may be overwritten. */
export const uploadStart = v.strictObject({ ...uploadTarget, replace: names });
export type UploadStart = v.InferOutput<typeof uploadStart>;

/** The next bytes of an upload. */
export const uploadPart = v.strictObject({
  id: v.string(),
  /** Begins a file or, if `size` is null, a folder. Its path begins with one of the names. */
  entry: v.optional(
    v.strictObject({
      path: relativePath,
      size: v.nullable(v.pipe(v.number(), v.safeInteger(), v.minValue(0))),
    }),
  ),
  base64: v.string(),
});
export type UploadPart = v.InferOutput<typeof uploadPart>;
