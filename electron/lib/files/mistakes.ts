import { basename } from 'node:path';
import { LabError, type TextPosition, type WireError } from '../../../shared/errors.ts';
import type { Problem } from '../../../shared/walkthrough/walkthrough.ts';

/** Most mistakes that are reported of one file. Nobody reads more, and they often have the same cause. */
const most = 50;

/** A mistake in a file. Without a place if it is not in the file itself, e.g. a name that another lab has. */
export interface Mistake extends WireError {
  /** The file, if it is another one than the one that was checked, e.g. a preseed that was passed with it. */
  readonly file?: string;
}

/** A mistake of a value in a file. @param field its key, e.g. `settings.tls`; empty for the whole file */
export function mistake(at: TextPosition, field: string, message: string, fix?: string): Mistake {
  return { code: 'input/invalid', message, field, at, ...(fix === undefined ? {} : { fix }) };
}

/** The mistakes with their lines, in the order of the file. */
export function problemsOf(mistakes: readonly Mistake[], kind: 'mistake' | 'warning' = 'mistake'): readonly Problem[] {
  const all = inOrder(mistakes).map(({ at, message, fix }) => ({
    ...(at ?? { line: 1, column: 1 }),
    message,
    ...(fix === undefined ? {} : { fix }),
  }));
  return firstProblems(all, kind);
}

/** At most 50. If there are more, the last one says how many are left out. */
export function firstProblems(all: readonly Problem[], kind: 'mistake' | 'warning'): readonly Problem[] {
  const last = all[most - 1];
  if (last === undefined || all.length === most) return all;
  const message = `From here on, ${all.length - most + 1} more ${kind}s are not shown.`;
  return [...all.slice(0, most - 1), { line: last.line, column: last.column, message }];
}

/**
 * One error with all these mistakes. Their messages begin with `FILE:LINE:COLUMN`, and their fields with `line 4: ` if
 * they are in the lab file.
 * @param path the lab file, if there is one
 */
export function errorOf(mistakes: readonly Mistake[], path: string | null): LabError {
  const [first, ...others] = inOrder(mistakes)
    .slice(0, most)
    .map(({ file, ...one }): WireError => {
      if (one.at === undefined) return one;
      const { line, column } = one.at;
      const isInLabFile = file === undefined && path !== null;
      const name = basename(file ?? path ?? one.field ?? '');
      const field = [...(isInLabFile ? [`line ${line}`] : []), ...(one.field ? [one.field] : [])].join(': ');
      return { ...one, message: `${name}:${line}:${column}: ${one.message}`, field };
    });
  if (first === undefined) throw new LabError('internal', 'The file was refused without a reason.');
  return new LabError(first.code, first.message, { ...first, ...(others.length === 0 ? {} : { others }) });
}

/** File by file, from top to bottom. */
function inOrder(mistakes: readonly Mistake[]): readonly Mistake[] {
  const place = ({ at }: Mistake) => at ?? { line: 0, column: 0 };
  const files = [...new Set(mistakes.map(({ file }) => file))];
  const before = (a: Mistake, b: Mistake) =>
    files.indexOf(a.file) - files.indexOf(b.file) || place(a).line - place(b).line || place(a).column - place(b).column;
  return mistakes.toSorted(before);
}
