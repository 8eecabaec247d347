import { basename } from 'node:path';
import { LabError, type TextPosition, type WireError } from '../../../shared/errors.ts';
import type { ValidationProblem } from '../../../shared/walkthrough/walkthrough.ts';

/**
 * The maximum number of validation errors reported for one file. Nobody reads more, and they often have the same cause.
 */
const maxReportedErrors = 50;

/**
 * A validation error in a user's file. It has no position (`at`) if the cause is not in the file itself, e.g. if
 * another lab has the same name.
 */
export interface ValidationError extends WireError {
  /** The file, if it is not the one that was checked, e.g. a preseed that was passed with it. */
  readonly file?: string;
}

/**
 * Creates the validation error for a value in a file.
 * @param field its key, e.g. `settings.tls`; empty for the whole file
 */
export function createValidationError(at: TextPosition, field: string, message: string, fix?: string): ValidationError {
  return { code: 'input/invalid', message, field, at, ...(fix === undefined ? {} : { fix }) };
}

/**
 * Converts validation errors to `ValidationProblem`s, the form in which users see them, in the order of the file.
 * @param noun what they are called in the note about omitted ones
 */
export function toSortedProblems(
  errors: readonly ValidationError[],
  noun: 'mistake' | 'warning' = 'mistake',
): readonly ValidationProblem[] {
  const problems = sortByPosition(errors).map(({ at, message, fix }) => ({
    ...(at ?? { line: 1, column: 1 }),
    message,
    ...(fix === undefined ? {} : { fix }),
  }));
  return truncateProblems(problems, noun);
}

/** Limits a list of problems to 50. If there are more, the last one says how many are left out. */
export function truncateProblems(
  problems: readonly ValidationProblem[],
  noun: 'mistake' | 'warning',
): readonly ValidationProblem[] {
  const firstOmitted = problems[maxReportedErrors - 1];
  if (firstOmitted === undefined || problems.length <= maxReportedErrors) return problems;
  const message = `From here on, ${problems.length - maxReportedErrors + 1} more ${noun}s are not shown.`;
  return [
    ...problems.slice(0, maxReportedErrors - 1),
    { line: firstOmitted.line, column: firstOmitted.column, message },
  ];
}

/**
 * Combines validation errors into one `LabError`. If an error has a position, its message gets the prefix
 * `FILE:LINE:COLUMN`. If it is in the lab file, its field also gets a prefix such as `line 4: `.
 */
export function combineValidationErrors(errors: readonly ValidationError[], labFilePath: string | null): LabError {
  const [first, ...others] = sortByPosition(errors)
    .slice(0, maxReportedErrors)
    .map(({ file, ...error }): WireError => {
      if (error.at === undefined) return error;
      const { line, column } = error.at;
      const isInLabFile = file === undefined && labFilePath !== null;
      // A text that came from no file is named after its field.
      const sourceName = basename(file ?? labFilePath ?? error.field ?? '');
      const field = [...(isInLabFile ? [`line ${line}`] : []), ...(error.field ? [error.field] : [])].join(': ');
      return { ...error, message: `${sourceName}:${line}:${column}: ${error.message}`, field };
    });
  if (first === undefined) throw new LabError('internal', 'The file was refused without a reason.');
  return new LabError(first.code, first.message, { ...first, ...(others.length === 0 ? {} : { others }) });
}

/** Sorts errors file by file, from top to bottom. */
function sortByPosition(errors: readonly ValidationError[]): readonly ValidationError[] {
  const getPosition = ({ at }: ValidationError) => at ?? { line: 0, column: 0 };
  const files = [...new Set(errors.map(({ file }) => file))];
  const compare = (a: ValidationError, b: ValidationError) =>
    files.indexOf(a.file) - files.indexOf(b.file) ||
    getPosition(a).line - getPosition(b).line ||
    getPosition(a).column - getPosition(b).column;
  return errors.toSorted(compare);
}
