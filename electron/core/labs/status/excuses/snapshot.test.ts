import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { listHeadlineRepairs } from '../../../../../shared/verdict/strip-repairs.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { labView } from '../../../../../test/e2e/lab/views.ts';
import { applyExcuse } from './excuse.ts';
import { SnapshotWatch, type SnapshotInProgress } from './snapshot.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const healthy = labView({ nodes: 3 });
const paused = labView({ nodes: 3, fate: { 1: 'paused', 2: 'paused', 3: 'paused' } });
const killed = labView({ nodes: 3, fate: { 2: 'killed' } });
/** All nodes run again, but one server has yet to catch up. */
const recovering = { ...killed, nodes: healthy.nodes };

function watched(first: SnapshotInProgress | null) {
  const state = { taking: first, edges: [] as string[] };
  const calm = new SnapshotWatch({
    findSnapshot: async () => state.taking,
    onChange: () => undefined,
    onStartOrEnd: (edge) => void state.edges.push(edge),
    now: Date.now,
  });
  const show = async (view: LabView, after = 0) => {
    calm.updateNodes(view.nodes);
    await vi.advanceTimersByTimeAsync(after);
    const current = { ...view, at: Date.now() };
    const excuse = calm.findExcuse(current, true);
    const marked = excuse === null ? current : applyExcuse(current, excuse);
    const verdict = computeVerdict(marked, 0);
    return [verdict.text, verdict.detail, listHeadlineRepairs(marked, verdict, undefined).length];
  };
  return { state, calm, show };
}

const taking = { name: 'one', since: 0, isOwnRun: false };
const during = ['Can lose any 1 node', 'Taking a snapshot', 0];

test('keeps the headline until the lab is as before', async () => {
  const { state, show } = watched(taking);
  const before = await show(healthy);
  expect([await show(paused), await show(paused, 60_000)]).toEqual([during, during]);
  state.taking = null;
  expect([await show(recovering, 1000), await show(healthy), state.edges]).toEqual([during, before, ['start', 'end']]);
});

test('shows a fault that outlasts the snapshot', async () => {
  const { state, show } = watched(taking);
  await show(healthy);
  await show(paused);
  state.taking = null;
  expect((await show(recovering, 17_000))[0]).not.toBe(during[0]);
});

test.each([
  ['during', taking],
  ['just after', null],
])('shows a node that is killed %s the snapshot at once', async (_when, snapshot) => {
  const { state, show } = watched(taking);
  await show(healthy);
  await show(paused);
  state.taking = snapshot;
  expect((await show(killed, 1000))[0]).toBe('Cannot lose another node');
});

test('shows a node that is paused again after the snapshot', async () => {
  const { state, show } = watched(taking);
  await show(healthy);
  await show(paused);
  state.taking = null;
  expect(await show(recovering, 1000)).toEqual(during);
  expect((await show(labView({ nodes: 3, fate: { 2: 'paused' } })))[0]).toBe('Cannot lose another node');
});

test('invents no headline for a lab that it has not seen before', async () => {
  expect(await watched(taking).show(paused)).toEqual(['Taking a snapshot', '', 0]);
});

test('shows nodes that somebody else has paused, as soon as that is known', async () => {
  const { calm, show } = watched(null);
  await show(healthy);
  calm.updateNodes(paused.nodes);
  expect(calm.isPauseCauseKnown).toBe(false);
  expect([(await show(paused))[2], calm.isPauseCauseKnown]).toEqual([1, true]);
});
