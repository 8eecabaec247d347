import { describe, expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { UserRecipeFixture } from '../../../test/fakes/own-recipes.ts';

const request = { recipe: 'etcd', name: 'a', nodes: 1, settings: { form: false } };
const replace = ['deploy', 'etcd', '--name', 'a', '--nodes', '2', '--set', 'form=false', '--replace', '--yes'];
const broken = new LabError('engine/refused', 'It is broken.');

/** Returns a backend with the lab `a` of one node, which has the snapshot `precious`. */
async function setUp() {
  const backend = new UserRecipeFixture();
  const { client, engine } = backend;
  await backend.deploy('etcd', request);
  await backend.runToCompletion(() => client.call('snapshot.take', { lab: 'a', name: 'precious' }));
  const read = async () => ({
    id: (await engine.list('a')).networks[0]?.labels['io.quorate.lab-id'],
    nodes: (await engine.list('a')).nodes.map(({ state }) => state),
    snapshots: (await engine.snapshots.list('a')).map(({ name }) => name).toSorted(),
  });
  const failOnce = (method: 'create' | 'start') => vi.spyOn(engine.nodes, method).mockRejectedValueOnce(broken);
  return { backend, client, engine, read, failOnce, old: await read() };
}
const newLab = { id: expect.any(String), nodes: ['running', 'running'], snapshots: [] };

it('deletes the old lab and its snapshots once the new one works', async () => {
  const { backend, read, old } = await setUp();
  expect((await backend.quorate(...replace)).error).toBeNull();
  expect(await read()).toEqual(newLab);
  expect((await read()).id).not.toBe(old.id);
});

it('names the snapshots in its question, and changes nothing after a no', async () => {
  const { backend, read, old } = await setUp();
  expect((await backend.quorate(...replace.slice(0, -1))).stderr).toContain('All its data and 1 snapshot are deleted');
  expect(await read()).toEqual(old);
});

it.each(['create', 'start'] as const)('brings the old lab back if the new one fails to %s a node', async (method) => {
  const { backend, read, failOnce, old } = await setUp();
  failOnce(method);
  expect((await backend.quorate(...replace)).error).toMatchObject({
    message: 'It is broken. The old a is back, with its data and its snapshots.',
  });
  expect(await read()).toEqual(old);
});

it('holds the writes of the old lab from its snapshot until its removal', async () => {
  const { backend, engine, read } = await setUp();
  const [save, unpause] = [engine.snapshots.save.bind(engine.snapshots), vi.spyOn(engine.nodes, 'unpause')];
  let states: readonly string[] = [];
  vi.spyOn(engine.snapshots, 'save').mockImplementation(async (...args) => {
    states = (await read()).nodes;
    return save(...args);
  });
  await backend.quorate(...replace);
  expect([states, unpause.mock.calls]).toEqual([['paused'], []]);
});

it('leaves the old containers running if they cannot be saved', async () => {
  const { backend, engine, read, old } = await setUp();
  const remove = vi.spyOn(engine.nodes, 'remove');
  vi.spyOn(engine.snapshots, 'save').mockRejectedValue(broken);
  expect((await backend.quorate(...replace)).error).toMatchObject({ message: 'It is broken. The old a was kept.' });
  expect([await read(), remove.mock.calls]).toEqual([old, []]);
});

it('keeps a new lab that works, although the old one cannot be deleted', async () => {
  const { backend, engine, read } = await setUp();
  vi.spyOn(engine.snapshots, 'remove').mockRejectedValueOnce(broken);
  expect((await backend.quorate(...replace)).error).toMatchObject({ reason: 'old-lab-remains' });
  await backend.quorate('finish', 'a', '--yes');
  expect(await read()).toEqual(newLab);
});

describe('with --keep, a failed new lab', () => {
  async function fail() {
    const context = await setUp();
    context.failOnce('start');
    const { error } = await context.backend.quorate(...replace, '--keep');
    expect(error).toMatchObject({ fix: expect.stringContaining('quorate snapshot restore a before-replace-1') });
    return context;
  }

  it('can be finished, which ends the replacement', async () => {
    const { backend, read } = await fail();
    expect((await backend.quorate('finish', 'a', '--yes')).error).toBeNull();
    expect(await read()).toEqual(newLab);
  });

  it('is shown as unfinished, and finish asks before it deletes the old one', async () => {
    const { backend, client, read } = await fail();
    const { warnings } = await client.call('lab.inspect', { lab: 'a' });
    expect(warnings.map(({ code }) => code)).toContain('change/replacing');
    expect((await backend.quorate('finish', 'a')).stderr).toContain('deletes the old lab and its snapshots. Go on?');
    expect((await read()).snapshots).toEqual(['before-replace-1', 'precious']);
  });

  it('says how to roll back if it cannot be finished either', async () => {
    const { backend, failOnce } = await fail();
    failOnce('start');
    const { error } = await backend.quorate('finish', 'a', '--yes');
    expect(error).toMatchObject({ fix: expect.stringContaining('quorate snapshot restore a before-replace-1') });
  });

  it('gives way to a snapshot of the old one, which no later finish deletes', async () => {
    const { backend, read, old } = await fail();
    await backend.quorate('snapshot', 'restore', 'a', 'precious', '--yes');
    await backend.quorate('finish', 'a');
    expect(await read()).toEqual({ ...old, snapshots: ['before-replace-1', 'precious'] });
  });
});

it('restores the old lab if a kill has left only some of its nodes', async () => {
  const backend = new UserRecipeFixture();
  const { client, engine } = backend;
  await backend.deploy('etcd', { nodes: 2 });
  await backend.runToCompletion(async () => ({ runId: (await client.call('lab.setAside', request)).runId ?? '' }));
  await engine.nodes.remove((await engine.list('a')).nodes[0]?.id ?? '');
  expect((await backend.quorate('finish', 'a')).error).toBeNull();
  expect((await engine.list('a')).nodes.map(({ state }) => state)).toEqual(['running', 'running']);
});

describe.each([
  ['saved', false],
  ['removed', true],
])('after a kill when the old lab was %s', (_moment, isRemoved) => {
  async function interrupt() {
    const context = await setUp();
    const { backend, client } = context;
    await backend.runToCompletion(async () => ({ runId: (await client.call('lab.setAside', request)).runId ?? '' }));
    if (isRemoved) await backend.runToCompletion(() => client.call('lab.destroy', { lab: 'a', keepSnapshots: true }));
    await backend.restart();
    return context;
  }

  it('finish brings it back', async () => {
    const { backend, read, old } = await interrupt();
    expect((await backend.quorate('finish', 'a')).error).toBeNull();
    expect(await read()).toEqual(old);
  });

  it('the same command completes the replacement', async () => {
    const { backend, read } = await interrupt();
    expect((await backend.quorate(...replace)).error).toBeNull();
    expect(await read()).toEqual(newLab);
  });

  it('no other lab takes its name or its addresses', async () => {
    const { backend, engine } = await interrupt();
    await expect(backend.deploy('etcd')).rejects.toMatchObject({ code: 'input/taken' });
    await backend.deploy('etcd', { name: 'b' });
    const [saved] = await engine.snapshots.list('a');
    expect(saved?.record).not.toContain((await engine.list('b')).networks[0]?.subnet);
  });
});
