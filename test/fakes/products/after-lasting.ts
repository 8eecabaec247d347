import { ProblemDebouncer, type HasPersisted } from '../../../electron/core/observers/problem-debouncer.ts';

/**
 * Evaluates a debounced check twice, `ms` milliseconds apart, and returns the second result: what the check reports
 * once its conditions have persisted that long.
 */
export function evaluateAfterDebounce<T>(ms: number, check: (lasts: HasPersisted) => T): T {
  const lasting = new ProblemDebouncer();
  lasting.runRound(0, check);
  return lasting.runRound(ms, check);
}
