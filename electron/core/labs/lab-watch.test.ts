import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { ScriptedLab } from '../../../test/fakes/runs/scripted-lab.ts';
import { LabWatch } from './lab-watch.ts';

let lab: ScriptedLab;
beforeEach(async () => {
  lab = await ScriptedLab.open();
});
afterEach(() => {
  vi.useRealTimers();
  lab.close();
});

const latest = (views: readonly LabView[]) => views.at(-1) ?? expect.fail('no view');

test('observes a lab while it is watched, and a few seconds longer', async () => {
  await lab.labs.listSummaries();
  const first = lab.watch();
  const second = lab.watch();
  expect(lab.script.open).toBe(1);
  expect(latest(first.views)).toMatchObject({ observed: true, state: 'unknown', recipeTitle: 'A recipe' });
  vi.useFakeTimers();
  first.undo();
  second.undo();
  vi.advanceTimersByTime(4000);
  const third = lab.watch();
  vi.advanceTimersByTime(60_000);
  expect(lab.script.open).toBe(1);
  third.undo();
  vi.advanceTimersByTime(6000);
  expect(lab.script.open).toBe(0);
});

test('sends the first change immediately, and combines the next ones', async () => {
  await lab.labs.listSummaries();
  vi.useFakeTimers();
  const { views } = lab.watch();
  vi.advanceTimersByTime(40);
  const before = views.length;
  lab.script.update({ services: new Map([['node-1', ['central']]]) });
  expect(views).toHaveLength(before + 1);
  for (let i = 0; i < 50; i++) lab.script.update({ services: new Map([['node-1', [`s${i}`]]]) });
  expect(views).toHaveLength(before + 1);
  vi.advanceTimersByTime(40);
  expect(latest(views).nodes[0]?.services).toEqual(['s49']);
  expect(views).toHaveLength(before + 2);
});

test('shows how a node ended, and that a node is disconnected', async () => {
  await lab.labs.listSummaries();
  const { views } = lab.watch();
  await lab.engine.nodes.kill(lab.getNodeId('node-1'));
  await vi.waitFor(() =>
    expect(latest(views).nodes[0]).toMatchObject({ state: 'stopped', ended: 'killed', exitCode: 137 }),
  );
  await lab.engine.nodes.disconnect(lab.getNodeId('node-2'), 'a-mgmt');
  await vi.waitFor(() =>
    expect(latest(views).nodes[1]).toMatchObject({
      cut: true,
      addresses: [{ network: 'a-mgmt', address: '10.9.0.12', connected: false }],
    }),
  );
});

test.each([
  ['complete', cluster(['up', 'up'])],
  ['incomplete', cluster(['up'])],
  ['unknown', cluster(['silent', 'silent'], false)],
])('a lab is %s depending on its members', async (state, database) => {
  await lab.labs.listSummaries();
  const { views } = lab.watch();
  lab.script.update({ databases: [database] });
  await vi.waitFor(() => expect(latest(views).state).toBe(state));
  expect((await lab.labs.listSummaries())[0]).toMatchObject({ state, databases: { length: 1 } });
});

test('lists forget that another process changes a lab once nobody watches it', async () => {
  await lab.labs.listSummaries();
  const { views, undo } = lab.watch();
  lab.script.update({ warnings: [{ code: 'change/running', message: '' }] });
  await vi.waitFor(() => expect(latest(views).warnings).toHaveLength(1));
  vi.useFakeTimers();
  undo();
  vi.advanceTimersByTime(6000);
  expect(await lab.labs.listSummaries()).toMatchObject([{ warnings: [] }]);
});

test('a watch ends when the lab is destroyed, and immediately if there is no such lab', async () => {
  await lab.labs.listSummaries();
  const { ends } = lab.watch();
  for (const id of lab.ids) await lab.engine.nodes.remove(id);
  await lab.engine.networks.remove('a-mgmt');
  await vi.waitFor(() => expect(ends).toEqual([null]));
  expect(lab.script.open).toBe(0);
  const none: (WireError | null)[] = [];
  lab.labs.watch(
    'b',
    () => {},
    (error) => none.push(error),
  );
  await vi.waitFor(() => expect(none).toEqual([expect.objectContaining({ code: 'input/unknown' })]));
});

test('a lab can be watched before its run has created it', async () => {
  lab.labs.setRun('c', 'run-1');
  const [views, ends]: [LabView[], unknown[]] = [[], []];
  lab.labs.watch(
    'c',
    (view) => views.push(view),
    (error) => ends.push(error),
  );
  await lab.createNode('node-1', null, 'c');
  await vi.waitFor(() => expect(views.at(-1)).toMatchObject({ name: 'c', state: 'forming', runId: 'run-1' }));
  expect(ends).toEqual([]);
});

test('nodes are shown as unreachable while the engine is, and the watch continues', async () => {
  await lab.labs.listSummaries();
  const { views, ends } = lab.watch();
  lab.engine.goAway();
  await vi.waitFor(() => expect(latest(views).nodes.map(({ state }) => state)).toEqual(['unreachable', 'unreachable']));
  expect(ends).toEqual([]);
  await expect(lab.labs.requireResources('a')).rejects.toMatchObject({ code: 'engine/unreachable' });
});

