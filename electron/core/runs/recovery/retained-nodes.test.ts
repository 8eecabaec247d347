import { expect, it } from 'vitest';
import type { ActionInput } from '../../requests/read-actions.ts';
import type { Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { withRecoveryRecord } from './retained-nodes.ts';

const stepsById: Readonly<Record<string, object>> = {
  check: { kind: 'commands', isCheck: true },
  guard: { kind: 'procedure' },
  'kill-lost': { kind: 'node', action: 'kill', node: 'node-2' },
  'kill-survivor': { kind: 'node', action: 'kill', node: 'node-1' },
  commands: { kind: 'commands' },
  copy: { kind: 'copy' },
  wait: { kind: 'wait' },
  delete: { kind: 'remove-nodes' },
};

it.for([
  'check guard kill-lost record commands wait delete',
  'guard kill-lost record copy wait delete',
  'guard record kill-survivor commands wait delete',
  'guard wait record delete',
  'check guard record',
])('stores the record after the guard, and before the first change: %s', (order) => {
  const steps = order.split(' ').flatMap((id) => (id === 'record' ? [] : [{ id, ...stepsById[id] } as Step]));
  const input: ActionInput = { action: 'recover-quorum', node: 'node-1', settings: {} };
  const planned = withRecoveryRecord({} as RunsDeps, 'demo', input, { title: 'Recover', steps, gaveUp: ['node-2'] });
  expect(planned.map(({ id }) => id).join(' ')).toBe(order);
});
