import type { TextPosition } from '../../../../shared/errors.ts';
import type { ValidationProblem } from '../../../../shared/walkthrough/walkthrough.ts';
import { truncateProblems } from '../../../lib/files/validation-errors.ts';

/** Collects the errors and warnings of a walkthrough file, so that its author sees all of them at once. */
export class ProblemCollector {
  readonly #errors = new Map<string, ValidationProblem>();
  readonly #warnings = new Map<string, ValidationProblem>();

  /** Records a validation error, which makes the file unusable. */
  add(position: TextPosition | undefined, message: string, fix?: string): void {
    recordProblem(this.#errors, position, message, fix);
  }

  /** Records a warning about something that may not do what the author meant. The file can still be used. */
  warn(position: TextPosition | undefined, message: string, fix?: string): void {
    recordProblem(this.#warnings, position, message, fix);
  }

  /** The validation errors, in the order of the file. */
  get errors(): readonly ValidationProblem[] {
    return sortAndLimit([...this.#errors.values()], 'mistake');
  }

  /**
   * The warnings, in the order of the file. Those on a line with an error are left out, because they mostly repeat it.
   */
  get warnings(): readonly ValidationProblem[] {
    const errorLines = new Set([...this.#errors.values()].map(({ line }) => line));
    return sortAndLimit(
      [...this.#warnings.values()].filter(({ line }) => !errorLines.has(line)),
      'warning',
    );
  }
}

function recordProblem(
  problems: Map<string, ValidationProblem>,
  position: TextPosition | undefined,
  message: string,
  fix?: string,
): void {
  const { line, column } = position ?? { line: 1, column: 1 };
  problems.set(`${line}:${column}:${message}`, { line, column, message, ...(fix === undefined ? {} : { fix }) });
}

function sortAndLimit(
  problems: readonly ValidationProblem[],
  kind: 'mistake' | 'warning',
): readonly ValidationProblem[] {
  return truncateProblems(
    problems.toSorted((a, b) => a.line - b.line || a.column - b.column),
    kind,
  );
}

/** The text of a problem: what is wrong, and how to correct it. */
export type ProblemText = readonly [message: string, fix?: string];

/** Reports a problem at a position that is already bound to the function. */
export type ReportProblem = (...text: ProblemText) => void;

/** Formats a problem like a compiler, e.g. `first-lab.md:12:1: This check has no condition.` */
export const formatProblemLine = (file: string, { line, column, message, fix }: ValidationProblem): string =>
  `${file}:${line}:${column}: ${message}${fix === undefined ? '' : ` ${fix}`}`;

/**
 * Formats errors and warnings in the order of the file, e.g. `first-lab.md:12:1: warning: This fence is not closed.`
 */
export function formatValidationProblems(
  file: string,
  errors: readonly ValidationProblem[],
  warnings: readonly ValidationProblem[] = [],
): string[] {
  return [...errors, ...warnings.map((one) => ({ ...one, message: `warning: ${one.message}` }))]
    .sort((a, b) => a.line - b.line || a.column - b.column)
    .map((problem) => formatProblemLine(file, problem));
}
