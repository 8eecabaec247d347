import { expect, it } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { threeNodeLab } from '../../../../../test/fakes/shared/lab-view.ts';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import type { PassContext } from '../pass.ts';
import { withUnconfirmedWarnings } from './unconfirmed.ts';

const healthy = threeNodeLab([cluster(['up', 'up', 'up'])]);
const pending = { code: 'member/pending', message: 'node-3 is still joining.', node: 'node-3' } as const;

function listUnconfirmed(view: LabView, ...unconfirmed: readonly Warning[]) {
  const context = { observations: { unconfirmed }, resources: {}, hasPersisted: () => false } as unknown as PassContext;
  return withUnconfirmedWarnings(view, context).unconfirmed;
}

it('names a condition without its advice', () => {
  expect(listUnconfirmed(healthy, { ...pending, fix: 'Remove it.', remedies: [{ do: 'finish' }] })).toEqual([pending]);
});

it.each<[string, LabView]>([
  ['its node is down', threeNodeLab([cluster(['up', 'up', 'silent'])], {}, { 'node-3': { state: 'stopped' } })],
  ['a node is catching up', { ...healthy, recovering: [{ node: 'node-3', from: 'start', since: 0, until: 1 }] }],
  ['a run changes the lab', { ...healthy, state: 'forming' }],
  ['it is a warning already', { ...healthy, warnings: [pending] }],
])('says nothing if %s', (_, view) => {
  expect(listUnconfirmed(view, pending)).toBeUndefined();
});
