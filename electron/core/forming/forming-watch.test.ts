import { afterEach, expect, it, vi } from 'vitest';
import { labelKeys } from '../../engines/labels.ts';
import { FormingWatch, type WatchedLab } from './forming-watch.ts';

afterEach(() => vi.useRealTimers());

it('shows a wait while a node that is no member does not answer, so that the lab does not pass for formed', () => {
  vi.useFakeTimers();
  const node = { id: '4', node: 'node-4', state: 'running', labels: { [labelKeys.isJoinedByHand]: 'true' } };
  const view = { request: { settings: {} }, nodes: [{ name: 'node-4', state: 'running' }], members: [], databases: [] };
  const lab = {
    recipe: { info: { console: ['tool status'] } },
    resources: { nodes: [node] },
    view,
  } as unknown as WatchedLab;
  const watch = new FormingWatch({
    engine: { exec: () => new Promise(() => {}) },
    now: Date.now,
    onChange: () => {},
    onFormed: () => {},
  });
  watch.follow(lab);
  expect(watch.describeUnknownSteps(lab.view)).toBeNull();
  vi.advanceTimersByTime(3000);
  expect(watch.describeUnknownSteps(lab.view)).toMatchObject({
    isAddition: true,
    next: { kind: 'wait', subject: 'node-4', command: 'tool status' },
    nodes: [{ node: 'node-4', state: 'outside' }],
  });
  watch.close();
});
