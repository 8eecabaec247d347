import { beforeEach, describe, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { RunsOnFake, secret } from '../../../test/fakes/runs/runs-on-fake.ts';
import { deferred } from '../../lib/deferred.ts';
import { recipes } from '../../products/index.ts';
import { lockLab } from './lab-lock.ts';

let fake: RunsOnFake;
beforeEach(() => {
  fake = new RunsOnFake();
});

describe('a run', () => {
  it('is undone completely if it is cancelled', async () => {
    fake.unmet = 'OVN NB has no leader yet';
    const { runId } = await fake.runs.deploy({ recipe: 'ovn-raft', name: 'a' });
    const waiting = new Promise<void>((resolve) => {
      fake.runs.watch(runId, (run) => {
        if (run.steps.some(({ note }) => note === fake.unmet)) resolve();
      });
    });
    await waiting;
    await fake.runs.cancel(runId);
    const run = await fake.runs.waitUntilSettled(runId);
    expect(run.state).toBe('undone');
    expect(run.receipt?.removed).toHaveLength(5);
    expect(await fake.countResources()).toBe(0);
  });

  it('waits for a network that the engine is creating when it is cancelled, to undo that, too', async () => {
    const create = fake.engine.networks.create.bind(fake.engine);
    const asked = deferred();
    let made: Promise<unknown> | null = null;
    fake.engine.networks.create = (spec, signal) => {
      made = new Promise((resolve) => setTimeout(resolve, 50)).then(() => create(spec, AbortSignal.timeout(9000)));
      asked.resolve();
      const given = new Promise<never>((_resolve, reject) => {
        signal.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.')));
      });
      return Promise.race([made as ReturnType<typeof create>, given]);
    };
    const { runId } = await fake.runs.deploy({ recipe: 'ovn-raft', name: 'a' });
    await asked.promise;
    await fake.runs.cancel(runId);
    await made;
    expect((await fake.runs.waitUntilSettled(runId)).receipt).toMatchObject({
      removed: [{ kind: 'network', name: 'a-mgmt' }],
    });
    expect(await fake.countResources()).toBe(0);
  });

  it('keeps other processes from changing its lab until it ends, but not from destroying it', async () => {
    const lab = `locked-${process.pid}`;
    const [one, other] = [fake.makeRuns({ lockLab }), fake.makeRuns({ lockLab })] as const;
    await one.waitUntilSettled((await one.deploy({ recipe: 'ovn-raft', name: lab })).runId);
    fake.unmet = 'waiting';
    const first = await one.addMember(lab);
    await expect(other.addMember(lab)).rejects.toThrow(`Another Quorate process is changing ${lab}.`);
    const elsewhere = () => Promise.all([one, other].map((runs) => runs.isChangedByOtherProcess(lab, fake.engine)));
    expect(await elsewhere()).toEqual([false, true]);
    fake.unmet = null;
    await one.cancel(first.runId);
    await expect.poll(elsewhere).toEqual([false, false]);
    fake.unmet = 'waiting';
    const second = await other.addMember(lab);
    expect((await one.waitUntilSettled((await one.destroy(lab)).runId)).kind).toBe('destroy');
    fake.unmet = null;
    await other.cancel(second.runId);
  });

  it('is the only one that changes its lab', async () => {
    fake.unmet = 'waiting';
    const { runId } = await fake.runs.deploy({ recipe: 'ovn-raft', name: 'a' });
    await expect(fake.runs.destroy('a')).rejects.toMatchObject({ code: 'lab/busy' });
    await expect(fake.runs.deploy({ recipe: 'ovn-raft', name: 'a' })).rejects.toMatchObject({ code: 'input/taken' });
    const other = await fake.runs.deploy({ recipe: 'ovn-raft' });
    expect(other.lab).toBe('ovn-raft-1');
    await Promise.all([fake.runs.cancel(runId), fake.runs.cancel(other.runId)]);
    expect(await fake.countResources()).toBe(0);
  });

  it('reports which snapshots a destroy has kept or removed', async () => {
    const destroy = async (keep: boolean) => {
      const { runId } = await fake.runs.destroy('a', keep);
      return (await fake.runs.waitUntilSettled(runId)).receipt;
    };
    await fake.deploy('ovn-raft', 1);
    await fake.engine.snapshots.begin({ lab: 'a', name: 'before-upgrade' }, '{}');
    expect(await destroy(true)).toMatchObject({ remained: [], keptSnapshots: ['before-upgrade'] });
    await fake.runs.removeSnapshot('a', 'before-upgrade');
    await fake.deploy('ovn-raft', 1);
    await fake.engine.snapshots.begin({ lab: 'a', name: 'before-upgrade' }, '{}');
    const removed = await destroy(false);
    expect(removed?.removed).toContainEqual({ kind: 'snapshot', name: 'before-upgrade' });
    expect(removed).not.toHaveProperty('keptSnapshots');
  });

  it('builds the image for an added node if another version of Quorate deployed the lab', async () => {
    await fake.deploy('ovn-raft', 2);
    fake.engine.imageTags.delete('quorate/ovn:1');
    const { runId } = await fake.runs.addMember('a');
    const run = await fake.runs.waitUntilSettled(runId);
    expect([run.state, run.steps[0]?.id]).toEqual(['done', 'image']);
    const again = await fake.runs.addMember('a');
    expect((await fake.runs.waitUntilSettled(again.runId)).steps.map(({ id }) => id)).not.toContain('image');
  });

  it('chooses different names and subnets for labs that are deployed at the same time', async () => {
    const started = await Promise.all([1, 2, 3].map(() => fake.runs.deploy({ recipe: 'microovn', nodes: 1 })));
    expect(started.map(({ lab }) => lab).toSorted()).toEqual(['microovn-1', 'microovn-2', 'microovn-3']);
    const ended = await Promise.all(started.map(({ runId }) => fake.runs.waitUntilSettled(runId)));
    expect(ended.map(({ state }) => state)).toEqual(['done', 'done', 'done']);
  });

  it('reports a missing engine, instead of treating it as one without labs', async () => {
    fake.engine.goAway();
    await expect(fake.runs.deploy({ recipe: 'ovn-raft' })).rejects.toMatchObject({
      code: 'engine/unreachable',
      fix: 'fake start',
    });
  });
});

describe('an exported script', () => {
  it('contains the commands of the deploy, but no secrets', async () => {
    await fake.deploy('microovn', 2);
    const script = await fake.runs.exportScript({ lab: 'a' });
    expect(script).not.toContain(secret);
    expect(script).toContain('token_node_2=$(docker exec a-node-1 microovn cluster add node-2)');
    expect(script).toContain('docker exec a-node-2 microovn cluster join "$token_node_2"');
  });

  it('exists for every recipe, even if nothing was ever deployed', async () => {
    for (const recipe of recipes.keys()) expect(await fake.runs.exportScript({ recipe })).toMatch(/^#!\/bin\/sh\n/);
    expect(await fake.countResources()).toBe(0);
  });
});
