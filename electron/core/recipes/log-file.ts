import type { Millis } from '../../../shared/model/observed.ts';
import type { LogLevel, LogLine } from '../../../shared/model/logs.ts';
import { containsPattern } from '../../../shared/text/matches.ts';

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
  readonly timestampPattern?: RegExp;
  /**
   * Matches the name of the log level in the text after the timestamp, as its first group. If it does not match, the
   * level is `info`.
   */
  readonly levelPattern?: RegExp;
  /**
   * Maps the product's names of levels, in lower case, to levels. Other names mean `info`. With `same`, a line has the
   * level of the line before it.
   */
  readonly levelsByName?: Readonly<Record<string, LogLevel | 'same'>>;
  /** Parts of the lines that get `LogLine.isRoutine`. `*` stands for any characters. */
  readonly routinePatterns?: readonly string[];
}

/** A line that has no time or level of its own inherits it from the line before. */
export type LogTimeAndLevel = Pick<LogLine, 'at' | 'level'>;

/** Longer lines are truncated. */
const maxLineLength = 4000;

/**
 * Parses whole lines of a log. A line without a timestamp continues the previous line, and inherits its time and level.
 * @param previousLine the line before `text`, if known
 * @param modifiedAt when the file was last changed. It supplies the year for timestamps without one, and the time for a
 *   file without timestamps
 */
export function parseLogLines(
  text: string,
  { name: file, format }: Pick<LogFile, 'name' | 'format'>,
  {
    node,
    previousLine,
    modifiedAt,
  }: { readonly node: string; readonly previousLine: LogTimeAndLevel | null; readonly modifiedAt: Millis },
): readonly LogLine[] {
  const splitLines = text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((rawLine) => {
      const line = rawLine.length > maxLineLength ? `${rawLine.slice(0, maxLineLength)}…` : rawLine.trimEnd();
      // The space lets a pattern match a timestamp that nothing follows.
      const [timePrefix = '', time = ''] = format.timestampPattern?.exec(`${line} `) ?? [];
      const at = parseTimestamp(time, modifiedAt);
      return { at, text: at === null ? line : line.slice(timePrefix.length) };
    })
    .filter((line) => line.text !== '');
  const fallback: LogTimeAndLevel = { level: 'info', at: splitLines.find(({ at }) => at !== null)?.at ?? modifiedAt };
  // In a format without timestamps, all lines get the default.
  let current = format.timestampPattern === undefined ? fallback : (previousLine ?? fallback);
  let isRoutine = false;
  return splitLines.map(({ at, text: rest }): LogLine => {
    const levelName = format.levelPattern?.exec(rest)?.[1]?.toLowerCase() ?? '';
    const namedLevel = Object.hasOwn(format.levelsByName ?? {}, levelName) ? format.levelsByName?.[levelName] : 'info';
    const continuesPreviousLine = at === null || namedLevel === 'same' || namedLevel === undefined;
    current = { at: at ?? current.at, level: continuesPreviousLine ? current.level : namedLevel };
    // A line without a timestamp does not inherit this, since a program prints such lines when it crashes.
    isRoutine =
      (namedLevel === 'same' && isRoutine) ||
      format.routinePatterns?.some((pattern) => containsPattern(rest, pattern)) === true;
    const flags = { ...(at === null && { untimed: true as const }), ...(isRoutine && { isRoutine: true as const }) };
    return { at: current.at, ...flags, node, file, level: current.level, text: rest };
  });
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const dayMs = 24 * 3600_000;
const nullIfNaN = (value: number): number | null => (Number.isNaN(value) ? null : value);

/**
 * Parses a timestamp, or returns null. One without a year gets the latest year that puts it at most a day after
 * `modifiedAt`.
 */
function parseTimestamp(text: string, modifiedAt: Millis): Millis | null {
  // Matches a timestamp without a year, e.g. `Dec 26 03:10:36.614`.
  const [, month = '', date = '', clock = ''] = /^([A-Z][a-z]{2}) +(\d+) ([\d:.]+)$/.exec(text) ?? [];
  const parseInYear = (year: number) =>
    Date.parse(`${year}-${String(months.indexOf(month) + 1).padStart(2, '0')}-${date.padStart(2, '0')}T${clock}Z`);
  const isWithoutYear = month !== '';
  if (isWithoutYear) {
    const latestAt = modifiedAt + dayMs;
    const latestYear = new Date(latestAt).getUTCFullYear();
    const isFromPreviousYear = parseInYear(latestYear) > latestAt;
    return nullIfNaN(parseInYear(isFromPreviousYear ? latestYear - 1 : latestYear));
  }
  // Check the format first, because `Date.parse` makes a date of almost any text. The `Z` marks the time as UTC.
  if (!/^\d{4}-\d\d-\d\d[T ]/.test(text)) return null;
  return nullIfNaN(Date.parse(text.replace(' ', 'T').replace(/Z?$/, 'Z')));
}

/** Reduces a line in JSON to its message and error, since the rest can be a whole stack trace. Keeps any other line. */
export function simplifyJsonLine(text: string): string {
  if (!text.startsWith('{')) return text;
  // Captures the string values of the keys `msg`, `message` and `error`.
  const messages = [...text.matchAll(/"(?:msg|message|error)": ?"((?:[^"\\]|\\.)*)"/g)].map(([, value]) => value);
  return messages.length > 0 ? messages.join(': ') : text;
}
