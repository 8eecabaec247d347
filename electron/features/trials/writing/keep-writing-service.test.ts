import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { StoredWriting, WritingView } from '../../../../shared/model/writing.ts';
import { ExperimentLab } from '../../../../test/fakes/trials/experiment-lab.ts';
import type { FailingClient } from '../../../core/labs/failing-client.ts';
import { createSeriesPrefix } from '../../../core/recipes/series.ts';
import { KeepWritingService } from './keep-writing-service.ts';
import { useFakeSleep } from '../../../../test/fakes/sleep.ts';
import { suspensions } from '../../../lib/suspensions.ts';

const seconds = (count: number) => vi.advanceTimersByTimeAsync(count * 1000);

let lab: ExperimentLab;
let writings: KeepWritingService;
let view: WritingView;
let kept: StoredWriting[];
let failing: (FailingClient | null)[];
let unwatch: () => void;

function openBackend(most?: number): void {
  const results = {
    storeWriting: async (result: StoredWriting) => void kept.push(result),
    reportStoreFailure: vi.fn(),
  };
  writings = new KeepWritingService(
    lab.runs,
    lab.stores.turns,
    results,
    { set: async (_lab, client) => void failing.push(client) },
    most,
  );
  unwatch = writings.watch('a', (next) => void (next !== null && (view = next)));
}

async function stop(): Promise<void> {
  await Promise.all([writings.stop('a'), seconds(20)]);
}

/** Lets the time pass until a call returns: the start of a run can wait for a view of the lab. */
async function inTime<T>(call: Promise<T>): Promise<T> {
  let isOpen = true;
  const end = () => (isOpen = false);
  call.then(end, end);
  await vi.waitUntil(() => !isOpen, { timeout: 30_000, interval: 10 });
  return call;
}

const idOf = async (name: string) => (await lab.engine.list('a')).nodes.find(({ node }) => node === name)?.id ?? '';
const rows = async () => (await lab.state()).rows;

beforeEach(async () => {
  kept = [];
  failing = [];
  lab = await ExperimentLab.open();
  openBackend();
});

afterEach(() => {
  vi.useRealTimers();
});

it('knows no count before a check, then counts, and removes only its own rows', async () => {
  const other = `${createSeriesPrefix()}/1`;
  lab.server('node-1').rows.add(other).add('users/1');
  await writings.start('a');
  expect(view).toMatchObject({ state: 'starting', lost: null, atRisk: null });
  await seconds(1);
  expect(kept).toMatchObject([{ hasEnded: false }]);
  await seconds(99);
  expect(view).toMatchObject({ state: 'writing', failed: 0, atRisk: 0, lost: 0, lastPause: null });
  expect(view.clients).toMatchObject([{ node: 'node-3', server: 'node-1', writes: 'acknowledged', reads: 'current' }]);
  expect(view.acknowledged).toBeGreaterThan(480);
  await stop();
  expect(kept.at(-2)).toMatchObject({ hasEnded: false });
  expect(kept.at(-1)).toMatchObject({ hasEnded: true, lost: 0, atRisk: 0, unchecked: 0, problem: null });
  expect(await rows()).toEqual(Array(3).fill(`mine,${other},users/1`));
  expect(lab.stores.writingRecords.byLab.size).toBe(0);
});

it('does not count the time asleep as an outage', async ({ onTestFinished }) => {
  const sleep = useFakeSleep();
  onTestFinished(suspensions.subscribe(() => undefined));
  await writings.start('a');
  await seconds(5);
  await lab.isolate('node-1');
  await seconds(3);
  expect(view.lastPause).toMatchObject({ to: null });
  sleep(180_000);
  await seconds(3);
  await lab.isolate(null);
  await seconds(10);
  await stop();
  expect(view.longestPause).toBeGreaterThan(0);
  expect(Math.max(...kept.map(({ longestPause }) => longestPause ?? 0))).toBeLessThan(20_000);
  expect(kept.at(-1)?.asleepMs).toBeGreaterThanOrEqual(180_000);
  expect(kept.at(-1)?.asleepMs).toBeLessThan(183_000);
});

