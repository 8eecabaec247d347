import { expect, test } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { PastViews } from './past-views.ts';

const view = (at: number, leader: string, index = 1) =>
  ({
    at,
    name: 'a',
    databases: [{ id: 'nb', replicas: [{ node: leader, leads: true, index, observedAt: at }] }],
  }) as unknown as LabView;
const leaderAt = (past: PastViews, at: number) =>
  past.getViewAt(at, 1000).view?.databases[0]?.replicas[0]?.node ?? null;

test('returns the last view before a moment, and how long it was valid', () => {
  const past = new PastViews();
  past.store(view(100, 'node-1'));
  past.store(view(200, 'node-2'));
  expect([99, 100, 199, 200, 900].map((at) => leaderAt(past, at))).toEqual([
    null,
    'node-1',
    'node-1',
    'node-2',
    'node-2',
  ]);
  expect(past.getViewAt(50, 1000)).toEqual({ view: null, from: null, until: 100 });
  expect(past.getViewAt(150, 1000)).toMatchObject({ from: 100, until: 200 });
  expect(past.getViewAt(900, 1000)).toMatchObject({ from: 200, until: 1000 });
});

test('stores no view if only ages and figures changed, and no figures at all', () => {
  const past = new PastViews();
  past.store(view(100, 'node-1', 1));
  past.store(view(200, 'node-1', 2));
  expect(past.getViewAt(250, 1000)).toMatchObject({
    from: 100,
    view: { at: 100, databases: [{ replicas: [{ index: null }] }] },
  });
});

test('stores a view when a node gets evidence, but not when that evidence changes', () => {
  const past = new PastViews();
  const withEvidence = (at: number) =>
    ({ ...view(at, 'node-1'), evidence: [{ node: 'node-1', gaps: [`seen at ${at}`] }] }) as unknown as LabView;
  for (const one of [view(100, 'node-1'), withEvidence(200), withEvidence(300)]) past.store(one);
  expect(past.getViewAt(350, 1000)).toMatchObject({ from: 200, view: { evidence: [{ gaps: ['seen at 200'] }] } });
});

test('returns no view for a time without observation', () => {
  const past = new PastViews();
  past.markUnobserved(50);
  past.store(view(100, 'node-1'));
  past.markUnobserved(200);
  past.store(view(300, 'node-1'));
  expect([150, 250, 350].map((at) => leaderAt(past, at))).toEqual(['node-1', null, 'node-1']);
  expect(past.getViewAt(250, 1000)).toEqual({ view: null, from: 200, until: 300 });
  expect(past.getViewAt(60, 1000).from).toBeNull();
});

test('drops the oldest views above the limit', () => {
  const past = new PastViews(3.5 * JSON.stringify(view(100, 'node-1')).length);
  for (let at = 100; at <= 500; at += 100) past.store(view(at, `node-${at / 100}`));
  expect([150, 250, 350, 550].map((at) => leaderAt(past, at))).toEqual([null, null, 'node-3', 'node-5']);
});
