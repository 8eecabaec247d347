import type { Millis } from './observed.ts';

/** From the least to the most severe. The levels of each product are mapped to these. */
export const logLevels = ['debug', 'info', 'warning', 'error'] as const;
export type LogLevel = (typeof logLevels)[number];

/** A line of a log on a node. `quorate logs --json` prints it. */
export interface LogLine {
  readonly at: Millis;
  /**
   * Set if the line has no timestamp. `at` is then only for sorting: it is the time of the line before, or of the
   * file's last change.
   */
  readonly untimed?: true;
  /** Set if the line says nothing about a fault: it is a periodic statistic, or a reaction to Quorate's own probes. */
  readonly isRoutine?: true;
  readonly node: string;
  /** The name that the recipe gives the log, e.g. `ovn-northd`. */
  readonly file: string;
  readonly level: LogLevel;
  /** As the product wrote it, without its time. */
  readonly text: string;
}

/** A note that says why logs are missing now. */
export interface LogNote {
  /** Null if the note is about the whole lab. */
  readonly node: string | null;
  /** Whole sentences. */
  readonly text: string;
  /** False if there is just nothing to read. */
  readonly failed: boolean;
}

/** A value of the topic `logs`. */
export interface LogBatch {
  /**
   * True for the first batch of a subscription. It has the latest lines of every log, and replaces any lines that the
   * client has from an earlier connection. Later batches have only the new lines.
   */
  readonly first: boolean;
  /** Oldest first. */
  readonly lines: readonly LogLine[];
  /** The names of all logs that the recipe has. */
  readonly files: readonly string[];
  readonly notes: readonly LogNote[];
  /**
   * The time from which no lines are missing. Earlier lines were dropped because a log was too long. Null if none were
   * dropped.
   */
  readonly completeFrom: Millis | null;
}

/** The maximum number of lines that a client keeps, or that are buffered for a slow client. */
export const maxLogLines = 50_000;

/** Sorts lines by time. Lines of the same time keep their order. */
export const sortLogLines = (lines: readonly LogLine[]): readonly LogLine[] => lines.toSorted((a, b) => a.at - b.at);

/** Returns the later of two times, ignoring null. */
export const getLaterTime = (a: Millis | null, b: Millis | null): Millis | null =>
  a === null || b === null ? (a ?? b) : Math.max(a, b);

/** Merges two batches into one. Beyond {@link maxLogLines}, the oldest lines are dropped. */
export function joinLogs(older: LogBatch, newer: LogBatch): LogBatch {
  if (newer.first) return newer;
  const merged = sortLogLines([...older.lines, ...newer.lines]);
  const lines = merged.slice(-maxLogLines);
  const oldestKeptAt = merged.length > lines.length ? (lines[0]?.at ?? null) : null;
  return {
    ...newer,
    first: older.first,
    lines,
    completeFrom: [older.completeFrom, newer.completeFrom, oldestKeptAt].reduce(getLaterTime),
  };
}

/** Criteria for log lines. One that is missing or null lets every line pass. */
export interface LogFilter {
  readonly node?: string | null;
  readonly file?: string | null;
  /** This level and the more severe ones. */
  readonly level?: LogLevel | null;
  /** Words that a line must all contain, in any order and case. */
  readonly text?: string;
  readonly since?: Millis | null;
  readonly until?: Millis | null;
}

/** The lines that pass a filter. */
export function filterLogs(lines: readonly LogLine[], filter: LogFilter): readonly LogLine[] {
  const minLevel = logLevels.indexOf(filter.level ?? 'debug');
  const searchTerms = (filter.text ?? '').toLowerCase().match(/\S+/g) ?? [];
  return lines.filter(
    ({ at, node, file, level, text }) =>
      (filter.node == null || node === filter.node) &&
      (filter.file == null || file === filter.file) &&
      logLevels.indexOf(level) >= minLevel &&
      at >= (filter.since ?? -Infinity) &&
      at <= (filter.until ?? Infinity) &&
      searchTerms.every((term) => text.toLowerCase().includes(term)),
  );
}