const allNodes = ['node-1', 'node-2', 'node-3'];

async function holdChannels(count: number): Promise<void> {
  const release = lab.channels.hold(...allNodes);
  await seconds(count);
  expect(view.state).toBe('waiting');
  release();
}

it('counts no failure and no outage while the engine passes nothing on', async () => {
  await writings.start('a');
  await seconds(5);
  await holdChannels(30);
  await seconds(5);
  expect(view).toMatchObject({ state: 'writing', failed: 0, lastPause: null, longestPause: null, lost: 0 });
  await stop();
  expect(kept.at(-1)?.unobservedMs).toBeGreaterThan(29_000);
  expect(failing).toEqual([]);
});

it('lets an outage keep its length across a gap, and reports a client that keeps failing', async () => {
  await writings.start('a');
  await seconds(5);
  lab.needsLogin = true;
  await seconds(4);
  await holdChannels(120);
  expect(failing).toEqual([]);
  await seconds(12);
  expect(failing).toEqual([{ database: 'nb', node: 'node-3', server: 'node-1', error: 'no login' }]);
  await holdChannels(5);
  await seconds(5);
  expect(failing).toHaveLength(1);
  lab.needsLogin = false;
  await seconds(3);
  expect(failing.at(-1)).toBeNull();
  expect(view.longestPause).toBeGreaterThan(145_000);
  const [first, ...others] = view.lastPause?.gaps ?? [];
  expect([Math.floor(((first?.to ?? 0) - (first?.from ?? 0)) / 10_000), others.length]).toEqual([12, 1]);
  await stop();
});

it('has a client on each side, and loses exactly the writes of the old primary when it rejoins', async () => {
  await writings.start('a');
  await seconds(5);
  await lab.isolate('node-1');
  await seconds(60);
  expect(view).toMatchObject({ lost: 0, atRiskGroups: [{ nodes: ['node-1'] }], lastPause: { to: null } });
  expect(view.atRisk).toBeGreaterThan(280);
  expect(view.clients).toMatchObject([
    { side: ['node-1'], writes: 'acknowledged', reads: 'current', atRisk: view.atRisk },
    { side: ['node-2', 'node-3'], writes: 'failed', error: 'read-only', reads: 'stale', acknowledged: 0 },
  ]);
  await lab.follow(await inTime(lab.runs.startAction('a', { action: 'promote', node: 'node-2' })));
  await seconds(5);
  await lab.isolate(null);
  await seconds(5);
  const onOld = [...lab.server('node-1').rows].filter(
    (row) => /\/\d+$/.test(row) && !lab.server('node-2').rows.has(row),
  );
  expect(view).toMatchObject({ lost: 0, clients: [{ side: null, server: 'node-2' }] });
  expect(view.longestPause).toBeGreaterThan(60_000);
  await lab.follow(
    await inTime(lab.runs.startAction('a', { action: 'rejoin', node: 'node-1', settings: { force: true } })),
  );
  await seconds(5);
  expect(view).toMatchObject({ state: 'writing', lost: onOld.length, atRisk: 0 });
});

it('counts the time in which the client of a new side cannot begin to write as an outage', async () => {
  await writings.start('a');
  await seconds(5);
  lab.writeDelayMs = 10_000;
  await lab.isolate('node-3');
  await seconds(8);
  expect(view).toMatchObject({ clients: [{ failed: 0 }, { node: 'node-3' }], lastPause: { to: null } });
});

it('loses nothing if the partition is healed', async () => {
  await writings.start('a');
  await seconds(5);
  await lab.isolate('node-1');
  await seconds(60);
  await lab.isolate(null);
  await seconds(5);
  expect(view).toMatchObject({ lost: 0, atRisk: 0, atRiskGroups: [], clients: [{ reads: 'current' }] });
});

