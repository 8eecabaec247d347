import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { DrillParameters } from '../../../../shared/model/drill.ts';
import { ExperimentLab } from '../../../../test/fakes/trials/experiment-lab.ts';
import { findTrialWarning } from '../trial-hooks.ts';

let lab: ExperimentLab;
beforeEach(async () => void (lab = await ExperimentLab.open()));
afterEach(() => void vi.useRealTimers());

const measuring = 'Wait until writes work and the cluster is stable';
const clean = { states: Array(3).fill('running'), links: [], rows: Array(3).fill('mine'), record: null };
const start = (asked: Partial<DrillParameters> = {}) =>
  lab.trials.startDrill('a', { fault: 'kill', target: 'leader', restore: false, limit: 20, ...asked });
const warning = async () => (await findTrialWarning(lab.engine, lab.stores.openTrials, 'a'))?.code;

/** Kills the backend in the middle of a drill. */
async function interrupt(asked: Partial<DrillParameters> = {}): Promise<void> {
  await lab.follow(await start(asked), measuring);
  vi.clearAllTimers();
  lab.newBackend();
}

test('promotes by hand, leaves the node broken, and brings it back as a follower when asked', async () => {
  const ended = await lab.follow(await start());
  expect(ended).toMatchObject({ state: 'done', drill: { outcome: 'recovered', restored: false, left: null } });
  expect(ended.steps.flatMap(({ commands }) => commands.map(({ line }) => line))).toEqual([
    'docker kill a-node-1',
    'promote',
    'repoint node-2',
  ]);
  // No client reaches the old primary between its start and the block of its writes.
  const repairLines = [
    'docker network disconnect a-mgmt a-node-1',
    'docker network disconnect a-underlay a-node-1',
    'docker start a-node-1',
    'hold',
    expect.stringMatching(/^docker network connect .* a-mgmt a-node-1$/),
    expect.stringMatching(/^docker network connect .* a-underlay a-node-1$/),
    'follow node-2',
  ];
  expect(ended.drill?.remedy.map(({ line }) => line)).toEqual(repairLines);
  expect(await lab.state()).toMatchObject({ states: ['stopped', 'running', 'running'], record: null });
  const repaired = await lab.follow(await lab.trials.repair(ended.id));
  expect(repaired).toMatchObject({ state: 'done', drill: { restored: true } });
  const executedLines = repaired.steps.flatMap(({ commands }) => commands.map(({ line }) => line));
  expect(executedLines.filter((line) => ended.drill?.remedy.some((one) => one.line === line))).toEqual(repairLines);
  expect(await lab.state()).toMatchObject({ states: clean.states, primaries: ['node-2'], record: null });
  await expect(lab.trials.repair(ended.id)).rejects.toMatchObject({ code: 'input/invalid' });
});

