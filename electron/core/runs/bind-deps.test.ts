import { beforeEach, describe, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { RunsOnFake } from '../../../test/fakes/runs/runs-on-fake.ts';
import { fetchLabId } from '../../engines/lab-id.ts';
import { labelKeys } from '../../engines/labels.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import { lockLab } from './lab-lock.ts';
import type { Runs } from './runs.ts';

let fake: RunsOnFake;
beforeEach(() => {
  fake = new RunsOnFake();
});

const readId = () => fetchLabId(fake.engine, 'a');
const settle = async (runs: Runs, started: Promise<{ readonly runId: string }>) =>
  runs.waitUntilSettled((await started).runId);

/** Lets another backend destroy the lab `a`, and deploy a new one. Returns the new lab's objects. */
async function replaceLab() {
  const other = fake.makeRuns();
  await settle(other, other.destroy('a'));
  await settle(other, other.deploy({ recipe: 'ovn-raft', name: 'a', nodes: 4 }));
  fake.typed = [];
  return fake.engine.list('a');
}

/** Removes the label from the networks of the lab `a`, as if an earlier release had deployed it. */
async function removeIdLabel(): Promise<void> {
  for (const network of (await fake.engine.list('a')).networks)
    Object.assign(network, { labels: omitKeys(network.labels, labelKeys.labId) });
}

describe.each([
  ['a new lab', () => Promise.resolve()],
  ['a lab of an earlier release', removeIdLabel],
])('the id of %s', (_title, prepare) => {
  beforeEach(async () => {
    await fake.deploy('ovn-raft');
    await prepare();
  });

  it('survives a new member, a restore, and a restore after a destroy, but not a new deploy', async () => {
    const { runs } = fake;
    const id = await readId();
    expect(id).not.toBeNull();
    await settle(runs, runs.takeSnapshot('a', 'one'));
    for (const change of [() => runs.addMember('a'), () => runs.restoreSnapshot('a', 'one')]) {
      expect((await settle(runs, change())).state).toBe('done');
      expect(await readId()).toBe(id);
    }
    await settle(runs, runs.destroy('a', /* keepSnapshots */ true));
    await settle(runs, runs.restoreSnapshot('a', 'one'));
    expect(await readId()).toBe(id);
    await replaceLab();
    expect([id, null]).not.toContain(await readId());
  });

  it.each(['retry', 'undo'] as const)('keeps the %s of a failed run out of a later lab', async (decision) => {
    fake.engine.fail('start', 1, new LabError('engine/refused', 'No.'));
    const { id, state } = await settle(fake.runs, fake.runs.addMember('a'));
    expect(state).toBe('failed');
    const laterLab = await replaceLab();
    await fake.runs[decision](id);
    expect((await fake.runs.waitUntilSettled(id)).error).toMatchObject({ reason: 'lab-replaced' });
    expect(await fake.engine.list('a')).toEqual(laterLab);
    expect(fake.typed).toEqual([]);
  });

  it('keeps services that have seen the lab from changing a later one by name', async () => {
    const { engine, labs } = await fake.runs.getLabDeps('a');
    await labs.requireResources('a');
    await replaceLab();
    const { signal } = new AbortController();
    const calls = [
      () => labs.requireResources('a'),
      () => engine.networks.remove('a-mgmt'),
      () => engine.volumes.remove('a-node-1-data'),
      () => engine.links.change('a', () => [], { signal }),
      () => engine.snapshots.remove({ lab: 'a', name: 'one' }),
    ];
    for (const call of calls) await expect(call()).rejects.toMatchObject({ reason: 'lab-replaced' });
  });
});

it('leaves a later lab alone when a failed deploy is undone', async () => {
  fake.engine.fail('start', 1, new LabError('engine/refused', 'No.'));
  const { id } = await fake.deploy('ovn-raft');
  const laterLab = await replaceLab();
  await fake.runs.undo(id);
  expect((await fake.runs.waitUntilSettled(id)).state).toBe('undone');
  expect(await fake.engine.list('a')).toEqual(laterLab);
});

it("does not offer the choices of a failed run on a later lab's page", async () => {
  fake.engine.fail('start', 1, new LabError('engine/refused', 'No.'));
  const { id } = await fake.deploy('ovn-raft');
  fake.runs.keepRunsOfEarlierLabs([{ name: 'a', labId: (await readId()) ?? '' }]);
  expect(fake.runs.getRun(id).state).toBe('failed');
  fake.runs.keepRunsOfEarlierLabs([{ name: 'a', labId: 'later' }]);
  expect(fake.runs.getRun(id).state).toBe('kept');
});

describe('deploys of several processes at once', () => {
  const deployThrice = (name?: string) =>
    Promise.allSettled(
      [1, 2, 3].map(() => {
        const runs = fake.makeRuns({ lockLab });
        return settle(runs, runs.deploy({ recipe: 'ovn-raft', nodes: 1, ...(name !== undefined && { name }) }));
      }),
    );

  it('get different names', async () => {
    const runs = (await deployThrice()).flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
    expect(runs.map(({ state }) => state)).toEqual(['done', 'done', 'done']);
    expect(new Set(runs.map(({ lab }) => lab)).size).toBe(3);
  });

  it('are refused before their runs start, except for one, if they ask for the same name', async () => {
    const results = await deployThrice(`same-${process.pid}`);
    const outcomes = results.map((result) =>
      result.status === 'fulfilled' ? result.value.state : (result.reason as LabError).code,
    );
    expect(outcomes.toSorted()).toEqual(['done', 'input/taken', 'input/taken']);
  });
});
