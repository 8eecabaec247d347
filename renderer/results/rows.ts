import type { ResultEntry, ResultKind } from '../../shared/model/result.ts';
import { describeResult } from './describe-result.ts';
import type { ResultOutcome } from './kind.ts';
import { resultWords } from './words.ts';

const words = resultWords.list;

/** An entry in the list of the Results page. */
export interface ResultRow extends ResultOutcome, Pick<ResultEntry, 'id' | 'lab' | 'at' | 'ofEarlierLab'> {
  readonly kind: ResultKind;
  /** What was tested, e.g. `Split brain`. May be empty. */
  readonly subject: string;
  /** The name of the entry's lab, with a note if that lab was destroyed. */
  readonly labText: string;
  readonly result: ResultEntry;
}

/**
 * Builds the list of results, newest first.
 * @param isLabGone whether it is known that no lab has this name
 */
export function buildResultRows(
  results: readonly ResultEntry[],
  isLabGone: (lab: string) => boolean,
): readonly ResultRow[] {
  const formatLabName = (lab: string, isEarlierLab = false) =>
    isEarlierLab || isLabGone(lab) ? words.destroyedLab(lab) : lab;
  const resultRows = results.map((result): ResultRow => {
    const { mark, title, subject } = describeResult(result);
    return {
      ...result,
      mark,
      title,
      subject,
      labText: formatLabName(result.lab, result.ofEarlierLab),
      result,
    };
  });
  return resultRows.toSorted((a, b) => b.at - a.at);
}

/** Formats the day of an entry, e.g. `Today` or `19 Dec`, with the year unless it is the current one. */
export function formatResultDay(timestamp: number, now: number): string {
  const [day, today] = [new Date(timestamp), new Date(now)];
  const yesterday = new Date(today.getFullYear(), today.getMonth(), today.getDate() - 1);
  if (day.toDateString() === today.toDateString()) return words.today;
  if (day.toDateString() === yesterday.toDateString()) return words.yesterday;
  const year = day.getFullYear() === today.getFullYear() ? undefined : 'numeric';
  return day.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year });
}

/** Groups entries by day, keeping their order. */
export function groupRowsByDay(
  rows: readonly ResultRow[],
  now: number,
): readonly (readonly [day: string, rows: readonly ResultRow[]])[] {
  const rowsByDay = new Map<string, ResultRow[]>();
  for (const row of rows) {
    const day = formatResultDay(row.at, now);
    rowsByDay.set(day, [...(rowsByDay.get(day) ?? []), row]);
  }
  return [...rowsByDay];
}
