import type { Millis } from '../../../shared/model/observed.ts';
import type { LogLevel, LogLine } from '../../../shared/model/logs.ts';

/** A log that the nodes of a recipe can have. */
export interface LogFile {
  /** The name by which users select the log, e.g. `ovn-northd`. */
  readonly name: string;
  /** An absolute path. It must not be a symbolic link, which an engine does not follow in a stopped node. */
  readonly path: string;
  /** Set if only this user may read it in a running node. */
  readonly owner?: string;
  readonly format: LogFormat;
}

/** How a product writes its lines. Nodes have the time zone UTC. */
export interface LogFormat {
  /**
   * Matches the start of a line, up to the end of its timestamp. The first group is the timestamp, either in ISO 8601
   * (with `T` or a space) or like `Dec 26 03:10:36.614`.
   */
  readonly time?: RegExp;
  /**
   * Matches the product's name for the log level in the rest of the line, as its first group. A line without one is
   * `info`.
   */
  readonly level?: RegExp;
  /**
   * Maps level names other than `info`, in lower case, to levels. `same` means that the line continues the one before
   * it.
   */
  readonly levels?: Readonly<Record<string, LogLevel | 'same'>>;
}

/** The time and level of a line. A line that has none of its own inherits them from the line before. */
export type LogMark = Pick<LogLine, 'at' | 'level'>;

/** Longer lines are truncated. */
const maxLineLength = 4000;

/**
 * Parses whole lines of a log in two passes. The first pass splits off each line's timestamp. The second determines its
 * level; a line without a timestamp continues the previous line, and inherits its mark (time and level).
 * @param before the mark of the line before `text`, if known
 * @param changedAt when the file was last changed. It supplies the year for timestamps without one, and the time for a
 *   file without timestamps
 */
export function parseLogLines(
  text: string,
  { name: file, format }: Pick<LogFile, 'name' | 'format'>,
  { node, before, changedAt }: { readonly node: string; readonly before: LogMark | null; readonly changedAt: Millis },
): readonly LogLine[] {
  const parsed = text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((rawLine) => {
      const line = rawLine.length > maxLineLength ? `${rawLine.slice(0, maxLineLength)}…` : rawLine.trimEnd();
      const [timePrefix = '', time = ''] = format.time?.exec(line) ?? [];
      const at = parseTimestamp(time, changedAt);
      return { at, text: at === null ? line : line.slice(timePrefix.length) };
    });
  const defaultMark: LogMark = { level: 'info', at: parsed.find(({ at }) => at !== null)?.at ?? changedAt };
  // The mark of the latest line. In a format without timestamps, all lines have the default mark.
  let mark = format.time === undefined ? defaultMark : (before ?? defaultMark);
  return parsed.map(({ at, text: rest }): LogLine => {
    const levelName = format.level?.exec(rest)?.[1]?.toLowerCase() ?? '';
    const namedLevel = Object.hasOwn(format.levels ?? {}, levelName) ? format.levels?.[levelName] : 'info';
    const continuesPreviousLine = at === null || namedLevel === 'same' || namedLevel === undefined;
    mark = { at: at ?? mark.at, level: continuesPreviousLine ? mark.level : namedLevel };
    return { at: mark.at, ...(at === null ? { untimed: true } : {}), node, file, level: mark.level, text: rest };
  });
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const dayMs = 24 * 3600_000;

/**
 * Parses a timestamp, or returns null. One without a year gets the latest year that puts it at most a day after
 * `changedAt`.
 */
function parseTimestamp(text: string, changedAt: Millis): Millis | null {
  // Matches a timestamp without a year, e.g. `Dec 26 03:10:36.614`.
  const [, month = '', date = '', clock = ''] = /^([A-Z][a-z]{2}) +(\d+) ([\d:.]+)$/.exec(text) ?? [];
  const parseInYear = (year: number) =>
    Date.parse(`${year}-${String(months.indexOf(month) + 1).padStart(2, '0')}-${date.padStart(2, '0')}T${clock}Z`);
  const year = new Date(changedAt + dayMs).getUTCFullYear();
  // Check the format first, because `Date.parse` makes a date of almost any text. The `Z` marks the time as UTC.
  const iso = /^\d{4}-\d\d-\d\d[T ]/.test(text) ? text.replace(' ', 'T').replace(/Z?$/, 'Z') : '';
  const isWithoutYear = month !== '';
  const isFromPreviousYear = isWithoutYear && parseInYear(year) > changedAt + dayMs;
  const likelyYear = isFromPreviousYear ? year - 1 : year;
  const at = isWithoutYear ? parseInYear(likelyYear) : Date.parse(iso);
  return Number.isNaN(at) ? null : at;
}
