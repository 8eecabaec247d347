/** A path in the baseline, or in the node as it is now. */
export interface FileState {
  /** E.g. `file`, `folder`, `empty folder` or `link`. */
  readonly type: string;
  /** E.g. `0700`. */
  readonly mode: string;
  /** E.g. `root:adm`. */
  readonly owner: string;
  /** The target of a link, or the size in bytes of a changed file whose lines cannot be compared. Otherwise empty. */
  readonly detail: string;
}

/** One line of a changed file, which is removed (`-`), added (`+`) or unchanged. It is not masked. */
export interface DiffLine {
  readonly sign: '-' | '+' | ' ';
  readonly text: string;
}

/** A path that differs from the baseline. */
export interface FileDifference {
  readonly path: string;
  /** True for a path in a data folder that is no configuration. */
  readonly isData: boolean;
  /** Null on the side where the path does not exist. */
  readonly before: FileState | null;
  readonly after: FileState | null;
  /**
   * When the content last changed, and when anything about the path did (its ctime), in milliseconds. For a removed
   * path, these are the times of its nearest folder.
   */
  readonly modifiedAt: number;
  readonly changedAt: number;
  /** All lines of a text file whose content has changed. Otherwise empty. */
  readonly lines: readonly DiffLine[];
}

/** The result of comparing a node with its baseline. */
export interface Comparison {
  readonly differences: readonly FileDifference[];
  /** The folders that could not be listed. */
  readonly unreadablePaths: readonly string[];
}

/** Decodes a percent-encoded field. Bytes that are not UTF-8 become U+FFFD. */
const decode = (field: string): string =>
  Buffer.from(
    field.replaceAll(/%([\dA-F]{2})/g, (_, hex: string) => String.fromCodePoint(Number.parseInt(hex, 16))),
    'latin1',
  ).toString();

const toState = ([type = '', mode = '', owner = '', detail = '']: readonly string[]): FileState | null =>
  type === '' ? null : { type, mode, owner, detail };

function toDiffLine(line: string): readonly DiffLine[] {
  const [sign] = line;
  return sign === '-' || sign === '+' || sign === ' ' ? [{ sign, text: line.slice(1) }] : [];
}

/** Parses what `resources/node-programs/baseline.pl` prints for `compare`. It skips lines of any other form. */
export function parseComparison(output: string): Comparison {
  const rows = output.split('\n').map((line) => line.split('\t').map(decode));
  const differences = rows
    .filter((fields) => fields.length === 13)
    .map((fields): FileDifference => {
      const [path = '', zone] = fields;
      const [mtime, ctime, lines = ''] = fields.slice(10);
      return {
        path,
        isData: zone === 'data',
        before: toState(fields.slice(2, 6)),
        after: toState(fields.slice(6, 10)),
        modifiedAt: Number(mtime) * 1000,
        changedAt: Number(ctime) * 1000,
        lines: lines.split('\n').flatMap(toDiffLine),
      };
    });
  const unreadablePaths = rows.flatMap(([path = '', state, ...rest]) =>
    state === 'unreadable' && rest.length === 0 ? [path] : [],
  );
  return { differences, unreadablePaths: unreadablePaths.toSorted() };
}
