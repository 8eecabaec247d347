import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { FormingWatch, readFormingState, type WatchedLab } from './forming-watch.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** Builds a lab whose only node is joined by hand. */
function buildLab({ state = 'running', outside = false } = {}): WatchedLab {
  const node = { id: '4', node: 'node-4', state, labels: { [labelKeys.isJoinedByHand]: 'true' } };
  const nodes = [{ name: 'node-4', state, outside, answers: { answers: true } }];
  return {
    recipe: { info: { console: ['tool status'] }, networks: () => [] },
    resources: { nodes: [node], networks: [] },
    view: { name: 'demo', request: { settings: {} }, nodes, members: [], databases: [] },
  } as unknown as WatchedLab;
}

function follow(lab: WatchedLab, exec: NodeAccess['exec']): FormingWatch {
  const watch = new FormingWatch({ engine: { exec }, now: Date.now, onChange: () => {}, onFormed: () => {} });
  onTestFinished(() => watch.close());
  watch.follow(lab);
  return watch;
}

const hang = () => new Promise<never>(() => {});
const timeOut = () => Promise.reject(new LabError('engine/unreachable', 'No response.'));

it('shows a wait while a node that is no member does not answer, so that the lab does not pass for formed', () => {
  const lab = buildLab({ outside: true });
  const watch = follow(lab, hang);
  expect(watch.describeUnknownSteps(lab.view)).toBeNull();
  vi.advanceTimersByTime(3000);
  expect(watch.describeUnknownSteps(lab.view)).toMatchObject({
    isAddition: true,
    next: { kind: 'wait', subject: 'node-4', command: 'tool status' },
    nodes: [{ node: 'node-4', state: 'outside' }],
  });
});

it.each([hang, timeOut])('shows no forming of a lab that may be formed, if its nodes are silent (%#)', async (exec) => {
  const lab = buildLab();
  const watch = follow(lab, exec);
  await vi.advanceTimersByTimeAsync(3000);
  expect([watch.state, watch.describeUnknownSteps(lab.view), watch.settled]).toEqual([null, null, false]);
});

it.each([
  ['running', 'source/silent'],
  ['stopped', 'node/not-running'],
])('plans no step for a %s lab whose nodes cannot be asked', async (state, code) => {
  await expect(readFormingState({ exec: timeOut }, buildLab({ state }))).rejects.toMatchObject({ code });
});
