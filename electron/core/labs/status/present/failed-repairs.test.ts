import { expect, test } from 'vitest';
import type { HistoryEntry } from '../../../../../shared/model/history.ts';
import { actionRemedy, advise, getRemedyKey } from '../../../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../../../shared/verdict/repairs.ts';
import { labView } from '../../../../../test/e2e/lab/views.ts';
import { FailedRepairs } from './failed-repairs.ts';

const start = actionRemedy('start-server', 'node-2');
const warning = { code: 'replica/stopped', message: 'Stopped.', ...advise('a', 'Start it', start) } as const;
const done: HistoryEntry = {
  id: '1',
  kind: 'flow',
  title: 'Start node-2',
  state: 'done',
  startedAt: 0,
  endedAt: 0,
  rows: [],
};
const failed: HistoryEntry = { ...done, state: 'failed', failedRepair: getRemedyKey(start) };

function shown(entries: readonly HistoryEntry[], at: number) {
  const watch = (onHistory: (history: { entries: typeof entries }) => void) => (onHistory({ entries }), () => {});
  const view = new FailedRepairs(watch, () => {}).withoutFailedRepairs({
    ...labView({ nodes: 3 }),
    warnings: [warning],
    at,
  });
  return [view.warnings[0]?.fix, listRepairs(view, [])];
}

test('a repair that has just failed is not offered again, but the advice keeps its command', () => {
  expect(shown([done, failed], 1000)).toEqual([
    '"Start node-2" has just failed. No other repair is known. Correct the cause before you try again. Start it: `quorate do a start-server node-2`',
    [],
  ]);
});

test('it is offered again after another change, or after minutes', () => {
  const offered = [warning.fix, [start]];
  expect([shown([failed, done], 1000), shown([failed], 600_000)]).toEqual([offered, offered]);
});
