import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createSingleNodeLab, detectFakeEngine, runningEngine } from '../../../test/fakes/engines/several-engines.ts';
import { EngineTargets } from './engine-targets.ts';
import { EngineWatch } from './engine-watch.ts';
import { joinEngines } from './joined-engine.ts';
import { LabStore } from './lab-store.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-engines-'));
});
afterEach(() => rm(folder, { recursive: true }));

it('shows the labs of an engine that no longer responds in the next process, too', async () => {
  const [docker, far] = [runningEngine('d'), runningEngine('f')];
  await createSingleNodeLab(far, 'b');
  const main = () => new EngineWatch(() => detectFakeEngine(docker, 'docker'));
  const first = new EngineTargets({
    mainWatch: new EngineWatch(async () => detectFakeEngine(docker, 'docker', [await detectFakeEngine(far, 'far')])),
    labStore: new LabStore(folder),
  });
  await first.checkAll();
  await joinEngines(first).list();
  await first.close();

  const next = new EngineTargets({ mainWatch: main(), labStore: new LabStore(folder) });
  await next.checkAll();
  const engine = joinEngines(next);
  expect((await engine.list()).nodes).toMatchObject([
    { name: 'b-node-1', state: 'unreachable', place: { name: 'far', cli: null } },
  ]);
  expect((await engine.list('b')).listingErrors).toEqual(['There is no engine named far any more.']);
  expect(await next.forgetRemoved()).toEqual(['b']);
  expect((await engine.list()).nodes).toEqual([]);
  await next.close();
  expect((await new LabStore(folder).read()).size).toBe(0);
});

it('forgets an engine without labs, and ignores files that it cannot read', async () => {
  const kept = new LabStore(folder);
  const engine = runningEngine('d');
  await createSingleNodeLab(engine, 'a');
  kept.write('docker', await engine.list(), Date.now());
  await kept.flush();
  await writeFile(join(folder, 'odd.json'), '{"version": 2}');
  expect([...(await kept.read()).keys()]).toEqual(['docker']);
  kept.write('docker', { nodes: [], networks: [], listingErrors: [] }, Date.now());
  await kept.flush();
  expect([...(await kept.read()).keys()]).toEqual([]);
});

it('keeps what another process has written since the engine was asked', async () => {
  const engine = runningEngine('d');
  await createSingleNodeLab(engine, 'a');
  const found = await engine.list();
  const askedAt = Date.now() - 1000;
  const [one, other] = [new LabStore(folder), new LabStore(folder)];
  other.write('docker', found, Date.now());
  await other.flush();
  one.write('docker', { ...found, nodes: [], networks: [] }, askedAt);
  await one.flush();
  expect((await one.read()).get('docker')?.nodes).toHaveLength(1);
});

it('records an engine before its first lab, in case this process is killed', async () => {
  const targets = new EngineTargets({
    mainWatch: new EngineWatch(() => detectFakeEngine(runningEngine('f'), 'far')),
    labStore: new LabStore(folder),
  });
  await targets.checkAll();
  const network = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.0.0.0/24', internal: true, labels: {} };
  await targets.main.networks.create(network, new AbortController().signal);
  expect([...(await new LabStore(folder).read()).keys()]).toEqual(['far']);
  await targets.close();
});

it.each(['a', 'misspelt'])('keeps the other labs of an engine if a process only asks for the lab %s', async (lab) => {
  const docker = runningEngine('d');
  for (const name of ['a', 'b']) await createSingleNodeLab(docker, name);
  for (const asked of [undefined, lab]) {
    const targets = new EngineTargets({
      mainWatch: new EngineWatch(() => detectFakeEngine(docker, 'docker')),
      labStore: new LabStore(folder),
    });
    await targets.checkAll();
    // Otherwise the file counts as newer than the answer.
    const later = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 1000);
    await joinEngines(targets).list(asked);
    later.mockRestore();
    await targets.close();
  }
  const kept = await new LabStore(folder).read();
  expect(kept.get('docker')?.nodes.map(({ name }) => name)).toEqual(['a-node-1', 'b-node-1']);
});
