import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { fastForward, useFastClock } from '../../../test/fakes/fast-clock.ts';
import { stubDataLoss, stubStaleReplicas } from '../../../test/fakes/guard.ts';
import { ReplicatedLab } from '../../../test/fakes/runs/replicated-lab.ts';
import { activeBackup } from '../../../test/fakes/shared/replicas.ts';
import type { ReplicaComparer } from '../../core/recipes/guard/replica-comparer.ts';
import { Trials, type TrialStores } from './trials.ts';

const healthy = activeBackup(['active', 'backup']);
/** The backup responds, but has not connected to its primary. */
const detached: DatabaseView = {
  ...healthy,
  replicas: healthy.replicas.map((one) => (one.sync ? { ...one, sync: { ...one.sync, connected: false } } : one)),
};

const deploy = (checks: Partial<ReplicaComparer> = {}) =>
  ReplicatedLab.deploy(healthy, { createComparer: () => ({ ...stubStaleReplicas(), ...checks }) });

/** The recipe has no test client, so nothing is stored. */
const startRollout = ({ runs, name }: ReplicatedLab, node?: string, force = false) =>
  new Trials(runs, {} as TrialStores).upgradeLayer(name, {
    action: 'upgrade',
    node,
    settings: { packages: 'jq', force },
  });

const listContainers = async ({ engine, name }: ReplicatedLab) => (await engine.list(name)).nodes;

it.each<[string, Partial<ReplicaComparer>]>([
  ['has unsaved rows', { findUnsavedData: stubDataLoss('has unsaved rows') }],
  ['stores nothing', { explainEmptyStart: async (_operator, _database, node) => `${node} stores nothing` }],
])('does not even stop a primary that %s', async (loss, checks) => {
  const lab = await deploy(checks);
  const before = await listContainers(lab);
  expect(await lab.waitForRun(startRollout(lab, 'node-1'))).toMatchObject({
    state: 'undone',
    error: { message: expect.stringContaining(`node-1 ${loss}`) as string },
  });
  expect(await listContainers(lab)).toEqual(before);
});

it('moves such a primary with force', async () => {
  const lab = await deploy({ findUnsavedData: stubDataLoss('has unsaved rows') });
  const oldId = await lab.findContainerId('node-1');
  expect(await lab.waitForRun(startRollout(lab, 'node-1', /* force */ true))).toMatchObject({ state: 'done' });
  expect(await lab.findContainerId('node-1')).not.toBeOneOf([oldId, undefined]);
});

/** Starts a rollout of all nodes. The backup does not replicate from the moment at which it has been stopped. */
async function startWithDetachingBackup() {
  useFastClock();
  const lab = await deploy();
  const { nodes } = lab.engine;
  const stop = nodes.stop.bind(nodes);
  const primaryId = await lab.findContainerId('node-1');
  nodes.stop = (id, graceSeconds) => {
    if (id !== primaryId) lab.database = detached;
    return stop(id, graceSeconds);
  };
  const started = startRollout(lab);
  const { runId } = (await started) ?? expect.fail('No run has started.');
  return { lab, primaryId, runId, ended: lab.waitForRun(started) };
}

it('moves the primary only after its backup replicates again', { timeout: 30_000 }, async () => {
  const { lab, primaryId, runId, ended } = await startWithDetachingBackup();
  await expect
    .poll(() => JSON.stringify(lab.runs.getRun(runId).view()), { timeout: 10_000 })
    .toContain('node-2 does not replicate yet');
  expect(await listContainers(lab)).toContainEqual(expect.objectContaining({ id: primaryId, state: 'running' }));
  lab.database = healthy;
  expect(await fastForward(ended)).toMatchObject({ state: 'done' });
  expect(await lab.findContainerId('node-1')).not.toBeOneOf([primaryId, undefined]);
});

it('fails, and leaves the primary alone, if its backup never replicates again', { timeout: 60_000 }, async () => {
  const { lab, primaryId, ended } = await startWithDetachingBackup();
  const { state, error } = await fastForward(ended);
  expect([state, error?.fix]).toEqual(['kept', expect.stringContaining('member replace')]);
  expect(JSON.stringify(error)).toContain('node-2 does not replicate yet');
  expect(await listContainers(lab)).toContainEqual(expect.objectContaining({ id: primaryId, state: 'running' }));
});