test('measures the usage of nodes for a viewer, but not for a run', async () => {
  await lab.labs.listSummaries();
  vi.useFakeTimers();
  const release = lab.labs.keepObserving('a');
  expect(lab.script.open).toBe(1);
  await vi.advanceTimersByTimeAsync(5000);
  expect(lab.engine.calls.filter((call) => call.startsWith('stats'))).toEqual([]);
  lab.watch();
  await vi.advanceTimersByTimeAsync(5000);
  expect(lab.engine.calls).toContain('stats a-node-1');
  release();
});

test('closes the observers at once after their last use by a run, and forgets that the lab was forming', async () => {
  await lab.labs.listSummaries();
  vi.useFakeTimers();
  lab.labs.setRun('a', 'run-1', { isDeploy: true });
  const release = lab.labs.keepObserving('a', true);
  lab.script.update({ services: new Map([['node-1', ['central']]]) });
  await vi.advanceTimersByTimeAsync(500);
  release();
  await vi.advanceTimersByTimeAsync(1);
  expect(lab.script.open).toBe(0);
  lab.labs.setRun('a', null);
  await vi.advanceTimersByTimeAsync(500);
  expect((await lab.labs.listSummaries()).find(({ name }) => name === 'a')?.state).toBe('unknown');
});

test('leaves the observers open after their last use by a run while the list of labs is watched', async () => {
  await new Promise((resolve) => lab.labs.watchList(resolve));
  vi.useFakeTimers();
  lab.labs.keepObserving('a', true)();
  await vi.advanceTimersByTimeAsync(1000);
  expect(lab.script.open).toBe(1);
});

test('combines changes even if one view takes longer than a frame', async ({ onTestFinished }) => {
  await lab.labs.listSummaries();
  let clock = performance.now() + 1000;
  const now = vi.spyOn(performance, 'now').mockImplementation(() => clock);
  onTestFinished(() => now.mockRestore());
  const onView = vi.fn(() => void (clock += 50));
  lab.labs.watch('a', onView, () => {});
  onView.mockClear();
  for (let run = 1; run <= 10; run++) lab.labs.setRun('a', `run-${run}`);
  expect(onView.mock.calls.length).toBeLessThanOrEqual(1);
});

test('measures the usage of the nodes only for a watcher that wants it', async () => {
  await lab.labs.listSummaries();
  const stats = vi.spyOn(lab.engine, 'stats');
  vi.useFakeTimers();
  lab.labs.watch('a', vi.fn(), vi.fn(), { needsUsage: false });
  await Promise.all([lab.labs.inspect('a', { timeoutMs: 100 }), vi.advanceTimersByTimeAsync(5000)]);
  expect(stats).not.toHaveBeenCalled();
  lab.watch();
  await vi.advanceTimersByTimeAsync(5000);
  expect(stats).toHaveBeenCalled();
});

test('makes few views during an initial poll, and the awaited one without a pause', async () => {
  await lab.labs.listSummaries();
  vi.useFakeTimers();
  lab.script.settled = false;
  let seen: LabView | undefined;
  void lab.labs.inspect('a', { timeoutMs: 5000, waitsForWarnings: true }).then((view) => (seen = view));
  await vi.waitUntil(() => lab.script.open === 1, { interval: 0 });
  const made = vi.spyOn(LabWatch.prototype, 'buildView');
  onTestFinished(() => made.mockRestore());
  for (let i = 0; i < 100; i++) {
    lab.script.update({ services: new Map([['node-1', [`s${i}`]]]) });
    await vi.advanceTimersByTimeAsync(10);
  }
  // Probes and the timing of problems depend on these.
  expect(made.mock.calls.length).toBeGreaterThanOrEqual(9);
  expect(made.mock.calls.length).toBeLessThanOrEqual(11);

  Object.assign(lab.script, { settled: true, awaitsWarnings: true });
  lab.script.update({});
  await vi.advanceTimersByTimeAsync(20);
  lab.script.update({});
  expect(seen).toBeUndefined();
  lab.script.awaitsWarnings = false;
  lab.script.update({ services: new Map([['node-1', ['last']]]) });
  await vi.advanceTimersByTimeAsync(1);
  expect(seen?.nodes[0]?.services).toEqual(['last']);
});

test('does not slow down the views of a screen during an initial poll', async () => {
  await lab.labs.listSummaries();
  vi.useFakeTimers();
  lab.script.settled = false;
  const { views } = lab.watch();
  const looked = lab.labs.inspect('a', { timeoutMs: 5000 });
  await vi.advanceTimersByTimeAsync(200);
  lab.script.update({ services: new Map([['node-1', ['central']]]) });
  expect(latest(views).nodes[0]?.services).toEqual(['central']);
  await vi.advanceTimersByTimeAsync(5000);
  await looked;
});

test('reads the files of absent servers only once the observer has its first responses', async () => {
  await lab.labs.listSummaries();
  lab.script.settled = false;
  lab.script.update({ databases: [cluster(['up', 'silent'])] });
  lab.watch();
  expect(lab.script.readNodes).toEqual([]);
  lab.script.settled = true;
  lab.script.update({});
  await vi.waitFor(() => expect(lab.script.readNodes).toContain('node-2'));
});

test('reads them after a few seconds, even if a source never settles', async () => {
  await lab.labs.listSummaries();
  lab.script.settled = false;
  lab.script.update({ databases: [cluster(['up', 'silent'])] });
  vi.useFakeTimers();
  lab.watch();
  await vi.advanceTimersByTimeAsync(5000);
  lab.script.update({});
  await vi.waitFor(() => expect(lab.script.readNodes).toContain('node-2'));
});