test.for(['kill', 'pause', 'cut'] as const)('leaves nothing after a %s that it repairs', async (fault) => {
  const { drill } = await lab.follow(await start({ fault, restore: true }));
  expect(drill?.writes.checkedAt).toBeGreaterThanOrEqual(drill?.restoredAt ?? Infinity);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test('puts the lab back after a cancel, and stores no result', async () => {
  const started = await start();
  await lab.follow(started, measuring);
  void lab.runs.cancel(started.runId);
  const { state, drill, steps } = await lab.follow(started);
  expect([state, drill?.outcome, drill?.restored, lab.stores.drills]).toEqual(['undone', null, true, []]);
  expect(steps.at(-2)).toMatchObject({ title: 'Wait until the cluster is stable', state: 'done' });
  expect(drill?.stoppedAt).toBeGreaterThanOrEqual(drill?.at ?? Infinity);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test('does not make the old primary follow a server whose promotion has failed', async () => {
  lab.failing = 'promote';
  expect(await lab.follow(await start())).toMatchObject({ state: 'undone', error: { code: 'command/failed' } });
  expect(lab.typed).toEqual(['node-2: promote']);
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
});

test('has stored its result if the node does not come back, and leaves the rest to finish', async () => {
  lab.failing = 'follow';
  expect(await lab.follow(await start({ restore: true }))).toMatchObject({
    state: 'kept',
    error: { fix: expect.stringContaining('quorate finish a') },
  });
  expect(lab.stores.drills).toMatchObject([{ outcome: 'recovered' }]);
  await lab.follow(await lab.runs.finish('a'));
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test('leaves an old primary disconnected that has got a write of the user', async () => {
  const started = await start({ fault: 'cut', restore: true });
  await lab.follow(started, measuring);
  lab.server('node-1').rows.add('late');
  expect(await lab.follow(started)).toMatchObject({ error: { code: 'input/invalid' }, drill: { restored: false } });
  expect([...lab.server('node-1').rows]).toContain('late');
  expect(lab.server('node-1').isHeld).toBe(false);
  expect((await lab.engine.list('a')).nodes.map(({ attachedNetworks }) => attachedNetworks.length > 0)).toEqual([
    false,
    true,
    true,
  ]);
});

test.for(['kill', 'cut'] as const)(
  'loses no write that reaches the old primary after a look at it (%s)',
  async (fault) => {
    const acknowledged = lab.writeAfterEachDigest('node-1');
    const { error } = await lab.follow(await start({ fault, restore: true }));
    expect(error?.code).toBeUndefined();
    expect((await lab.state()).rows[0]?.split(',')).toEqual(expect.arrayContaining(['mine', ...acknowledged]));
  },
);

test.for(['kill', 'pause', 'cut'] as const)('finish ends a drill that was killed after its %s', async (fault) => {
  await interrupt({ fault });
  expect(await warning()).toBe('drill/interrupted');
  expect(await lab.follow(await lab.runs.finish('a'))).toMatchObject({ state: 'done', title: 'End the drill in a' });
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
});

test("finish keeps the user's write on the old primary of a killed drill", async () => {
  await interrupt({ fault: 'cut' });
  lab.server('node-1').rows.add('late');
  const { error } = await lab.follow(await lab.runs.finish('a'));
  expect(error?.message).toContain('--set force=true');
  expect((await lab.state()).rows).toEqual(['mine,late', 'mine', 'mine']);
});

test('a killed drill is not in the way once its node was brought back by hand', async () => {
  await interrupt({ fault: 'pause', target: 'node-3' });
  await lab.engine.nodes.unpause((await lab.engine.list('a')).nodes[2]?.id ?? '');
  expect(await warning()).toBeUndefined();
  await lab.follow(await start({ target: 'node-3', restore: true }));
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
});

test('only erases an old primary whose writes cannot be held if it is forced', async () => {
  lab.canHoldWrites = false;
  lab.newBackend();
  expect((await lab.follow(await start({ restore: true }))).error?.message).toContain('cannot be held back');
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-1'] });
  await lab.follow(await start({ restore: true, force: true }));
  expect(await lab.state()).toEqual({ ...clean, primaries: ['node-2'] });
  const { id } = await lab.follow(await start());
  expect((await lab.follow(await lab.trials.repair(id))).error?.message).toContain('cannot be held back');
  expect(lab.server('node-2').source).toBeNull();
});

test('finish does not force the rejoin of an old primary whose writes cannot be held', async () => {
  lab.canHoldWrites = false;
  lab.newBackend();
  await interrupt({ fault: 'cut' });
  lab.server('node-1').rows.add('0123/1');
  expect((await lab.follow(await lab.runs.finish('a'))).error?.message).toContain('--set force=true');
  expect((await lab.state()).primaries).toEqual(['node-1', 'node-2']);
});

test('is refused after an experiment was killed, whose faults it would measure', async () => {
  await lab.follow(await lab.start(['pause: node-3', 'wait: 3s']), 'Wait 3 s');
  vi.clearAllTimers();
  lab.newBackend();
  await expect(start()).rejects.toMatchObject({ code: 'lab/busy', fix: '`quorate finish a`' });
});
