import type { TextPosition } from '../../../../shared/errors.ts';
import type { Problem } from '../../../../shared/walkthrough/walkthrough.ts';
import { firstProblems } from '../../../lib/files/mistakes.ts';

/** Collects what is wrong with a file, so that its author sees all of it at once. */
export class Problems {
  readonly #mistakes = new Map<string, Problem>();
  readonly #warnings = new Map<string, Problem>();

  /** A mistake: the file cannot be used. @param at nodes of the Markdown parser have it as `position.start` */
  add(at: TextPosition | undefined, message: string, fix?: string): void {
    keep(this.#mistakes, at, message, fix);
  }

  /** Something that may not be meant as it is read. The file can still be used. */
  warn(at: TextPosition | undefined, message: string, fix?: string): void {
    keep(this.#warnings, at, message, fix);
  }

  /** The mistakes, in the order of the file. */
  get all(): readonly Problem[] {
    return inOrder([...this.#mistakes.values()], 'mistake');
  }

  /** Without those of lines that have a mistake, which mostly say the same again. */
  get warnings(): readonly Problem[] {
    const wrong = new Set([...this.#mistakes.values()].map(({ line }) => line));
    return inOrder(
      [...this.#warnings.values()].filter(({ line }) => !wrong.has(line)),
      'warning',
    );
  }
}

function keep(found: Map<string, Problem>, at: TextPosition | undefined, message: string, fix?: string): void {
  const { line, column } = at ?? { line: 1, column: 1 };
  found.set(`${line}:${column}:${message}`, { line, column, message, ...(fix === undefined ? {} : { fix }) });
}

function inOrder(found: readonly Problem[], kind: 'mistake' | 'warning'): readonly Problem[] {
  return firstProblems(
    found.toSorted((a, b) => a.line - b.line || a.column - b.column),
    kind,
  );
}

/** What is wrong, and how to correct it. */
export type Why = readonly [message: string, fix?: string];

/** Reports a mistake at a place that the caller knows. */
export type Add = (...why: Why) => void;

/** E.g. `first-lab.md:12:1: This check has no condition.` */
export const problemLine = (file: string, { line, column, message, fix }: Problem): string =>
  `${file}:${line}:${column}: ${message}${fix === undefined ? '' : ` ${fix}`}`;

/** Mistakes and warnings in the order of the file, e.g. `first-lab.md:12:1: warning: This fence is not closed.` */
export function problemLines(file: string, mistakes: readonly Problem[], warnings: readonly Problem[] = []): string[] {
  return [...mistakes, ...warnings.map((one) => ({ ...one, message: `warning: ${one.message}` }))]
    .sort((a, b) => a.line - b.line || a.column - b.column)
    .map((problem) => problemLine(file, problem));
}
