import { hostname } from 'node:os';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { RunView } from '../../../../shared/model/run.ts';
import { ProvedLab } from '../../../../test/fakes/trials/proved-lab.ts';
import { getFakeReplication } from '../../../../test/fakes/shared/traits.ts';
import { findOpenProof } from '../../../core/runs/snapshots/proof-snapshots.ts';

let lab: ProvedLab;
beforeEach(async () => {
  lab = await ProvedLab.open();
});
afterEach(() => {
  vi.useRealTimers();
});

const start = (...nodes: string[]) => lab.trials.startProof('a', { nodes, limit: 10 });
const prove = async (...nodes: string[]) => lab.follow(await start(...nodes));
const table = ({ proof }: RunView) =>
  proof?.trials.map(({ node, predicted, happened, judgement }) => `${node} ${predicted} ${happened} ${judgement}`);
const ids = async () => (await lab.nodes()).map(({ id }) => id);
const stop = async (name: string) =>
  lab.engine.nodes.kill((await lab.nodes()).find(({ node }) => node === name)?.id ?? '');
const left = async () => ({
  states: (await lab.nodes()).map(({ state }) => state).join(),
  snapshots: (await lab.runs.listSnapshots('a')).length,
});
const untouched = { states: 'running,running,running', snapshots: 0 };
const withOutage = (view: LabView, id: string): LabView => ({
  ...view,
  databases: view.databases.map((one) => (one.id === id ? { ...one, outage: { why: 'its disk is full' } } : one)),
});

