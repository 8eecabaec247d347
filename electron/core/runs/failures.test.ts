import { beforeEach, describe, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { RunsOnFake } from '../../../test/fakes/runs/runs-on-fake.ts';

let fake: RunsOnFake;
beforeEach(() => {
  fake = new RunsOnFake();
});

const calls = ['createNetwork', 'createNode', 'start', 'exec'] as const;
/** Up to five of each kind of call that a deploy really makes, so that the failure always happens. */
const failures: (readonly [string, (typeof calls)[number], number])[] = [];
for (const recipe of ['ovn-raft', 'microovn']) {
  const undisturbed = new RunsOnFake();
  await undisturbed.deploy(recipe);
  for (const call of calls) {
    const count = undisturbed.engine.calls.filter((line) => line.startsWith(`${call} `)).length;
    if (count === 0) throw new Error(`A deploy of ${recipe} has no call ${call}.`);
    for (let nth = 1; nth <= Math.min(count, 5); nth++) failures.push([recipe, call, nth]);
  }
}

describe('a deploy in which one call of the engine fails', () => {
  it.each(failures)('%s, %s number %i: can be undone completely', async (recipe, call, nth) => {
    fake.engine.fail(call, nth);
    const run = await fake.deploy(recipe);
    expect(run.state).toBe('failed');
    expect(run.steps.filter(({ state }) => state === 'failed')).toHaveLength(1);
    await fake.runs.undo(run.id);
    const undone = await fake.runs.waitUntilSettled(run.id);
    expect(undone.state).toBe('undone');
    expect(undone.receipt?.remained).toEqual([]);
    expect(await fake.countResources()).toBe(0);
  });

  it.each(failures)('%s, %s number %i: can be retried', async (recipe, call, nth) => {
    fake.engine.fail(call, nth);
    const run = await fake.deploy(recipe);
    expect(run.state).toBe('failed');
    const { runId } = await fake.runs.retry(run.id);
    expect((await fake.runs.waitUntilSettled(runId)).state).toBe('done');
    expect(await fake.countResources()).toBe(5);
  });

  it.for(failures)(
    '%s, %s number %i: can be finished and destroyed if the backend is killed then',
    async ([recipe, call, nth], { skip }) => {
      fake.engine.fail(call, nth);
      expect((await fake.deploy(recipe)).state).toBe('failed');
      fake.runs = fake.makeRuns();
      skip((await fake.countResources()) === 0, 'Nothing was created before this call, so there is no lab to finish.');
      const finish = await fake.runs.finish('a');
      expect((await fake.runs.waitUntilSettled(finish.runId)).state).toBe('done');
      expect(await fake.countResources()).toBe(5);
      const destroy = await fake.runs.destroy('a');
      const gone = await fake.runs.waitUntilSettled(destroy.runId);
      expect(gone.receipt?.removed.map(({ kind, name }) => `${kind} ${name}`).toSorted()).toEqual([
        'container a-node-1',
        'container a-node-2',
        'container a-node-3',
        'network a-mgmt',
        'network a-underlay',
      ]);
      expect(await fake.countResources()).toBe(0);
    },
  );

  it('connects nodes to missing networks when it is finished, but not if they have already run', async () => {
    fake.engine.fail('start', 1);
    await fake.deploy('ovn-raft', 2);
    fake.runs = fake.makeRuns();
    const attached = async () =>
      (await fake.engine.list('a')).nodes.map((node) => [
        node.state,
        ...node.attachedNetworks.map(({ network }) => network),
      ]);
    const all = ['running', 'a-mgmt', 'a-underlay'];
    const halfMade = (await fake.engine.list('a')).nodes.find(({ state }) => state === 'created');
    await fake.engine.nodes.disconnect(halfMade?.id ?? '', 'a-underlay');
    const { runId } = await fake.runs.finish('a');
    expect((await fake.runs.waitUntilSettled(runId)).state).toBe('done');
    expect(await attached()).toEqual([all, all]);
    await fake.engine.nodes.disconnect(halfMade?.id ?? '', 'a-underlay');
    const again = await fake.runs.finish('a');
    await fake.runs.waitUntilSettled(again.runId);
    expect((await attached()).map(({ length }) => length).toSorted()).toEqual([2, 3]);
  });

  it('only reports the added node as removed if adding it is undone', async () => {
    await fake.deploy('microovn', 3);
    const answer = fake.engine.onExec;
    fake.engine.onExec = (exec) => (exec.command.includes('join') ? { exitCode: 1, stderr: 'no' } : answer(exec));
    const { runId } = await fake.runs.addMember('a');
    expect((await fake.runs.waitUntilSettled(runId)).state).toBe('failed');
    await fake.runs.undo(runId);
    const { state, receipt } = await fake.runs.waitUntilSettled(runId);
    expect(state).toBe('undone');
    expect(receipt).toMatchObject({ removed: [{ kind: 'container', name: 'a-node-4' }], remained: [] });
  });

  it('undoes the newest steps first, and does not touch other networks', async () => {
    fake.engine.addForeignNetwork('b-mgmt', '10.9.0.0/24');
    fake.engine.fail('exec', 1);
    const run = await fake.deploy('ovn-raft', 1);
    fake.engine.calls.length = 0;
    await fake.runs.undo(run.id);
    expect(fake.engine.calls.filter((line) => line.startsWith('remove'))).toEqual([
      'removeNode a-node-1',
      'removeNetwork a-mgmt',
      'removeNetwork a-underlay',
    ]);
    expect((await fake.engine.networks.listSubnets()).map(({ name }) => name)).toEqual(['b-mgmt']);
  });

  it('reports what a destroy could not remove, and can be retried', async () => {
    await fake.deploy('ovn-raft', 2);
    fake.engine.fail('removeNode', 2, new LabError('engine/refused', 'device busy', { detail: 'device busy' }));
    const { runId } = await fake.runs.destroy('a');
    const run = await fake.runs.waitUntilSettled(runId);
    expect(run.state).toBe('failed');
    expect(run.error?.message).toContain('device busy');
    await fake.runs.retry(runId);
    expect((await fake.runs.waitUntilSettled(runId)).state).toBe('done');
    expect(await fake.countResources()).toBe(0);
    expect(fake.closed).toContain('a');
  });
});
