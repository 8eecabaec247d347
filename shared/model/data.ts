import * as v from 'valibot';
import { formatList, plural } from '../text/sentences.ts';
import { fileName, relativePath, uploadLimits } from './upload.ts';

/**
 * Optional ways of loading data. Every recipe that loads data can replace a database's contents with one plain file.
 */
export const dataFeatures = [
  // Compressed files and folders.
  'archives',
  'several-files',
  // Loading on top of the present data.
  'add',
] as const;
export type DataFeature = (typeof dataFeatures)[number];

/**
 * The request that begins a data transfer. With `inputs`, it loads those files and folders. With none, it saves the
 * lab's data.
 */
export const dataRequest = v.strictObject({
  lab: v.string(),
  inputs: v.pipe(
    v.array(v.strictObject({ name: fileName, isFolder: v.boolean() })),
    v.maxLength(uploadLimits.maxNames),
  ),
  /** The total size of the inputs, as far as it is known. */
  bytes: v.pipe(v.number(), v.minValue(0)),
  /** Whether to load the inputs on top of the present data, instead of replacing it. */
  add: v.boolean(),
});
export type DataRequest = v.InferOutput<typeof dataRequest>;

/** Identifies a save or a load that the RPC method `data.open` has begun. */
export const transferId = v.strictObject({ id: v.string() });

/** The next chunk of an upload of the user's files. */
export const dataPart = v.strictObject({
  ...transferId.entries,
  /**
   * Set if this chunk begins a file or a folder. The path starts with an index into the request's `inputs`. A folder
   * comes before its contents.
   */
  entry: v.optional(v.strictObject({ path: relativePath, isFolder: v.boolean() })),
  base64: v.string(),
});
export type DataPart = v.InferOutput<typeof dataPart>;

/** How many objects of one kind a database has. */
export interface DataCount {
  /** The product's own name for the kind, e.g. a table. */
  readonly kind: string;
  readonly count: number;
  /** The count and kind as text, e.g. `31 switches`. */
  readonly text: string;
}

/** Something that is not loaded or not saved. */
export interface OmittedData {
  /** E.g. `2 listeners (Connection)`. */
  readonly what: string;
  /** The reason, as a full sentence. */
  readonly why: string;
}

/** An error that the product has reported while it read a file. */
export interface DataError {
  readonly file: string;
  /** Null if the format has no lines. */
  readonly line: number | null;
  readonly message: string;
  /** Such an error stops the load, unless the user chooses to ignore errors. */
  readonly losesData: boolean;
}

/** A summary of what a data file contains. */
export interface DataContents {
  /** The kind of file, e.g. `clustered database, schema 7.0.0`. */
  readonly format: string;
  /** How many objects of each kind the file has. */
  readonly has: readonly DataCount[];
  readonly leftOut: readonly OmittedData[];
  /** Sentences about anything else that the user should know. */
  readonly notes: readonly string[];
}

/** What loading the files does to a lab. */
export interface DataPreview extends DataContents {
  /** Title of the database whose contents are replaced. */
  readonly database: string;
  /** What the lab has now, and will not have afterwards. */
  readonly replaces: readonly DataCount[];
  readonly errors: readonly DataError[];
  /** The recipe's advice on these errors. */
  readonly fix: string | null;
  /** An estimate of the memory limit that each node needs to hold the loaded data. */
  readonly memoryMiB: number;
}

/** What a load has done. Each list has the entries of the preview, followed by those that arose during the load. */
export interface LoadResult extends DataPreview {
  /** The path of the file that has the data from before the load. */
  readonly earlierData: string;
}

/** A summary of the file to which a lab's database was saved. The RPC method `data.read` returns the file's bytes. */
export interface SavedData extends DataContents {
  readonly database: string;
}

/** Formats counts, e.g. `31 switches and 600 ports`. */
export const formatDataCounts = (counts: readonly DataCount[]): string =>
  counts.length === 0 ? 'nothing' : formatList(counts.map(({ text }) => text));

/** Formats the names of the user's files, e.g. `schema.sql and rows.sql`, or `a.sql and 11 more files`. */
export const formatInputNames = (names: readonly string[]): string =>
  names.length <= 3 ? formatList(names) : `${names[0]} and ${names.length - 1} more files`;

/** Formats an error, e.g. `shop.sql:12: relation "orders" does not exist`. */
export const formatDataError = ({ file, line, message }: DataError): string =>
  `${file}${line === null ? '' : `:${line}`}${file === '' ? '' : ': '}${message}`;

/** Formats a number of errors, e.g. `2 errors that lose data`. */
export const formatDataErrorCount = (count: number, losesData: boolean): string =>
  `${count} ${plural(count, 'error that loses', 'errors that lose')} ${losesData ? 'data' : 'no data'}`;

/** Says which data the lab has after a load that has failed or was cancelled. */
export const describeStoppedLoad = ({ lab, state }: { readonly lab: string; readonly state: string }): string =>
  state === 'undone'
    ? `${lab} has its earlier data.`
    : `${lab} has either its earlier data or all that the file brings, never a mix.`;

/** The id of the step with which a deploy begins to load the lab's `data`. */
export const initialDataStepId = 'initial-data';
