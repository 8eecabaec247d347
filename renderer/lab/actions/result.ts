import type { RunView } from '../../../shared/model/run.ts';

/**
 * What an action found out, e.g. why an address is on its node. Null for an action that only changes something, and
 * until it is done.
 */
export function resultOf({ kind, state, steps }: RunView): string | null {
  if (kind !== 'action' || state !== 'done') return null;
  return steps.findLast(({ hasResult }) => hasResult === true)?.note ?? null;
}
