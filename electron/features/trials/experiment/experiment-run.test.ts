import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { toWireError } from '../../../../shared/errors.ts';
import { listExperimentFindings } from '../../../../shared/experiment/report-text.ts';
import { toStoredExperiment } from '../../../../shared/model/experiment.ts';
import { ExperimentLab } from '../../../../test/fakes/trials/experiment-lab.ts';

let lab: ExperimentLab;
beforeEach(async () => void (lab = await ExperimentLab.open()));
afterEach(() => void vi.useRealTimers());

const split = ['wait: 1s', '{ partition: isolate, as: old }', 'wait: 2s', 'failover', 'wait: 3s'];
const clean = { states: Array(3).fill('running'), links: [], rows: Array(3).fill('mine'), record: null };

test('counts what an isolated primary acknowledges as lost, and leaves one primary and nothing else', async () => {
  const { state, experiment } = await lab.follow(await lab.start(split));
  expect(state).toBe('done');
  expect(experiment).toMatchObject({
    verdict: 'lost',
    complete: true,
    left: [],
    readFrom: ['node-2'],
    lost: [{ node: 'node-1', count: 25 }],
    gaps: [{ from: 800, to: 3000 }],
    faults: [
      { kind: 'links', title: 'Isolate node-1', from: 1000, ending: 6000, to: 6000 },
      { kind: 'action', title: 'promote node-2', from: 3000 },
      { kind: 'action', title: 'rejoin node-1' },
    ],
  });
  expect(experiment?.clients.map(({ maxAge }) => maxAge !== null && maxAge > 2000)).toEqual([true, false, false]);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
  expect(lab.stores.reports.map(({ history }) => history.length)).toEqual([3]);
});

test("does not count a comparison before the promotion as the cluster's downtime", async () => {
  lab.onDigest = () => new Promise((resolve) => setTimeout(resolve, 4000));
  const { experiment } = await lab.follow(
    await lab.start(['wait: 1s', 'cut: leader', 'wait: 2s', 'failover', 'wait: 1s']),
  );
  expect(experiment?.gaps).toMatchObject([{ checksMs: 4000 }]);
  expect(experiment && toStoredExperiment(experiment)?.withoutWrites).toBeLessThan(3000);
  expect(experiment && listExperimentFindings(experiment)).toContainEqual(expect.stringContaining('leaves out 4.0 s'));
});

test('lets nobody else change the links until it has ended', async () => {
  const started = await lab.start(split);
  const { lab: name } = await lab.follow(started, 'Wait 3 s');
  await expect(lab.runs.refuseDuringTrial(name)).rejects.toMatchObject({ code: 'lab/busy' });
  await lab.follow(started);
  await expect(lab.runs.refuseDuringTrial(name)).resolves.toBeUndefined();
});

test.each([
  ['at its end', split],
  ['in its schedule', [...split, 'heal', '{ do: rejoin, on: old }']],
])(
  "does not erase the user's write on the old primary %s, but removes the clients' rows there",
  async (_when, steps) => {
    const started = await lab.start(steps);
    await lab.follow(started, 'Wait 3 s');
    lab.server('node-1').rows.add('late');
    const { experiment } = await lab.follow(started);
    expect(experiment).toMatchObject({ verdict: 'lost', left: [expect.stringContaining('--set force=true')] });
    expect(await lab.state()).toEqual({
      ...clean,
      primaries: ['node-1', 'node-2'],
      rows: ['mine,late', 'mine', 'mine'],
    });
  },
);

test('does not report a refusal in the middle as bad input, which would say that nothing was changed', async () => {
  const { error, experiment } = await lab.follow(await lab.start(['wait: 1s', 'kill: node-3', 'pause: node-3']));
  expect([error?.code, error?.message, experiment?.complete]).toEqual([
    'command/failed',
    'node-3 is not running.',
    false,
  ]);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
});

test('erases it with consent, and needs none for a write on the new primary', async () => {
  const forced = await lab.start(split, true);
  await lab.follow(forced, 'Wait 3 s');
  lab.server('node-1').rows.add('late');
  await lab.follow(forced);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });

  const started = await lab.start([...split, 'recover']);
  await lab.follow(started, 'Wait 3 s');
  lab.server('node-1').rows.add('new');
  expect((await lab.follow(started)).state).toBe('done');
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'], rows: Array(3).fill('mine,new') });
});

test('does not erase what a standby lacked before the experiment', async () => {
  const cuts = ['node-2', 'node-3'].map((to) => ({ from: 'node-1', to, network: 'mgmt', delayMs: 0, loss: 100 }));
  const work = { signal: new AbortController().signal, ensureImage: async () => '', onCommand: () => undefined };
  await lab.engine.links.change('a', () => cuts, work);
  lab.server('node-1').rows.add('early');
  await lab.follow(await lab.start(['wait: 1s', 'failover', 'wait: 1s']));
  expect(await lab.state()).toMatchObject({
    rows: ['mine,early', 'mine', 'mine'],
    links: [{ loss: 100 }, { loss: 100 }],
  });
});

