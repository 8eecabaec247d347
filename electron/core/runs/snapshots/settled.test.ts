import { expect, test } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import { describeUnsettledState, captureSettledState } from './settled.ts';

const view = (...connected: string[]) => {
  const chassis = ['node-1', 'node-2', 'node-3'].map((name) => ({ name, connected: connected.includes(name) }));
  return { nodes: [], members: [], databases: [], logical: { chassis } } as unknown as LabView;
};

test('a restore waits for the chassis that were connected', () => {
  const settled = captureSettledState(view('node-1', 'node-2'));
  expect(describeUnsettledState(settled, view('node-1'))).toBe('the chassis is not connected yet on node-2');
  expect(describeUnsettledState(settled, view('node-1', 'node-2'))).toBeNull();
});

test('a snapshot of an earlier version names no chassis', () => {
  expect(describeUnsettledState({ leading: [], answering: {}, members: {} }, view())).toBeNull();
});
