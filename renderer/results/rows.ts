import type { ResultEntry, ResultKind } from '../../shared/model/result.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { formatDiskSize } from '../../shared/text/disk-size.ts';
import { words as pageWords } from '../lib/words.ts';
import { describeResult } from './describe-result.ts';
import type { ResultOutcome } from './kind.ts';
import { resultWords } from './words.ts';

const words = resultWords.list;

/** The kinds of entries on the Results page. */
export type ResultRowKind = ResultKind | 'snapshot';

/** An entry in the list of the Results page: a stored result or a snapshot. */
export interface ResultRow extends ResultOutcome, Pick<ResultEntry, 'id' | 'lab' | 'at' | 'ofEarlierLab'> {
  readonly kind: ResultRowKind;
  /** What was tested, e.g. `Split brain`. May be empty. */
  readonly subject: string;
  /** The name of the entry's lab, with a note if that lab was destroyed. */
  readonly labText: string;
  readonly source: { readonly result: ResultEntry } | { readonly snapshot: Snapshot };
}

/**
 * Builds the list of results and snapshots, newest first.
 * @param isLabGone whether it is known that no lab has this name
 */
export function buildResultRows(
  results: readonly ResultEntry[],
  snapshots: readonly Snapshot[],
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
      source: { result },
    };
  });
  const snapshotRows = snapshots.map((snapshot): ResultRow => {
    const { lab, name, takenAt, complete, bytes } = snapshot;
    const size = bytes === null ? '' : formatDiskSize(bytes);
    return {
      id: `snapshot:${lab}:${name}`,
      kind: 'snapshot',
      lab,
      at: takenAt,
      mark: complete ? null : 'warn',
      title: name,
      subject: complete ? size : pageWords.snapshots.interrupted,
      labText: formatLabName(lab),
      source: { snapshot },
    };
  });
  return [...resultRows, ...snapshotRows].toSorted((a, b) => b.at - a.at);
}

/** Formats the day of an entry, e.g. `Today` or `19 Dec`, with the year unless it is the current one. */
export function formatResultDay(timestamp: number, now: number): string {
  // An interrupted snapshot has the timestamp 0.
  if (timestamp === 0) return words.undated;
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
