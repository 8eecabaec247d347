import type { TextPosition } from '../../../../shared/errors.ts';
import type { Problem } from '../../../../shared/walkthrough/walkthrough.ts';
import { firstProblems } from '../../../lib/files/mistakes.ts';

/** Collects the errors and warnings of a walkthrough file, so that its author sees all of them at once. */
export class Problems {
  readonly #errors = new Map<string, Problem>();
  readonly #warnings = new Map<string, Problem>();

  /**
   * Records a validation error, which makes the file unusable.
   * @param at the position; nodes of the Markdown parser have it as `position.start`
   */
  add(at: TextPosition | undefined, message: string, fix?: string): void {
    record(this.#errors, at, message, fix);
  }

  /** Records a warning about something that may not do what the author meant. The file can still be used. */
  warn(at: TextPosition | undefined, message: string, fix?: string): void {
    record(this.#warnings, at, message, fix);
  }

  /** The validation errors, in the order of the file. */
  get all(): readonly Problem[] {
    return sortAndLimit([...this.#errors.values()], 'mistake');
  }

  /**
   * The warnings, in the order of the file. Those on a line with an error are left out, because they mostly repeat it.
   */
  get warnings(): readonly Problem[] {
    const errorLines = new Set([...this.#errors.values()].map(({ line }) => line));
    return sortAndLimit(
      [...this.#warnings.values()].filter(({ line }) => !errorLines.has(line)),
      'warning',
    );
  }
}

function record(problems: Map<string, Problem>, at: TextPosition | undefined, message: string, fix?: string): void {
  const { line, column } = at ?? { line: 1, column: 1 };
  problems.set(`${line}:${column}:${message}`, { line, column, message, ...(fix === undefined ? {} : { fix }) });
}

function sortAndLimit(problems: readonly Problem[], kind: 'mistake' | 'warning'): readonly Problem[] {
  return firstProblems(
    problems.toSorted((a, b) => a.line - b.line || a.column - b.column),
    kind,
  );
}

/** The text of a problem: what is wrong, and how to correct it. */
export type Why = readonly [message: string, fix?: string];

/** Reports a problem at a position that the creator of the function has chosen. */
export type Add = (...why: Why) => void;

/** Formats a problem like a compiler, e.g. `first-lab.md:12:1: This check has no condition.` */
export const problemLine = (file: string, { line, column, message, fix }: Problem): string =>
  `${file}:${line}:${column}: ${message}${fix === undefined ? '' : ` ${fix}`}`;

/**
 * Formats errors and warnings in the order of the file, e.g. `first-lab.md:12:1: warning: This fence is not closed.`
 */
export function problemLines(file: string, errors: readonly Problem[], warnings: readonly Problem[] = []): string[] {
  return [...errors, ...warnings.map((one) => ({ ...one, message: `warning: ${one.message}` }))]
    .sort((a, b) => a.line - b.line || a.column - b.column)
    .map((problem) => problemLine(file, problem));
}
