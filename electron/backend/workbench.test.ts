import { afterEach, expect, it, vi } from 'vitest';
import type { EngineHealth } from '../../shared/model/engine.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import { FakeEngine } from '../../test/fakes/engines/fake-engine.ts';
import { deferred } from '../lib/deferred.ts';
import type { DetectedEngine } from '../engines/target.ts';
import { EngineWatch } from '../engines/routing/engine-watch.ts';
import { EngineTargets } from '../engines/routing/engine-targets.ts';
import { createMemoryTransports } from '../lib/rpc/memory-transport.ts';
import { serveClient } from '../lib/rpc/rpc-server.ts';
import { createWorkbench, type Workbench } from './workbench.ts';

const missing: EngineHealth = {
  state: 'missing',
  engine: null,
  version: null,
  apiVersion: null,
  cores: null,
  memoryMiB: null,
  tried: ['/var/run/docker.sock: no such file'],
  message: 'No container engine was found.',
  fix: 'apt-get install docker.io',
};

let workbench: Workbench;
let client: RpcClient;

afterEach(async () => {
  vi.unstubAllEnvs();
  client.close();
  await workbench.close();
});

/** A workbench whose search for an engine is ended by the test. */
function open() {
  const search = deferred<DetectedEngine>();
  workbench = createWorkbench({ engineWatch: new EngineWatch(() => search.promise) });
  const [near, far] = createMemoryTransports();
  serveClient(far, workbench.handlers);
  client = new RpcClient(near);
  return { found: (health: EngineHealth) => search.resolve({ health, engine: null, close: () => Promise.resolve() }) };
}

it('serves Home before an engine is found, and reports changes of its health', async () => {
  const { found } = open();
  const healths: EngineHealth[] = [];
  const second = deferred();
  client.subscribe('engine', {}, (health) => {
    healths.push(health);
    if (healths.length === 2) second.resolve();
  });
  const cards = await client.call('recipe.list', {});
  const builtIn = cards.filter(({ version }) => version === undefined);
  expect(cards.find(({ kind }) => kind === 'etcd')).toMatchObject({ image: 'unknown', version: { origin: 'shipped' } });
  expect(builtIn.map(({ kind, image, defaultNodes }) => ({ kind, image, defaultNodes }))).toEqual([
    { kind: 'microovn', image: 'unknown', defaultNodes: 3 },
    { kind: 'ovn-raft', image: 'unknown', defaultNodes: 3 },
    { kind: 'ovn-active-backup', image: 'unknown', defaultNodes: 3 },
    { kind: 'ovn-pacemaker', image: 'unknown', defaultNodes: 3 },
    { kind: 'lxd', image: 'unknown', defaultNodes: 3 },
    { kind: 'incus', image: 'unknown', defaultNodes: 3 },
    { kind: 'incus-ovn', image: 'unknown', defaultNodes: 3 },
    { kind: 'postgres', image: 'unknown', defaultNodes: 3 },
    { kind: 'openattic', image: 'unknown', defaultNodes: 2 },
  ]);
  found(missing);
  await second.promise;
  expect(healths.map(({ state }) => state)).toEqual(['looking', 'missing']);
  expect(await client.call('engine.look', {})).toMatchObject({ state: 'missing', fix: 'apt-get install docker.io' });
});

it('builds node images in the background on request, and cancels the build when it closes', async () => {
  const engine = new FakeEngine();
  engine.imageTags.add('quorate/base:trixie').add('quorate/base:bookworm');
  const buildImage = engine.images.build.bind(engine);
  const [second, given] = [deferred(), deferred<AbortSignal>()];
  engine.images.build = (source, onLine, signal) => {
    if (!source.tag.includes('ovn-active-backup')) return buildImage(source, onLine, signal);
    given.resolve(signal);
    return new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
  };
  const health = await engine.health();
  const watch = new EngineWatch(() => Promise.resolve({ health, engine, close: () => Promise.resolve() }));
  vi.stubEnv('QUORATE_MAKE_IMAGES', 'yes');
  workbench = createWorkbench({ engineWatch: watch, isApp: true });
  const [near, far] = createMemoryTransports();
  serveClient(far, workbench.handlers);
  client = new RpcClient(near);
  client.subscribe('images', {}, ({ microovn, 'ovn-active-backup': next }) => {
    if (microovn === 'ready' && next === 'building') second.resolve();
  });
  await second.promise;
  const signal = await given.promise;
  expect(signal.aborted).toBe(false);
  await workbench.close();
  expect(signal.aborted).toBe(true);
});

it('refuses calls that need an engine while there is none, and says why', async () => {
  const { found } = open();
  found(missing);
  await client.call('engine.look', {});
  const refusal = { code: 'engine/unreachable' };
  await expect(client.call('lab.deploy', { recipe: 'ovn-raft' })).rejects.toMatchObject(refusal);
  await expect(client.call('lab.inspect', { lab: 'a' })).rejects.toMatchObject(refusal);
  await expect(client.call('lab.destroy', { lab: 'a' })).rejects.toMatchObject(refusal);
  await expect(client.call('node.act', { lab: 'a', node: 'b', action: 'stop' })).rejects.toMatchObject(refusal);
  const size = { cols: 80, rows: 24 };
  await expect(client.call('terminal.open', { lab: 'a', node: 'b', key: 'k', ...size })).rejects.toMatchObject(refusal);
  const list: (readonly LabSummary[])[] = [];
  client.subscribe('labs', {}, (labs) => list.push(labs));
  expect(await client.call('terminal.list', { lab: 'a' })).toEqual([]);
  expect(list.flat()).toEqual([]);
});

it('checks a file without an engine', async () => {
  open().found(missing);
  const content = Buffer.from('recipe: ovn-raft\nnodes: 99\n', 'utf16le').toString('base64');
  expect(await client.call('file.check', { content, fileName: 'a.quorate.yaml' })).toMatchObject({
    kind: 'lab file',
    problems: [{ line: 2, column: 8, fix: 'Use 50' }],
    lab: { recipe: 'ovn-raft', nodes: 99 },
  });
});

it.each(['run', 'terminal'] as const)('ends the topic %s if its subject does not exist', async (name) => {
  open().found(missing);
  const ended = deferred<unknown>();
  const input = { runId: 'none', terminalId: 'none' };
  if (name === 'run') client.subscribe(name, { runId: input.runId }, () => undefined, ended.resolve);
  else client.subscribe(name, { terminalId: input.terminalId }, () => undefined, ended.resolve);
  expect(await ended.promise).toMatchObject({ code: 'input/unknown' });
});

it('does not ask the engines of its caller again if they have responded', async () => {
  const engine = new FakeEngine();
  const health = await engine.health();
  const main = new EngineWatch(async () => ({ health, engine, close: () => Promise.resolve() }));
  const targets = new EngineTargets({ mainWatch: main });
  await targets.checkAll();
  const asked = vi.spyOn(engine, 'health');
  workbench = createWorkbench({ targets });
  const [near, far] = createMemoryTransports();
  serveClient(far, workbench.handlers);
  client = new RpcClient(near);
  expect(await client.call('engine.look', {})).toMatchObject({ state: 'ready' });
  expect(await new Promise((resolve) => client.subscribe('labs', {}, resolve))).toEqual([]);
  expect(asked).not.toHaveBeenCalled();
});
