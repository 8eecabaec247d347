import { LabError, toWireError, type WireError } from '../../shared/errors.ts';

/**
 * Collects the errors of checks that do not depend on each other, so that a form can mark all invalid values at once:
 * ```ts
 * const errors = new ErrorCollector();
 * const nodes = errors.attempt(() => readNodes(input), 0);
 * const memory = errors.attempt(() => readMemory(input), 0);
 * errors.throwIfAny();
 * ```
 */
export class ErrorCollector {
  #error: LabError | null = null;

  /**
   * Runs a check, and returns its value. If it fails, collects the error and returns `fallback`, a placeholder that
   * lets the caller continue until {@link throwIfAny}.
   */
  attempt<T>(check: () => T, fallback: T): T {
    try {
      return check();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.add(error);
      return fallback;
    }
  }

  add(error: LabError): void {
    this.#error = this.#error === null ? error : joinErrors(this.#error, error);
  }

  /** The errors collected so far. */
  get all(): readonly WireError[] {
    return this.#error === null ? [] : flattenErrors(this.#error);
  }

  /** Throws if any check has failed. @throws LabError the first error, with the other ones in `others` */
  throwIfAny(): void {
    if (this.#error !== null) throw this.#error;
  }
}

/** Returns an error and those in its `others` as a flat list. */
export function flattenErrors(error: LabError): readonly [WireError, ...WireError[]] {
  const { others = [], ...first } = toWireError(error);
  return [first, ...others];
}

/**
 * Returns the first error, with the errors of the second added to its `others`, except duplicates. Errors are
 * duplicates if they are about the same field. If they have a position in a text, position and message must be the same
 * too.
 */
export function joinErrors(first: LabError, second: LabError): LabError {
  const [firstError, ...others] = flattenErrors(first);
  const getDuplicateKey = ({ field, at: position, message }: WireError) =>
    position === undefined ? field : `${field} ${position.line}:${position.column} ${message}`;
  const knownKeys = new Set([firstError, ...others].map(getDuplicateKey));
  const newErrors = flattenErrors(second).filter((error) => !knownKeys.has(getDuplicateKey(error)));
  if (newErrors.length === 0) return first;
  return new LabError(first.code, first.message, { ...firstError, cause: first, others: [...others, ...newErrors] });
}

/**
 * Runs a validation that needs an engine. If it fails, also runs one that does not, so that invalid values are reported
 * even when the engine is unreachable.
 * @throws LabError 'input/*' with all invalid values, or the error of the engine
 */
export async function validateWithFallback<T>(withEngine: () => Promise<T>, withoutEngine: () => unknown): Promise<T> {
  try {
    return await withEngine();
  } catch (error) {
    const errors = new ErrorCollector();
    if (error instanceof LabError && error.code.startsWith('input/')) errors.add(error);
    errors.attempt(withoutEngine, undefined);
    errors.throwIfAny();
    throw error;
  }
}
