import { expect, it } from 'vitest';
import type { HistoryEntry } from '../../../../shared/model/history.ts';
import { recordRunInHistory } from './run-entries.ts';

it.for([
  [['failed', 'undoing', 'undone'], 'quorate finish LAB'],
  [['failed', 'running', 'done'], undefined],
  [['running', 'undoing', 'undone'], undefined],
] as const)('after the states %j, the failed repair is %s', ([states, repair]) => {
  const kept: HistoryEntry[] = [];
  const history = { store: (_: string, entry: HistoryEntry) => kept.push(entry), removeIfLabGone: () => {} };
  const watch = (see: (view: object) => void) => {
    for (const state of states)
      see({ kind: 'finish', state, steps: [], ...(state === 'failed' && { error: { code: 'command/failed' } }) });
  };
  recordRunInHistory(
    history as never,
    {} as never,
    { equivalentRemedy: { do: 'finish' }, record: { steps: [] }, watch } as never,
  );
  expect(kept.at(-1)?.failedRepair).toBe(repair);
});
