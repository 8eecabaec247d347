import type { Result, ResultKind } from '../../shared/model/result.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { diskSize } from '../../shared/text/disk-size.ts';
import { words as pageWords } from '../lib/words.ts';
import { describe } from './answers.ts';
import type { Answer } from './kind.ts';
import { resultWords } from './words.ts';

const words = resultWords.list;

/** The kinds of entries on the Results page. */
export type RowKind = ResultKind | 'snapshot';

/** An entry in the list of the Results page: a stored result or a snapshot. */
export interface Row extends Answer, Pick<Result, 'id' | 'lab' | 'at' | 'ofEarlierLab'> {
  readonly kind: RowKind;
  /** What was tested, e.g. `Split brain`. May be empty. */
  readonly subject: string;
  /** The name of the entry's lab, with a note if that lab was destroyed. */
  readonly labText: string;
  readonly source: { readonly result: Result } | { readonly snapshot: Snapshot };
}

/**
 * Builds the list of results and snapshots, newest first.
 * @param isGone whether it is known that no lab has this name
 */
export function rowsOf(
  results: readonly Result[],
  snapshots: readonly Snapshot[],
  isGone: (lab: string) => boolean,
): readonly Row[] {
  const labText = (lab: string, isEarlier = false) => (isEarlier || isGone(lab) ? words.destroyed(lab) : lab);
  const resultRows = results.map((result): Row => {
    const { mark, title, subject } = describe(result);
    return { ...result, mark, title, subject, labText: labText(result.lab, result.ofEarlierLab), source: { result } };
  });
  const snapshotRows = snapshots.map((snapshot): Row => {
    const { lab, name, takenAt, complete, bytes } = snapshot;
    return {
      id: `snapshot:${lab}:${name}`,
      kind: 'snapshot',
      lab,
      at: takenAt,
      mark: complete ? null : 'warn',
      title: name,
      subject: complete ? (bytes === null ? '' : diskSize(bytes)) : pageWords.snapshots.interrupted,
      labText: labText(lab),
      source: { snapshot },
    };
  });
  return [...resultRows, ...snapshotRows].toSorted((a, b) => b.at - a.at);
}

/**
 * Formats the day of an entry, e.g. `Today` or `19 Dec`, with the year unless it is the current one. The time 0, which
 * an interrupted snapshot has, means unknown.
 */
export function dayOf(at: number, now: number): string {
  if (at === 0) return words.undated;
  const [day, today] = [new Date(at), new Date(now)];
  const yesterday = new Date(today.getFullYear(), today.getMonth(), today.getDate() - 1);
  if (day.toDateString() === today.toDateString()) return words.today;
  if (day.toDateString() === yesterday.toDateString()) return words.yesterday;
  const year = day.getFullYear() === today.getFullYear() ? undefined : 'numeric';
  return day.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year });
}

/** Groups entries by day, keeping their order. */
export function byDay(rows: readonly Row[], now: number): readonly (readonly [day: string, rows: readonly Row[]])[] {
  const days = new Map<string, Row[]>();
  for (const row of rows) {
    const day = dayOf(row.at, now);
    days.set(day, [...(days.get(day) ?? []), row]);
  }
  return [...days];
}
