import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { detectFakeEngine, runningEngine } from '../../../test/fakes/engines/several-engines.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import { EngineTargets } from './engine-targets.ts';
import { EngineWatch } from './engine-watch.ts';

/** The search has found Podman, since Docker did not run. */
async function besideDocker(env: HostEnvironment['env'] = {}) {
  const home = await mkdtemp(join(tmpdir(), 'quorate-test-'));
  onTestFinished(() => rm(home, { recursive: true }));
  await writeFile(join(home, 'dockerd'), '', { mode: 0o755 });
  const [podman, docker] = [new FakeEngine({ kind: 'podman' }), runningEngine('docker')];
  docker.goAway();
  const target = (name: string, engine: FakeEngine) => ({
    name,
    title: name,
    connect: () => detectFakeEngine(engine, name),
  });
  const all = () => Promise.resolve([target('docker', docker), target('far', runningEngine('far'))]);
  const host: HostEnvironment = { platform: 'linux', env: { PATH: home, ...env }, home, uid: 0 };
  const targets = new EngineTargets({
    mainWatch: new EngineWatch(() => detectFakeEngine(podman, 'podman')),
    host,
    listTargets: all,
  });
  onTestFinished(() => targets.close());
  await targets.checkAll();
  const alternatives = async () => {
    const { respondingEngines, dockerFix } = await targets.findAlternatives();
    return [respondingEngines.map(({ traits }) => traits.cli), dockerFix];
  };
  return { docker, targets, alternatives };
}

it('says how to start Docker, and finds it when it has been started', async () => {
  const { docker, alternatives } = await besideDocker();
  expect(await alternatives()).toEqual([[], '`fake start`']);
  docker.comeBack();
  expect(await alternatives()).toEqual([['docker'], null]);
});

it('offers no engine of another machine', async () => {
  const { targets, alternatives } = await besideDocker();
  await targets.getByTarget('far');
  expect((await alternatives())[0]).toEqual([]);
});

it.each(['QUORATE_ENGINE', 'CONTAINER_HOST', 'DOCKER_HOST', 'DOCKER_CONTEXT'])(
  'offers nothing if %s is set',
  async (name) => {
    const { docker, alternatives } = await besideDocker({ [name]: 'podman' });
    docker.comeBack();
    expect(await alternatives()).toEqual([[], null]);
  },
);
