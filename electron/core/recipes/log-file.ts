import type { Millis } from '../../../shared/model/observed.ts';
import type { LogLevel, LogLine } from '../../../shared/model/logs.ts';

/** A log that the nodes of a recipe can have. */
export interface LogFile {
  /** What users choose it by, e.g. `ovn-northd`. */
  readonly name: string;
  /** Absolute, and not a link: an engine does not follow those in a stopped node. */
  readonly path: string;
  /** Set if only this user may read it in a running node. */
  readonly owner?: string;
  readonly format: LogFormat;
}

/** How a product writes its lines. Nodes have the time zone UTC. */
export interface LogFormat {
  /**
   * Matches the start of a line up to the end of its time, which is the first group: ISO 8601, also with a space, or
   * `Dec 26 03:10:36.614`.
   */
  readonly time?: RegExp;
  /**
   * Finds the product's word for the level in the rest of the line, as its first group. A line without one is `info`.
   */
  readonly level?: RegExp;
  /** Words that are not `info`, in lower case. `same`: the line belongs to the one before it. */
  readonly levels?: Readonly<Record<string, LogLevel | 'same'>>;
}

/** The time and level of a line, which one without its own takes from the line before. */
export type LogMark = Pick<LogLine, 'at' | 'level'>;

/** Most characters of a line. */
const longest = 4000;

/**
 * Parses whole lines of a log.
 * @param before the line before them, if it is known
 * @param changedAt when the file was last changed. It gives a year to times without one, and a place to a file without
 *   times
 */
export function readLines(
  text: string,
  { name: file, format }: Pick<LogFile, 'name' | 'format'>,
  { node, before, changedAt }: { readonly node: string; readonly before: LogMark | null; readonly changedAt: Millis },
): readonly LogLine[] {
  const parsed = text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((whole) => {
      const line = whole.length > longest ? `${whole.slice(0, longest)}…` : whole.trimEnd();
      const [start = '', time = ''] = format.time?.exec(line) ?? [];
      const at = timeOf(time, changedAt);
      return { at, text: at === null ? line : line.slice(start.length) };
    });
  const first: LogMark = { level: 'info', at: parsed.find(({ at }) => at !== null)?.at ?? changedAt };
  let last = format.time === undefined ? first : (before ?? first);
  return parsed.map(({ at, text: rest }): LogLine => {
    const word = format.level?.exec(rest)?.[1]?.toLowerCase() ?? '';
    const own = at === null ? 'same' : Object.hasOwn(format.levels ?? {}, word) ? format.levels?.[word] : 'info';
    last = { at: at ?? last.at, level: own === 'same' || own === undefined ? last.level : own };
    return { at: last.at, ...(at === null ? { untimed: true } : {}), node, file, level: last.level, text: rest };
  });
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const day = 24 * 3600_000;

function timeOf(text: string, changedAt: Millis): Millis | null {
  const [, month = '', date = '', clock = ''] = /^([A-Z][a-z]{2}) +(\d+) ([\d:.]+)$/.exec(text) ?? [];
  const inYear = (year: number) =>
    Date.parse(`${year}-${String(months.indexOf(month) + 1).padStart(2, '0')}-${date.padStart(2, '0')}T${clock}Z`);
  const year = new Date(changedAt + day).getUTCFullYear();
  // `Date.parse` makes a date of almost any text.
  const iso = /^\d{4}-\d\d-\d\d[T ]/.test(text) ? text.replace(' ', 'T').replace(/Z?$/, 'Z') : '';
  const at = month === '' ? Date.parse(iso) : inYear(inYear(year) > changedAt + day ? year - 1 : year);
  return Number.isNaN(at) ? null : at;
}