test('keeps the clients away from a killed primary that comes back, and promotes nobody while the leader has the majority', async () => {
  const steps = [
    'pause: follower',
    'failover',
    'recover',
    'kill: leader',
    'failover',
    'wait: 1s',
    'recover',
    'wait: 1s',
  ];
  const { experiment } = await lab.follow(await lab.start(steps));
  expect(experiment?.verdict).toBe('kept');
  expect(experiment?.faults.map(({ title }) => title)).toEqual([
    'Pause node-2',
    'Kill node-1',
    'promote node-2',
    'rejoin node-1',
  ]);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test('says unknown if the rows cannot be read at the end, and leaves the rest to finish', async () => {
  const started = await lab.start(['wait: 3s']);
  await lab.follow(started, 'Wait 3 s');
  await vi.advanceTimersByTimeAsync(1000);
  lab.server('node-1').source = 'node-2';
  expect(await lab.follow(started)).toMatchObject({
    state: 'kept',
    experiment: { verdict: 'unknown', why: expect.stringContaining('node-1: read-only'), writes: { lost: null } },
  });
  expect((await lab.state()).record).toMatchObject({ process: null });
  lab.server('node-1').source = null;
  await lab.follow(await lab.runs.finish('a'));
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
});

test('leaves nothing to finish if no server has ever accepted its clients', async () => {
  lab.needsLogin = true;
  expect(await lab.follow(await lab.start(['wait: 3s']))).toMatchObject({
    error: { message: expect.stringContaining('no login') },
    experiment: { left: [] },
  });
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
});

test('after a cancel, it checks the writes so far and puts the lab back', async () => {
  const started = await lab.start(['kill: node-3', ...split]);
  await lab.follow(started, 'Wait 3 s');
  const cancelling = lab.runs.cancel(started.runId);
  expect(await lab.follow(started)).toMatchObject({
    state: 'undone',
    experiment: { verdict: 'lost', complete: false },
  });
  await cancelling;
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test('after its backend was killed, the next experiment is refused, and finish puts the lab back', async () => {
  await lab.follow(await lab.start(['pause: node-3', ...split]), 'Wait 3 s');
  await vi.advanceTimersByTimeAsync(1000);
  vi.clearAllTimers();
  lab.newBackend();
  await expect(lab.start(split)).rejects.toMatchObject({ code: 'lab/busy', fix: '`quorate finish a`' });
  expect((await lab.follow(await lab.runs.finish('a'))).state).toBe('done');
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test('names every mistake that depends on the lab before it changes anything', async () => {
  const steps = [
    'kill: node-9',
    'partition: ring',
    '{ link: all, network: storage }',
    '{ do: promot, on: follower }',
    '{ do: wipe, on: leader }',
    '{ do: rejoin, on: leader, with: { force: true } }',
    'start: old',
  ];
  const { others = [], ...first } = await lab.start(steps).then(() => expect.fail('started'), toWireError);
  expect([first, ...others].map(({ message }) => message)).toEqual([
    'test.yaml:3:11: a has no node "node-9".',
    'test.yaml:4:5: A ring needs at least 4 members.',
    'test.yaml:5:27: a has no network "storage".',
    'test.yaml:6:11: OVN on Raft has no action "promot".',
    'test.yaml:7:11: "wipe" loses something: Everything.',
    'test.yaml:8:46: With "force", this action can erase your own data.',
    'test.yaml:9:12: a has no node "old".',
  ]);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
});

test('runs on a database without a leader, and takes a working member for the leader', async () => {
  lab.isLeaderless = true;
  lab.newBackend();
  const { state, experiment } = await lab.follow(await lab.start(['wait: 1s', 'kill: leader', 'failover', 'recover']));
  expect([state, experiment?.verdict, experiment?.left]).toEqual(['done', 'kept', []]);
  expect(experiment?.faults.map(({ title }) => title)).toEqual(['Kill node-1']);
  expect(await lab.state()).toMatchObject(clean);
});

test('is refused before its faults if the writes of the old primary cannot be held', async () => {
  lab.canHoldWrites = false;
  lab.newBackend();
  expect((await lab.follow(await lab.start(split))).error).toMatchObject({ reason: 'loses-data' });
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
  await lab.follow(await lab.start(split, true));
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test('holds the writes of a disconnected primary while it is compared for a forced promotion', async () => {
  const heldAtDigests: boolean[] = [];
  const started = await lab.start(['wait: 1s', 'cut: leader', 'wait: 2s', 'failover', 'wait: 3s']);
  await lab.follow(started, 'Wait 2 s');
  lab.onDigest = (node) => void (node === 'node-1' && heldAtDigests.push(lab.server(node).isHeld === true));
  await lab.follow(started, 'Wait 3 s');
  expect([heldAtDigests, lab.server('node-1').isHeld]).toEqual([[true], false]);
  await lab.follow(started);
});

test('lets the old primary refuse writes before it is compared, and accept them again if it is not repaired', async () => {
  const acknowledged = lab.writeAfterEachDigest('node-1');
  await lab.follow(await lab.start(split));
  expect([acknowledged, await lab.state()]).toEqual([[], { ...clean, primaries: ['node-2'] }]);

  const started = await lab.start(split);
  await lab.follow(started, 'Wait 3 s');
  lab.server('node-2').rows.add('late');
  await lab.follow(started);
  expect(lab.server('node-2')).toMatchObject({ source: null, isHeld: false });
});
