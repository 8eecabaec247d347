import * as v from 'valibot';
import { formatList, plural } from '../text/sentences.ts';
import { fileName, relativePath, uploadLimits } from './upload.ts';

/**
 * What a recipe can load besides one plain file. `archives`: also compressed files and folders. `several-files`: more
 * than one input. `add`: on top of the present data.
 */
export const dataFeatures = ['archives', 'several-files', 'add'] as const;
export type DataFeature = (typeof dataFeatures)[number];

/** The request that begins a load of these files and folders or, if there are no inputs, a save. */
export const dataRequest = v.strictObject({
  lab: v.string(),
  inputs: v.pipe(v.array(v.strictObject({ name: fileName, isFolder: v.boolean() })), v.maxLength(uploadLimits.names)),
  /** Their total size, as far as it is known. */
  bytes: v.pipe(v.number(), v.minValue(0)),
  /** Loads them on top of the present data. */
  add: v.boolean(),
});
export type DataRequest = v.InferOutput<typeof dataRequest>;

/** Identifies a save or a load that `data.open` has begun. */
export const transferId = v.strictObject({ id: v.string() });

/** The next bytes of the user's files. */
export const dataPart = v.strictObject({
  ...transferId.entries,
  /** Begins a file or a folder. Its path starts with the index of its input. A folder comes before its contents. */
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
  /** A sentence. */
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
  /** An estimate of the memory limit that each node needs for it. */
  readonly memoryMiB: number;
}

/** What a load has done. Its lists begin with the entries of the preview. */
export interface LoadResult extends DataPreview {
  /** The path of the file that has the data from before the load. */
  readonly earlierData: string;
}

/** A file with the contents of a lab's database, which `data.read` returns. */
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

/** The id of the step that rolls a load back. A run appends the number of the attempt. */
export const rollbackStepId = 'put-back';

interface StoppedLoad {
  readonly lab: string;
  readonly state: string;
  readonly steps: readonly { readonly id: string }[];
}

/** Says which data the lab has after a load that has failed or was cancelled. */
export function describeStoppedLoad({ lab, state, steps }: StoppedLoad): string {
  if (state !== 'undone') return `${lab} has either its earlier data or all that the file brings, never a mix.`;
  const wasRolledBack = steps.some(({ id }) => id.startsWith(`${rollbackStepId}:`));
  const warning = ' The switch had begun, so what clients wrote after that data was saved may be lost.';
  return `${lab} has its earlier data.${wasRolledBack ? warning : ''}`;
}
