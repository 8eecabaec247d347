import { beforeEach, expect, it } from 'vitest';
import type { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { deferred } from '../../lib/deferred.ts';
import { EngineTargets } from './engine-targets.ts';
import { EngineWatch } from './engine-watch.ts';
import type { Engines } from '../engine.ts';
import type { EngineEvent } from '../found-resources.ts';
import { createSingleNodeLab, detectFakeEngine, runningEngine } from '../../../test/fakes/engines/several-engines.ts';
import { joinEngines } from './joined-engine.ts';

const { signal } = new AbortController();

let docker: FakeEngine;
let podman: FakeEngine;
let targets: EngineTargets;
let engine: Engines;
let ids: { a: string; b: string };

beforeEach(async () => {
  docker = runningEngine('docker');
  podman = runningEngine('podman');
  ids = { a: await createSingleNodeLab(docker, 'a'), b: await createSingleNodeLab(podman, 'b') };
  const other = await detectFakeEngine(podman, 'podman');
  targets = new EngineTargets({ mainWatch: new EngineWatch(() => detectFakeEngine(docker, 'docker', [other])) });
  engine = joinEngines(targets);
  await targets.checkAll();
});

it('lists the labs of all engines with their targets, and passes each call to the engine that has the lab or node', async () => {
  const { nodes, listingErrors } = await engine.list();
  expect(nodes.map(({ name, place }) => [name, place?.name])).toEqual([
    ['a-node-1', 'docker'],
    ['b-node-1', 'podman'],
  ]);
  expect(listingErrors).toEqual([]);
  await (await engine.getForLab('b')).nodes.pause(ids.b);
  expect((await engine.inspectNode(ids.b))?.state).toBe('paused');
  await engine.exec(ids.a, ['true'], { timeoutMs: 1000 });
  await engine.copyFrom(ids.b, '/a');
  expect([docker.calls.at(-1), podman.calls.at(-1)]).toEqual(['exec a-node-1 true', 'copyFrom b-node-1 /a']);
  expect(docker.calls).not.toContain('pause b-node-1');
  expect((await engine.getForLab('b')).traits.cli).toBe('podman');
  expect((await engine.getForLab('new')).traits.cli).toBe('docker');
  expect((await engine.getByTarget('podman')).traits.cli).toBe('podman');
  expect((await engine.networks.listSubnets()).map(({ name }) => name)).toEqual(['a-mgmt', 'b-mgmt']);
});

it('shows the nodes of an engine that went away as unreachable, and those of the others as they are', async () => {
  await engine.list();
  podman.goAway();
  await targets.checkAll();
  const { nodes, listingErrors } = await engine.list();
  expect(nodes.map(({ name, state }) => [name, state])).toEqual([
    ['a-node-1', 'running'],
    ['b-node-1', 'unreachable'],
  ]);
  expect(listingErrors).toEqual([]);
  expect((await engine.list('b')).listingErrors).toEqual(['The engine is away.']);
  await expect((await engine.getForLab('b')).nodes.start(ids.b)).rejects.toMatchObject({ code: 'engine/unreachable' });
  docker.goAway();
  await targets.checkAll();
  expect((await engine.list()).listingErrors).toHaveLength(2);
});

it('uses the next container engine for new labs while the main one does not respond', async () => {
  docker.goAway();
  expect((await targets.checkAll()).state).toBe('ready');
  expect((await engine.getByTarget()).traits.cli).toBe('podman');
  docker.comeBack();
  await targets.checkAll();
  expect((await engine.getByTarget()).traits.cli).toBe('docker');
});

it('follows the events of all engines, and ends them when another engine responds', async () => {
  podman.goAway();
  await targets.checkAll();
  const seen: string[] = [];
  const ended = deferred();
  const see = (event: EngineEvent) => seen.push(`${event.action} ${event.lab}`);
  await engine.events(see, ended.resolve, signal);
  await docker.nodes.pause(ids.a);
  podman.comeBack();
  await targets.checkAll();
  await ended.promise;
  await engine.events(see, () => undefined, signal);
  await podman.nodes.pause(ids.b);
  expect(seen).toEqual(['pause a', 'pause b']);
});

it('leaves out a lab whose name another engine already has, and says so', async () => {
  await createSingleNodeLab(podman, 'a');
  const { nodes } = await engine.list();
  expect(nodes.map(({ name, place }) => [name, place?.name])).toEqual([
    ['a-node-1', 'docker'],
    ['b-node-1', 'podman'],
  ]);
  expect(targets.getHealth().notes).toMatchObject([{ fix: 'QUORATE_ENGINE=podman quorate list' }]);
});

it('names the engines that there are if one is unknown', async () => {
  await expect(engine.getByTarget('pdman')).rejects.toMatchObject({
    code: 'input/unknown',
    field: 'on',
    fix: 'Did you mean podman?',
  });
});