describe('a proof', () => {
  it('kills the leader last, and leaves the same containers without rows or a snapshot', async () => {
    const before = await ids();
    const run = await prove();
    expect(table(run)).toEqual(['node-2 true writes right', 'node-3 true writes right', 'node-1 true writes right']);
    expect(run.proof).toMatchObject({ judgement: 'right', restores: [], changes: [] });
    expect([await ids(), await left(), lab.rows.size]).toEqual([before, untouched, 0]);
    expect(lab.stores.proofs).toMatchObject([{ judgement: 'right' }]);
  });

  it('does not refute the headline with a client that it cannot observe', async () => {
    const started = await start('node-2');
    await lab.follow(started, 'watch:node-2');
    const release = lab.channels.hold('node-1', 'node-3');
    const { answer } = lab;
    lab.answer = () => 'silent';
    await vi.advanceTimersByTimeAsync(15_000);
    lab.answer = answer;
    release();
    const run = await lab.follow(started);
    expect(run.error?.message).toMatch(/^Quorate could not measure the writes/);
    expect([table(run), await left()]).toEqual([[], untouched]);
  });

  it('ends only when a new process would find the lab as it was', async () => {
    let backAt = 0;
    lab.observe = (view) => {
      if (view.nodes.some(({ state }) => state !== 'running')) backAt = Date.now() + 20_000;
      return view;
    };
    lab.observeAfresh = (view) => (Date.now() < backAt ? withOutage(view, 'sb') : view);
    const { endedAt, proof } = await prove('node-2');
    expect(endedAt).toBeGreaterThanOrEqual(backAt);
    expect(proof?.changes).toEqual([]);
  });

  it('finds a node that the lab cannot lose, with the seconds without writes and the error', async () => {
    lab.answer = (down) => (down.includes('node-3') ? 'refused' : 'works');
    const run = await prove('node-3', 'node-2');
    expect(table(run)).toEqual(['node-2 true writes right', 'node-3 true no-writes too-much']);
    expect(run.proof).toMatchObject({
      judgement: 'too-much',
      trials: [{ secondsWithoutWrites: 0 }, { why: 'read-only' }],
    });
    expect(run.proof?.trials[1]?.secondsWithoutWrites).toBeCloseTo(10, 0);
  });

  it('does not count writes that only work right after the kill', async () => {
    let killedAt: number | undefined;
    lab.answer = (down) => (down.length > 0 && Date.now() - (killedAt ??= Date.now()) > 3000 ? 'refused' : 'works');
    expect(table(await prove('node-2'))).toEqual(['node-2 true no-writes too-much']);
  });

  it('does not count writes that only work on the node of the new leader', async () => {
    lab.answer = (down, from) => (down.length > 0 && from === 'node-3' ? 'silent' : 'works');
    const run = await prove('node-1');
    expect(table(run)).toEqual(['node-1 true no-writes too-much']);
    expect(run.proof?.trials[0]?.why).toMatch(/^Only a client on node-2 itself can write\. From node-3: /);
    expect(await left()).toEqual(untouched);
  });

  it('finds lost writes, and leaves it to the user to restore the snapshot', async () => {
    const before = await ids();
    lab.answer = (down) => {
      if (down.length > 0) for (const numbers of lab.rows.values()) numbers.delete(1);
      return 'works';
    };
    const run = await prove('node-1');
    expect(table(run)).toEqual(['node-1 true lost-writes too-much']);
    expect(run.proof?.changes).toEqual([
      expect.stringMatching(/was kept.*lost acknowledged writes.*snapshot restore a/),
    ]);
    expect([await ids(), await left()]).toEqual([before, { ...untouched, snapshots: 1 }]);
    expect(await findOpenProof(lab.engine, 'a')).toBeNull();
    expect(await lab.runs.listSnapshots('a')).toMatchObject([{ complete: true }]);
  });

  it('keeps the nodes, and so the writes of the user, after a standby has taken over', async () => {
    const before = await ids();
    lab.observe = (view) => ({
      ...view,
      databases: view.databases.map((one) => ({ ...one, ...getFakeReplication('postgres-stream') })),
    });
    const run = await prove('node-1');
    expect(run).toMatchObject({ state: 'done', proof: { restarted: ['node-1'], restores: [] } });
    expect([await ids(), await left()]).toEqual([before, untouched]);
  });

  it.for([
    ['node-1', /^[\d.]+\.12 6641$/],
    ['node-3', /^none$/],
  ] as const)('tells %s whom to follow only if it was the primary', async ([node, expected]) => {
    const followFile = '/etc/follow';
    const asPrimaryStandby = {
      ...getFakeReplication('postgres-stream'),
      followFile,
      ports: { clients: 6641, peers: 6641 },
    };
    lab.observe = (view) => ({
      ...view,
      databases: view.databases.map((one) => ({
        ...one,
        ...(one.id === 'nb' && asPrimaryStandby),
        replicas: one.replicas.map((replica) => ({ ...replica, startsLeading: replica.node === 'node-1' })),
      })),
    });
    await prove(node);
    const id = (await lab.nodes()).find((one) => one.node === node)?.id ?? '';
    const content = await lab.engine.copyFrom(id, followFile);
    expect(content === null ? 'none' : new TextDecoder().decode(content)).toMatch(expected);
  });

  it('counts an outage of a database that the client does not write to', async () => {
    lab.observe = (view) => (view.nodes.every(({ state }) => state === 'running') ? view : withOutage(view, 'sb'));
    expect(table(await prove('node-2'))).toEqual(['node-2 true other-outage too-much']);
  });

  it('kills nothing if the headline is green and the first write is refused', async () => {
    const before = await ids();
    lab.answer = () => 'refused';
    const run = await prove();
    expect(table(run)).toEqual(['node-2 true no-first-write too-much']);
    expect(run.proof).toMatchObject({ restarted: [], restores: [], skipped: [{ node: 'node-3' }, { node: 'node-1' }] });
    expect([await ids(), await left()]).toEqual([before, untouched]);
  });

  it('does not blame the headline if only the leader is left to write, and cannot', async () => {
    await stop('node-3');
    lab.answer = () => 'refused';
    const run = await prove();
    expect(table(run)).toEqual(['node-1 true no-first-write too-much']);
    expect(run.proof?.skipped.at(-1)).toEqual({ node: 'node-2', why: 'no other node could write before the kill' });
  });

  it('says so if its rows could not be removed', async () => {
    const before = await ids();
    lab.answer = () => 'silent';
    expect((await prove()).proof?.changes).toEqual([expect.stringContaining('Rows of the clients may be left')]);
    expect([await ids(), await left()]).toEqual([before, untouched]);
  });

  it('leaves a stopped node alone, and shows a headline that is too careful', async () => {
    await stop('node-3');
    expect(table(await prove('node-2'))).toEqual(['node-2 false no-writes right']);
    lab.answer = () => 'works';
    const run = await prove('node-2', 'node-3');
    expect(table(run)).toEqual(['node-2 false writes too-careful']);
    expect(run.proof?.skipped).toEqual([{ node: 'node-3', why: 'it is not running' }]);
    expect(await left()).toEqual({ states: 'running,running,stopped', snapshots: 0 });
  });

  it('tries a node with a stopped daemon last, and says that the daemon runs again', async () => {
    let isStopped = true;
    lab.observe = (view) => {
      isStopped &&= view.nodes[1]?.state === 'running';
      return view;
    };
    lab.engine.onExec = ({ node }) =>
      node.node === 'node-2' && isStopped ? { stdout: 'down: /etc/service/cron: 5s, normally up\n' } : {};
    expect(await lab.trials.previewProof('a', { nodes: [] })).toMatchObject({
      nodes: ['node-3', 'node-1', 'node-2'],
      haltedDaemons: ['cron is stopped on node-2'],
    });
    expect((await prove()).proof?.changes).toEqual(['cron on node-2 is no longer stopped.']);
  });

  it('judges each kill by the headline of that moment, and keeps the snapshot of a lab that stays worse', async () => {
    const before = await ids();
    let wasKilled = false;
    lab.observe = (view) => {
      wasKilled ||= view.nodes.some(({ state }) => state !== 'running');
      return wasKilled ? withOutage(view, 'sb') : view;
    };
    const run = await prove('node-2', 'node-3');
    expect(table(run)).toEqual(['node-2 true other-outage too-much', 'node-3 false other-outage right']);
    expect(run.proof?.changes).toEqual([
      expect.stringContaining('It was "Can lose any 1 node"'),
      expect.stringContaining('did not recover from the kill of node-2'),
    ]);
    expect([await ids(), await left()]).toEqual([before, { ...untouched, snapshots: 1 }]);
  });
});

