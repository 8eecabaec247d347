import { expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { deferred } from '../../lib/deferred.ts';
import type { FoundNode, FoundResources } from '../../engines/found-resources.ts';
import { EngineInventory } from './inventory.ts';

it('keeps a new lab when an older listing without it arrives late', async () => {
  const engine = new FakeEngine();
  engine.imageTags.add('i');
  const late = deferred<FoundResources>();
  const before = await engine.list();
  const list = (lab?: string) => (lab === undefined ? late.promise : FakeEngine.prototype.list.call(engine, lab));
  engine.list = list;
  const none = () => undefined;
  const inventory = new EngineInventory(engine, { onEvent: none, onLabChanged: none, onAllListed: none });
  const { signal } = new AbortController();
  await vi.waitFor(() => expect(engine.calls).toContain('events'));

  const network = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.0.0.0/24', internal: true, labels: {} };
  await engine.networks.create(network, signal);
  const node = { name: 'a-node-1', lab: 'a', node: 'node-1', image: 'i', networks: [], needs: [], labels: {} };
  await engine.nodes.create({ ...node, memoryMiB: 1, pids: 1, environment: {} }, signal);
  const held = () => {
    const { nodes = [], networks = [] } = inventory.labs.get('a') ?? {};
    return [...nodes, ...networks].map(({ name }) => name);
  };
  await vi.waitFor(() => expect(held()).toEqual(['a-node-1', 'a-mgmt']));
  late.resolve(before);
  await inventory.ensureListed();
  expect(held()).toEqual(['a-node-1', 'a-mgmt']);
  inventory.close();
});

it('lists everything again before it answers if the events ended during the listing', async () => {
  const engine = new FakeEngine();
  const network = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.0.0.0/24', internal: true, labels: {} };
  await engine.networks.create(network, new AbortController().signal);
  const before: FoundResources = { nodes: [], networks: [], listingErrors: [] };
  let listings = 0;
  engine.list = async () => {
    if (++listings > 1) return FakeEngine.prototype.list.call(engine);
    engine.goAway();
    engine.comeBack();
    return before;
  };
  const none = () => undefined;
  const inventory = new EngineInventory(engine, { onEvent: none, onLabChanged: none, onAllListed: none });
  await inventory.ensureListed();
  expect([...inventory.labs.keys()]).toEqual(['a']);
  inventory.close();
});

it('lists again if a listing failed while the events continue', async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const engine = new FakeEngine();
  vi.spyOn(engine, 'list').mockResolvedValueOnce({ nodes: [], networks: [], listingErrors: ['no response'] });
  const none = () => undefined;
  const inventory = new EngineInventory(engine, { onEvent: none, onLabChanged: none, onAllListed: none });
  await inventory.ensureListed();
  expect(inventory.isComplete).toBe(false);
  await vi.advanceTimersByTimeAsync(5000);
  expect(inventory.isComplete).toBe(true);
  inventory.close();
});

it('lists again if the engine was too slow to describe a node', async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const engine = new FakeEngine();
  const node = { id: '1', name: 'a-node-1', lab: 'a', state: 'unreachable' } as FoundNode;
  const list = vi.spyOn(engine, 'list').mockResolvedValueOnce({ nodes: [node], networks: [], listingErrors: [] });
  const none = () => undefined;
  const inventory = new EngineInventory(engine, { onEvent: none, onLabChanged: none, onAllListed: none });
  await inventory.ensureListed();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(list).toHaveBeenCalledTimes(2);
  inventory.close();
});

it('lists again if a node could not be read after its event', async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const engine = new FakeEngine();
  engine.imageTags.add('i');
  const node = { name: 'a-node-1', lab: 'a', node: 'node-1', image: 'i', networks: [], needs: [], labels: {} };
  const spec = { ...node, memoryMiB: 1, pids: 1, environment: {} };
  const id = await engine.nodes.create(spec, new AbortController().signal);
  const none = () => undefined;
  const inventory = new EngineInventory(engine, { onEvent: none, onLabChanged: none, onAllListed: none });
  onTestFinished(() => inventory.close());
  await inventory.ensureListed();
  vi.spyOn(engine, 'inspectNode').mockRejectedValue(new LabError('engine/unreachable', 'No response within 30 s.'));
  await engine.nodes.start(id);
  await vi.advanceTimersByTimeAsync(5000);
  expect(inventory.labs.get('a')?.nodes.map(({ state }) => state)).toEqual(['running']);
});

it('lists a lab with faults of links again when one ends by itself, and when a node starts', async () => {
  const engine = new FakeEngine();
  const { signal } = new AbortController();
  engine.imageTags.add('i');
  await engine.networks.create(
    { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.0.0.0/24', internal: true, labels: {} },
    signal,
  );
  const node = { name: 'a-node-1', lab: 'a', node: 'node-1', image: 'i', networks: [], needs: [], labels: {} };
  const id = await engine.nodes.create({ ...node, memoryMiB: 1, pids: 1, environment: {} }, signal);
  const cut = { from: 'node-1', to: 'node-2', delayMs: 0, loss: 100 };
  const until = Date.now() + 100;
  let lasting = [cut];
  // Like an engine with sidecars, it has no event for either.
  engine.list = async (lab) => {
    const found = await FakeEngine.prototype.list.call(engine, lab);
    const links = Date.now() < until ? [...lasting, { ...cut, until }] : lasting;
    return { ...found, networks: found.networks.map((network) => ({ ...network, links })) };
  };
  const none = () => undefined;
  const inventory = new EngineInventory(engine, { onEvent: none, onLabChanged: none, onAllListed: none });
  const shown = () => inventory.labs.get('a')?.networks[0]?.links;
  await vi.waitFor(() => expect(shown()).toEqual([cut]), { timeout: 5000 });
  lasting = [];
  await engine.nodes.start(id);
  await vi.waitFor(() => expect(shown()).toEqual([]));
  inventory.close();
});

it('lists an asked lab again once it follows the events, since a change may have come in between', async () => {
  const engine = new FakeEngine();
  const accepted = deferred<void>();
  engine.events = (...asked) => accepted.promise.then(() => FakeEngine.prototype.events.apply(engine, asked));
  const none = () => undefined;
  const inventory = new EngineInventory(engine, { onEvent: none, onLabChanged: none, onAllListed: none }, 'asked');
  await inventory.refresh('a');
  const network = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.0.0.0/24', internal: true, labels: {} };
  await engine.networks.create(network, new AbortController().signal);
  accepted.resolve();
  await inventory.ensureListed();
  expect([...inventory.labs.keys()]).toEqual(['a']);
  inventory.close();
});
