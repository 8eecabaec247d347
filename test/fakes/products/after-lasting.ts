import { Lasting, type Lasts } from '../../../electron/core/observers/lasting.ts';

/**
 * Evaluates a debounced check twice, `ms` milliseconds apart, and returns the second result: what the check reports
 * once its conditions have persisted that long.
 */
export function afterLasting<T>(ms: number, check: (lasts: Lasts) => T): T {
  const lasting = new Lasting();
  lasting.round(0, check);
  return lasting.round(ms, check);
}