it('does not blame the cluster for the end of the node on which its client runs', async () => {
  await writings.start('a');
  await seconds(5);
  await lab.engine.nodes.kill(await idOf('node-3'));
  await seconds(5);
  expect(view).toMatchObject({ failed: 0, lastPause: null, atRisk: 0, clients: [{ node: 'node-2' }] });
});

it('does not know what is lost while no server can be read', async () => {
  lab.isLeaderless = true;
  await writings.start('a');
  await seconds(5);
  for (const node of ['node-1', 'node-2']) await lab.engine.nodes.kill(await idOf(node));
  await seconds(15);
  expect(view).toMatchObject({ lost: null, atRisk: 0, lastPause: { to: null }, clients: [{ reads: 'failed' }] });
});

it('waits for an experiment, whose result and faults are not its own', async () => {
  await writings.start('a');
  await seconds(5);
  const [started] = await Promise.all([lab.start(['wait: 20s', 'kill: leader', 'failover']), seconds(5)]);
  expect(view).toMatchObject({ state: 'waiting', waitsFor: 'trial', lost: 0 });
  expect(await lab.follow(started)).toMatchObject({ state: 'done' });
  await seconds(5);
  expect(view).toMatchObject({ state: 'writing', failed: 0, lost: 0, unchecked: 0 });
});

it('removes rows that it had to leave, as soon as it can', async () => {
  await writings.start('a');
  await seconds(5);
  await lab.isolate('node-3');
  await seconds(5);
  await stop();
  expect(view.problem).toMatch(/^Rows of the clients may be left: node-3/);
  await lab.isolate(null);
  await seconds(20);
  expect([view.problem, await rows()]).toEqual([null, ['mine', 'mine', 'mine']]);
});

it('leaves a record from which finish removes the rows', async () => {
  await writings.start('a');
  await seconds(5);
  await lab.isolate('node-3');
  unwatch();
  await stop();
  await seconds(30);
  expect(await lab.follow(await inTime(lab.runs.finish('a')))).toMatchObject({ state: 'failed' });
  await lab.isolate(null);
  const { steps } = await lab.follow(await inTime(lab.runs.finish('a')), 'never');
  expect(steps[0]).toMatchObject({ title: 'Remove the rows of Keep writing', state: 'done' });
  expect(await rows()).toEqual(['mine', 'mine', 'mine']);
});

it('refuses a second backend', async () => {
  await writings.start('a');
  await seconds(1);
  openBackend();
  await expect(writings.start('a')).rejects.toMatchObject({ code: 'lab/busy' });
});

it(
  'keeps no more in the database and in its view after an hour than after two minutes',
  { timeout: 300_000 },
  async () => {
    await writings.start('a');
    const sizes: { rows: number; view: number; timers: number }[] = [];
    for (let minute = 0; minute < 60; minute += 2) {
      await seconds(120);
      sizes.push({
        rows: lab.server('node-1').rows.size,
        view: JSON.stringify(view).length,
        timers: vi.getTimerCount(),
      });
    }
    expect(view).toMatchObject({ lost: 0, failed: 0 });
    expect(view.acknowledged).toBeGreaterThan(17_900);
    expect(Math.max(...sizes.map((one) => one.rows))).toBeLessThan(250);
    expect(Math.max(...sizes.map((one) => one.view))).toBeLessThan(1000);
    expect(Math.max(...sizes.map((one) => one.timers))).toBeLessThan(10);
  },
);

it('stops writing when too many writes are at risk, and goes on when they are safe', async () => {
  openBackend(200);
  await writings.start('a');
  await seconds(5);
  await lab.isolate('node-1');
  await seconds(50);
  expect(view).toMatchObject({ state: 'waiting', waitsFor: 'copies' });
  expect(view.atRisk).toBeLessThan(210);
  await lab.isolate(null);
  await seconds(10);
  expect(view).toMatchObject({ state: 'writing', atRisk: 0, lost: 0 });
});
