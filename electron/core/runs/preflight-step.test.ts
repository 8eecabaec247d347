import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { addFakePreflight } from '../../../test/fakes/engines/fake-preflight.ts';
import { respondPerCommand, RunsOnFake } from '../../../test/fakes/runs/runs-on-fake.ts';
import { withPreflightStep } from './preflight-step.ts';

function createUntested() {
  const fake = new RunsOnFake();
  return { fake, preflight: addFakePreflight(fake.engine) };
}

it('tests the engine between the image and the networks of the first deploy, and not in the second', async () => {
  const { fake, preflight } = createUntested();
  const first = await fake.deploy('microovn');
  expect([first.state, ...first.steps.slice(0, 3).map(({ id }) => id)]).toEqual([
    'done',
    'image',
    'preflight',
    'networks',
  ]);
  const { runId } = await fake.runs.deploy({ recipe: 'microovn', name: 'b' });
  expect((await fake.runs.waitUntilSettled(runId)).steps.map(({ id }) => id)).not.toContain('preflight');
  expect(preflight.images).toHaveLength(1);
});

it('builds the sidecar image for the check only if the deploy builds an image anyway', async () => {
  const withImage = createUntested();
  await withImage.fake.deploy('microovn');
  expect(withImage.preflight.images).toEqual(['quorate/microovn:1']);
  const withoutImage = createUntested();
  withoutImage.fake.engine.imageTags.clear();
  await withoutImage.fake.deploy('microovn');
  expect(withoutImage.preflight.images).toEqual(['quorate/net:1']);
});

it('catches up on link faults with the next deploy that builds an image', async () => {
  const { fake, preflight } = createUntested();
  await fake.deploy('microovn');
  const { runId } = await fake.runs.deploy({ recipe: 'postgres', name: 'b', nodes: 1 });
  await fake.runs.waitUntilSettled(runId);
  expect(preflight.images).toEqual(['quorate/microovn:1', 'quorate/net:1']);
});

it('tests in the node image if the sidecar image cannot be built', async () => {
  const { fake, preflight } = createUntested();
  const images = {
    tag: async (name: string) => `quorate/${name}:1`,
    ensure: () => Promise.reject(new LabError('image/build-failed', 'No network.')),
  };
  const common = { id: '', title: '', timeout: 1 };
  const [, step] = await withPreflightStep({ engine: fake.engine, images }, [
    { ...common, kind: 'image', image: 'lxd', tag: 'quorate/lxd:1' },
    { ...common, kind: 'networks', networks: [] },
  ]);
  if (step?.kind !== 'work') throw new Error('The check is not the second step.');
  await step.run({ signal: new AbortController().signal, note: () => {}, notifyChange: () => {} }, () => {});
  expect(preflight.images).toEqual(['quorate/microovn:1']);
});

it('refuses before anything is created, and tests again for a retry', async () => {
  const { fake, preflight } = createUntested();
  preflight.missingAbilities = ['signals'];
  const failed = await fake.deploy('microovn');
  expect(failed).toMatchObject({ state: 'failed', error: { code: 'engine/refused', fix: '`fix it`' } });
  await fake.runs.retry(failed.id);
  expect((await fake.runs.waitUntilSettled(failed.id)).state).toBe('failed');
  expect(await fake.countResources()).toBe(0);
  preflight.missingAbilities = [];
  await fake.runs.retry(failed.id);
  expect((await fake.runs.waitUntilSettled(failed.id)).state).toBe('done');
});

it('refuses a later deploy only if the check fails again', async () => {
  const { fake, preflight } = createUntested();
  preflight.missingAbilities = ['tun'];
  expect((await fake.deploy('postgres', 1)).steps.find(({ id }) => id === 'preflight')?.state).toBe('done');
  const request = { recipe: 'microovn', name: 'b' };
  await expect(fake.runs.validateDeploy(request)).rejects.toMatchObject({ message: 'It cannot.' });
  preflight.missingAbilities = [];
  await expect(fake.runs.validateDeploy(request)).resolves.toMatchObject(request);
});

it('blames the engine for a failed deploy only if it has lost a feature that the lab needs', async () => {
  const { fake, preflight } = createUntested();
  await fake.deploy('microovn');
  fake.engine.onExec = respondPerCommand(() => ({ exitCode: 1, stderr: 'Cannot find device' }));
  const deploy = async (name: string) =>
    (await fake.runs.waitUntilSettled((await fake.runs.deploy({ recipe: 'microovn', name })).runId)).error;
  preflight.missingAbilities = ['delay'];
  expect(await deploy('b')).toMatchObject({ code: 'command/failed' });
  preflight.missingAbilities = ['tun'];
  expect(await deploy('c')).toMatchObject({ message: 'It cannot.', detail: expect.stringContaining('exit code 1') });
});