describe('a proof that does not end', () => {
  it.each(['headline', 'write:node-2', 'watch:node-2', 'watch:node-3'])(
    'puts the lab back if it is cancelled in %s',
    async (step) => {
      const started = await start();
      await lab.follow(started, step);
      void lab.runs.cancel(started.runId);
      expect(await lab.follow(started)).toMatchObject({ state: 'undone', proof: { judgement: null } });
      expect([await left(), lab.rows.size]).toEqual([untouched, 0]);
    },
  );

  it('refuses a kill by another process from the moment of its snapshot', async () => {
    await lab.follow(await lab.runs.takeSnapshot('a', 'proof'));
    const record = JSON.parse((await lab.engine.snapshots.list('a'))[0]?.record ?? '') as object;
    await expect(lab.runs.refuseDuringTrial('a')).resolves.toBeUndefined();
    const proof = { host: hostname(), pid: process.ppid };
    await lab.engine.snapshots.replaceRecord({ lab: 'a', name: 'proof' }, JSON.stringify({ ...record, proof }));
    await expect(lab.runs.refuseDuringTrial('a')).rejects.toMatchObject({ code: 'lab/busy' });
  });

  it('leaves no snapshot and no paused node if taking the snapshot fails', async () => {
    lab.engine.fail('saveStaged', 2);
    expect(await prove()).toMatchObject({ state: 'undone', error: {} });
    expect(await left()).toEqual(untouched);
  });

  it('blocks other changes until finish has put the lab back, with its stopped node still stopped', async () => {
    await stop('node-3');
    const starts = vi.spyOn(lab.engine.nodes, 'start').mockRejectedValue(new LabError('engine/refused', 'No space.'));
    const failed = await prove('node-2');
    expect(failed).toMatchObject({
      state: 'kept',
      error: { fix: expect.stringContaining('quorate finish a') as string },
    });
    await expect(lab.runs.undo(failed.id)).rejects.toMatchObject({ code: 'input/invalid' });
    starts.mockRestore();
    lab.newBackend();
    expect(await findOpenProof(lab.engine, 'a')).toMatchObject({ state: 'interrupted' });
    for (const change of [() => start(), () => lab.runs.addMember('a'), () => lab.runs.takeSnapshot('a')])
      await expect(change()).rejects.toMatchObject({ code: 'lab/busy' });
    expect((await lab.follow(await lab.runs.finish('a'))).state).toBe('done');
    expect(await left()).toEqual({ states: 'running,running,stopped', snapshots: 0 });
  });

  it.each(['watch:node-2', 'steady:node-3'])(
    'is ended by finish without a restore if it was killed in %s',
    async (step) => {
      const before = await ids();
      await lab.follow(await start(), step);
      vi.clearAllTimers();
      lab.newBackend();
      lab.rows.set('orders', new Set([1]));
      expect((await lab.follow(await lab.runs.finish('a'))).state).toBe('done');
      expect([await ids(), await left(), [...lab.rows.keys()]]).toEqual([before, untouched, ['orders']]);
      expect(lab.stores.records.byLab.size).toBe(0);
    },
  );

  it('is not restored by finish if an earlier release was killed at the start of its restore', async () => {
    const before = await ids();
    await lab.follow(await start(), 'watch:node-2');
    vi.clearAllTimers();
    lab.newBackend();
    const [snapshot = expect.fail('There is no snapshot.')] = await lab.engine.snapshots.list('a');
    await lab.engine.snapshots.markOperation(snapshot, 'restore');
    await expect(lab.runs.finish('a')).rejects.toMatchObject({
      reason: 'loses-data',
      fix: expect.stringContaining(`quorate snapshot restore a ${snapshot.name}`) as string,
    });
    expect(await ids()).toEqual(before);
  });

  it('is only resumed by finish if it was killed while it took its snapshot', async () => {
    await stop('node-3');
    const before = await ids();
    // Two nodes run, so the third update is the first one of a paused node.
    const isPaused = lab.engine.hang('updateStaged', 3);
    await lab.follow(await start(), 'save');
    await isPaused;
    expect((await left()).states).toBe('paused,paused,stopped');
    lab.newBackend();
    await lab.follow(await lab.runs.finish('a'));
    expect([await ids(), await left()]).toEqual([before, { states: 'running,running,stopped', snapshots: 0 }]);
  });
});

it('a proof is refused for an unknown node, and on an engine without snapshots', async () => {
  await expect(start('node-9')).rejects.toMatchObject({ code: 'input/unknown' });
  Object.assign(lab.engine.traits, {
    unsupportedFeatures: [{ missingAbilities: ['pause'], message: 'No pause.', why: '', fix: '' }],
  });
  lab.engine.calls.length = 0;
  await expect(start()).rejects.toMatchObject({ code: 'engine/refused' });
  expect(lab.engine.calls.filter((call) => !call.startsWith('list'))).toEqual([]);
});
