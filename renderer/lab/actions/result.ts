import type { RunView } from '../../../shared/model/run.ts';

/**
 * Returns the finding of a diagnostic action, e.g. why an address is on its node. Null until the run is done, and for
 * an action that only changes something.
 */
export function findActionResult({ kind, state, steps }: RunView): string | null {
  if (kind !== 'action' || state !== 'done') return null;
  return steps.findLast(({ hasResult }) => hasResult === true)?.note ?? null;
}
