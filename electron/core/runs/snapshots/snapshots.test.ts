import { beforeEach, describe, expect, it, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { deferred } from '../../../lib/deferred.ts';
import type { FakeCall } from '../../../../test/fakes/engines/fake-calls.ts';
import { RunsOnFake } from '../../../../test/fakes/runs/runs-on-fake.ts';
import { createFolderWithFiles } from '../../../../test/fakes/own-recipes.ts';
import { OpenChanges } from '../recovery/open-changes.ts';
import { actOnNode } from '../../../engines/node-actions.ts';
import { listLinkFaultsOfResources } from '../../../engines/links.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { RunView } from '../../../../shared/model/run.ts';

let fake: RunsOnFake;
beforeEach(async () => {
  fake = new RunsOnFake();
  await fake.deploy('ovn-raft');
});

const path = '/etc/note';
const nodes = async () => (await fake.engine.list('a')).nodes;
const idOf = async (name: string) => (await nodes()).find(({ node }) => node === name)?.id ?? '';
const states = async () => Object.fromEntries((await nodes()).map(({ node, state }) => [node, state]));

async function write(content: string): Promise<void> {
  for (const { id } of await nodes()) await fake.engine.copyInto(id, [{ path, content, mode: 0o600 }]);
}
async function read(): Promise<readonly string[]> {
  const files = await Promise.all((await nodes()).map(({ id }) => fake.engine.copyFrom(id, path)));
  return files.map((bytes) => Buffer.from(bytes ?? []).toString());
}
async function act(node: string, action: 'stop' | 'pause' | 'cut'): Promise<void> {
  const labs = { requireResources: (lab: string) => fake.engine.list(lab) };
  await actOnNode({ engine: fake.engine, labs }, 'a', node, action);
}
async function take(name?: string): Promise<RunView> {
  return fake.runs.waitUntilSettled((await fake.runs.takeSnapshot('a', name)).runId);
}
async function restore(name: string): Promise<RunView> {
  return fake.runs.waitUntilSettled((await fake.runs.restoreSnapshot('a', name)).runId);
}
/** Simulates a backend that is killed during this call to the engine, and starts another backend. */
async function killedIn(method: 'create' | 'start' | 'remove', begin: () => Promise<unknown>) {
  const inside = deferred();
  const call = vi.spyOn(fake.engine.nodes, method).mockImplementation(() => {
    inside.resolve();
    return new Promise<never>(() => undefined);
  });
  await begin();
  await inside.promise;
  call.mockRestore();
  fake.runs = fake.makeRuns();
}
/** Like `killedIn`, for the nth call of this kind while the snapshot `one` is taken. */
async function killedWhileTaking(call: FakeCall, nth: number) {
  const isReached = fake.engine.hang(call, nth);
  await fake.runs.takeSnapshot('a', 'one');
  await isReached;
  fake.runs = fake.makeRuns();
}

describe('taking a snapshot', () => {
  /** The calls that concern the saving of one node, without the node's name. */
  const callsOf = (node: string) =>
    fake.engine.calls
      .filter((call) => /^(pause|unpause|stageNode|saveNode|updateStaged|saveStaged) /.test(call))
      .filter((call) => call.includes(`a-${node}`))
      .map((call) => call.replace(` a-${node}`, '').replace(' snapshot-1', ''));

  it('pauses the nodes only for the last update of their copies', async () => {
    expect(await take()).toMatchObject({
      kind: 'take-snapshot',
      state: 'done',
      title: 'Take snapshot snapshot-1 of a',
    });
    expect(callsOf('node-2')).toEqual([
      'stageNode',
      'updateStaged running',
      'pause',
      'updateStaged paused',
      'unpause',
      'saveStaged',
    ]);
    expect(await fake.runs.listSnapshots('a')).toMatchObject([
      { name: 'snapshot-1', recipe: 'ovn-raft', complete: true },
    ]);
  });

  it('copies no node for the last time before all are paused, and resumes none before all are copied', async () => {
    await take();
    const calls = fake.engine.calls.filter((call) => /^(un)?pause |^updateStaged .* paused/.test(call));
    expect(calls.map((call) => call.split(' ')[0])).toEqual(
      ['pause', 'updateStaged', 'unpause'].flatMap((call) => [call, call, call]),
    );
  });

  it('saves a stopped node before the pause', async () => {
    await act('node-3', 'stop');
    await take();
    const calls = fake.engine.calls.filter((call) => /^(pause|saveNode) /.test(call));
    expect(calls).toEqual(['saveNode a-node-3 snapshot-1', 'pause a-node-1', 'pause a-node-2']);
  });

  it.each([
    ['stageNode', 1],
    ['updateStaged', 1],
    ['updateStaged', 4],
  ] as const)('saves a node during the pause, and says why, if %s call %i is refused', async (call, nth) => {
    await write('then');
    fake.engine.fail(call, nth, new LabError('engine/refused', 'node-1 could not be copied.'));
    const run = await take();
    expect(run.steps[0]?.note).toMatch(/^paused for [\d.]+ s for a full save, because node-1 could not be copied\.$/);
    expect(callsOf('node-1').slice(-2)).toEqual(['saveNode', 'unpause']);
    await write('later');
    await restore('snapshot-1');
    expect(await read()).toEqual(['then', 'then', 'then']);
  });

  it.each([
    ['saveStaged', 2],
    ['updateStaged', 5],
  ] as const)('leaves no snapshot and resumes all nodes if %s call %i fails', async (call, nth) => {
    fake.engine.fail(call, nth, new LabError('engine/unreachable', 'The engine is away.'));
    const run = await take();
    expect(run.state).toBe('failed');
    expect(fake.engine.calls.filter((line) => line.startsWith('discardStaged'))).toHaveLength(3);
    await fake.runs.undo(run.id);
    expect(await fake.runs.listSnapshots()).toEqual([]);
    expect(await states()).toEqual({ 'node-1': 'running', 'node-2': 'running', 'node-3': 'running' });
  });

  it('refuses a name that is taken or invalid, and says what to do', async () => {
    await take('one');
    await expect(take('one')).rejects.toMatchObject({ code: 'input/taken', field: 'name' });
    await expect(take('Before the Upgrade!')).rejects.toMatchObject({ fix: 'Use before-the-upgrade' });
    expect((await take()).title).toContain('snapshot-1');
    expect((await take()).title).toContain('snapshot-2');
  });

  it('refuses a lab that is only partly deployed', async () => {
    const network = (await fake.engine.list('a')).networks[0]?.name ?? '';
    await fake.engine.nodes.create(
      {
        name: 'a-node-4',
        lab: 'a',
        node: 'node-4',
        image: 'quorate/ovn:1',
        needs: [],
        memoryMiB: 1,
        pids: 1,
        networks: [{ name: network, address: '' }],
        environment: {},
        labels: {},
      },
      new AbortController().signal,
    );
    await expect(take()).rejects.toMatchObject({ message: 'a is only partly deployed: node-4 never started.' });
  });

  it('leaves paused nodes if it is killed, and the next snapshot resumes them', async () => {
    await killedWhileTaking('updateStaged', 4);
    expect(await states()).toEqual({ 'node-1': 'paused', 'node-2': 'paused', 'node-3': 'paused' });
    expect(await fake.runs.listSnapshots()).toMatchObject([{ name: 'one', complete: false }]);
    expect((await take('two')).state).toBe('done');
    expect(await states()).toEqual({ 'node-1': 'running', 'node-2': 'running', 'node-3': 'running' });
    expect((await fake.runs.listSnapshots()).map(({ name }) => name)).toEqual(['two']);
  });

  it('has no complete snapshot if it is killed while it resumes the nodes, and a finish resumes them', async () => {
    await killedWhileTaking('unpause', 1);
    expect(Object.values(await states())).toContain('paused');
    await fake.runs.waitUntilSettled((await fake.runs.finish('a')).runId);
    expect(await states()).toEqual({ 'node-1': 'running', 'node-2': 'running', 'node-3': 'running' });
    expect(await fake.runs.listSnapshots()).toEqual([]);
  });

  it('keeps the snapshot if it is killed after saving all nodes', async () => {
    await killedWhileTaking('noteSnapshot', 2);
    await fake.runs.waitUntilSettled((await fake.runs.finish('a')).runId);
    expect(await states()).toEqual({ 'node-1': 'running', 'node-2': 'running', 'node-3': 'running' });
    expect(await fake.runs.listSnapshots()).toMatchObject([{ name: 'one', complete: true }]);
  });
});

describe('restoring a snapshot', () => {
  it('restores the files of that moment', async () => {
    await write('then');
    await take('one');
    await write('later');
    expect((await restore('one')).state).toBe('done');
    expect(await read()).toEqual(['then', 'then', 'then']);
  });

  it('restores all nodes in their earlier states', async () => {
    await act('node-1', 'cut');
    await act('node-2', 'pause');
    await act('node-3', 'stop');
    await take('one');
    await fake.engine.nodes.remove(await idOf('node-1'));
    await fake.engine.nodes.start(await idOf('node-3'));
    await restore('one');
    expect(await states()).toEqual({ 'node-1': 'running', 'node-2': 'paused', 'node-3': 'stopped' });
    expect((await nodes()).map(({ attachedNetworks }) => attachedNetworks.length)).toEqual([0, 2, 2]);
  });

  it('removes a node that was added later', async () => {
    await take('one');
    await fake.runs.waitUntilSettled((await fake.runs.addMember('a')).runId);
    expect(Object.keys(await states())).toHaveLength(4);
    await restore('one');
    expect(Object.keys(await states())).toEqual(['node-1', 'node-2', 'node-3']);
  });

  it('restores a destroyed lab with its networks', async () => {
    await write('then');
    await take('one');
    const before = (await fake.engine.list('a')).networks.map(({ name, subnet }) => ({ name, subnet }));
    const destroyed = await fake.runs.destroy('a', true);
    expect((await fake.runs.waitUntilSettled(destroyed.runId)).receipt).toMatchObject({ remained: [] });
    expect(await fake.countResources()).toBe(0);
    expect((await restore('one')).state).toBe('done');
    expect((await fake.engine.list('a')).networks.map(({ name, subnet }) => ({ name, subnet }))).toEqual(before);
    expect(await read()).toEqual(['then', 'then', 'then']);
  });

  it("changes nothing if another network now uses the lab's addresses", async () => {
    await take('one');
    const { subnet = '' } = (await fake.engine.list('a')).networks[0] ?? {};
    await fake.runs.waitUntilSettled((await fake.runs.destroy('a', true)).runId);
    fake.engine.addForeignNetwork('theirs', subnet);
    await expect(restore('one')).rejects.toMatchObject({
      code: 'engine/subnet-taken',
      message: `The network ${subnet} is used by theirs. Nothing was changed.`,
    });
  });

  it.each(['create', 'start'] as const)(
    'can be finished, repeated or followed by a destroy if it is killed in %s',
    async (method) => {
      await write('then');
      await take('one');
      await killedIn(method, () => fake.runs.restoreSnapshot('a', 'one'));
      expect(await fake.runs.listSnapshots('a')).toMatchObject([{ name: 'one', restoring: true }]);
      const finished = await fake.runs.waitUntilSettled((await fake.runs.finish('a')).runId);
      expect([finished.state, finished.title]).toEqual(['done', 'Finish restoring a to one']);
      expect(await read()).toEqual(['then', 'then', 'then']);
      expect((await fake.runs.listSnapshots('a')).map(({ restoring }) => restoring)).toEqual([undefined]);
      await killedIn(method, () => fake.runs.restoreSnapshot('a', 'one'));
      expect((await restore('one')).state).toBe('done');
      await killedIn(method, () => fake.runs.restoreSnapshot('a', 'one'));
      await fake.runs.waitUntilSettled((await fake.runs.destroy('a')).runId);
      expect([await fake.countResources(), await fake.runs.listSnapshots()]).toEqual([0, []]);
    },
  );

  it.each(['remove', 'start'] as const)('keeps what is written between a kill in %s and the finish', async (method) => {
    const openChanges = new OpenChanges(createFolderWithFiles());
    fake.runs = fake.makeRuns({ openChanges });
    await take('one');
    // The old containers then have the same labels as the new ones.
    await restore('one');
    await killedIn(method, () => fake.runs.restoreSnapshot('a', 'one'));
    fake.runs = fake.makeRuns({ openChanges });
    if (method === 'start') await fake.engine.nodes.start(await idOf('node-1'));
    await write('since');
    const { state, steps } = await fake.runs.waitUntilSettled((await fake.runs.finish('a')).runId);
    expect([state, await read()]).toEqual(['done', ['since', 'since', 'since']]);
    expect(Object.values(await states())).toEqual(['running', 'running', 'running']);
    expect(steps.some(({ note }) => note.includes('quorate snapshot restore a one'))).toBe(method === 'remove');
    expect((await fake.runs.listSnapshots('a')).map(({ restoring }) => restoring)).toEqual([undefined]);
    expect(await openChanges.readStored('a')).toBeNull();
  });

  it('is not continued by a finish if the lab was changed after the interruption', async () => {
    await take('one');
    await killedIn('start', () => fake.runs.restoreSnapshot('a', 'one'));
    for (const { id } of await nodes()) await fake.engine.nodes.start(id);
    await fake.runs.waitUntilSettled((await fake.runs.addMember('a')).runId);
    await fake.runs.waitUntilSettled((await fake.runs.finish('a')).runId);
    expect(Object.keys(await states())).toHaveLength(4);
  });

  it('suggests an existing snapshot if the name is unknown', async () => {
    await take('before-upgrade');
    await expect(restore('before-upgrad')).rejects.toMatchObject({ fix: 'Did you mean before-upgrade?' });
  });
});

describe('snapshots and their lab', () => {
  it('are removed together, and the receipt lists the snapshots', async () => {
    await take('one');
    const { receipt } = await fake.runs.waitUntilSettled((await fake.runs.destroy('a')).runId);
    expect(receipt?.removed).toContainEqual({ kind: 'snapshot', name: 'one' });
    expect(await fake.runs.listSnapshots()).toEqual([]);
  });

  it('keep the name in use while snapshots of a destroyed lab exist', async () => {
    await take('one');
    await fake.runs.waitUntilSettled((await fake.runs.destroy('a', true)).runId);
    await expect(fake.runs.deploy({ recipe: 'ovn-raft', name: 'a' })).rejects.toMatchObject({
      code: 'input/taken',
      message: 'There are still snapshots of an earlier lab named a.',
    });
    await fake.runs.removeSnapshot('a', 'one');
    expect((await fake.deploy('ovn-raft')).state).toBe('done');
  });
});

it('a restore brings back exactly the lasting faults of links that the snapshot had', async () => {
  const cut = { from: 'node-1', to: 'node-2', delayMs: 0, loss: 100, network: 'mgmt' };
  const set = (...links: readonly LabLink[]) =>
    fake.engine.links.change('a', () => links, { signal: new AbortController().signal });
  await take('whole');
  await set(cut, { ...cut, to: 'node-3', until: Date.now() + 60_000 });
  await take('split');
  await set({ ...cut, from: 'node-3' });
  await restore('split');
  expect(listLinkFaultsOfResources(await fake.engine.list('a'))).toEqual([cut]);
  await restore('whole');
  expect(listLinkFaultsOfResources(await fake.engine.list('a'))).toEqual([]);
});
