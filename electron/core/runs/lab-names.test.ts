import { expect, it } from 'vitest';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { ConnectedEngine } from '../../engines/routing/connected-engine.ts';
import type { DetectedEngine } from '../../engines/target.ts';
import { EngineWatch } from '../../engines/routing/engine-watch.ts';
import { listLabNames } from './lab-names.ts';

const denied: EngineHealth = {
  state: 'denied',
  engine: null,
  version: null,
  apiVersion: null,
  cores: null,
  memoryMiB: null,
  tried: ['/var/run/docker.sock: permission denied'],
  message: 'Docker may not be used by this account.',
  fix: 'sudo usermod -aG docker me',
};

/** An engine as the backend knows it before it was ever looked for. */
const notLookedFor = (found: Omit<DetectedEngine, 'close'>) =>
  new ConnectedEngine(new EngineWatch(() => Promise.resolve({ ...found, close: () => Promise.resolve() }))).engine;

it('waits for the search for an engine, and names each lab once', async () => {
  const fake = new FakeEngine();
  for (const [lab, role] of ['b mgmt', 'a mgmt', 'b underlay'].map((words) => words.split(' ') as [string, string])) {
    const spec = { name: `${lab}-${role}`, lab, role, internal: false, labels: {} };
    await fake.networks.create({ ...spec, subnet: `10.${fake.calls.length}.0.0/24` }, new AbortController().signal);
  }
  const engine = notLookedFor({ engine: fake, health: await fake.health() });
  expect((await engine.list()).listingErrors).not.toEqual([]);
  expect(await listLabNames(engine)).toEqual(['b', 'a']);
});

it('says why there is no engine, and what helps', async () => {
  await expect(listLabNames(notLookedFor({ engine: null, health: denied }))).rejects.toMatchObject({
    code: 'engine/denied',
    message: 'Docker may not be used by this account.',
    fix: 'sudo usermod -aG docker me',
  });
});

it('names the cause if an engine is ready but cannot list its labs', async () => {
  const engine = new FakeEngine();
  engine.list = () => Promise.resolve({ nodes: [], networks: [], listingErrors: ['docker: no response'] });
  await expect(listLabNames(engine)).rejects.toMatchObject({
    message: 'The engine is running, but could not list its labs.',
    detail: 'docker: no response',
  });
});
