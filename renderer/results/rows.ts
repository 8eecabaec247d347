import type { Result, ResultKind } from '../../shared/model/result.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { diskSize } from '../../shared/text/disk-size.ts';
import { words as pageWords } from '../lib/words.ts';
import { describe } from './answers.ts';
import type { Answer } from './kind.ts';
import { resultWords } from './words.ts';

const words = resultWords.list;

export type RowKind = ResultKind | 'snapshot';

/** An entry of the list. */
export interface Row extends Answer, Pick<Result, 'id' | 'lab' | 'at' | 'ofEarlierLab'> {
  readonly kind: RowKind;
  /** E.g. `Split brain`. Can be empty. */
  readonly subject: string;
  /** The name of its lab, and whether that was destroyed. */
  readonly labText: string;
  readonly source: { readonly result: Result } | { readonly snapshot: Snapshot };
}

/** Newest first. @param isGone whether it is known that no lab has this name */
export function rowsOf(
  results: readonly Result[],
  snapshots: readonly Snapshot[],
  isGone: (lab: string) => boolean,
): readonly Row[] {
  const labText = (lab: string, isEarlier = false) => (isEarlier || isGone(lab) ? words.destroyed(lab) : lab);
  const ofResults = results.map((result): Row => {
    const { mark, title, subject } = describe(result);
    return { ...result, mark, title, subject, labText: labText(result.lab, result.ofEarlierLab), source: { result } };
  });
  const ofSnapshots = snapshots.map((snapshot): Row => {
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
  return [...ofResults, ...ofSnapshots].toSorted((a, b) => b.at - a.at);
}

/** E.g. `Today`, `19 Dec`, and with the year if it is another one. An interrupted snapshot has the time 0. */
export function dayOf(at: number, now: number): string {
  if (at === 0) return words.undated;
  const [day, today] = [new Date(at), new Date(now)];
  const yesterday = new Date(today.getFullYear(), today.getMonth(), today.getDate() - 1);
  if (day.toDateString() === today.toDateString()) return words.today;
  if (day.toDateString() === yesterday.toDateString()) return words.yesterday;
  const year = day.getFullYear() === today.getFullYear() ? undefined : 'numeric';
  return day.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year });
}

/** In the order of the rows. */
export function byDay(rows: readonly Row[], now: number): readonly (readonly [day: string, rows: readonly Row[]])[] {
  const days = new Map<string, Row[]>();
  for (const row of rows) {
    const day = dayOf(row.at, now);
    days.set(day, [...(days.get(day) ?? []), row]);
  }
  return [...days];
}
