import { beforeEach, describe, expect, it } from 'vitest';
import { FakeEngine } from '../../../../test/fakes/engines/fake-engine.ts';
import type { FoundResources, FoundNode } from '../../../engines/found-resources.ts';
import { lxd } from '../../../products/lxd/lxd.ts';
import { ovnRaft } from '../../../products/ovn/raft/ovn-raft.ts';
import {
  listNodesToRecreate,
  needsRecreation,
  recreateNodes,
  reuseVolumes,
  type LabRemains,
} from './recreate-nodes.ts';

const lxdNext = { folder: 'lxd-next', tag: 'quorate/lxd-next:1' };
const found = (nodes: Readonly<Record<string, FoundNode['state']>>): FoundResources => ({
  nodes: Object.entries(nodes).map(([node, state]) => ({ node, state, labels: {} }) as unknown as FoundNode),
  networks: [],
  listingErrors: [],
});

function remains(nodes: Readonly<Record<string, FoundNode['state']>>, volumes: readonly number[]): LabRemains {
  return {
    recipe: lxd,
    request: { name: 'a', recipe: 'lxd', nodes: 3, memoryMiB: 256, settings: {} },
    subnets: { mgmt: '172.28.0' },
    nodesAndNetworks: found(nodes),
    volumes: volumes.map((number) => `a-node-${number}-data`),
    images: { defaultImage: { folder: 'lxd', tag: 'quorate/lxd:1' }, upgradeImage: lxdNext, upgradedNodes: [] },
    members: [],
  };
}
/** The nodes whose containers are created. */
const missing = (...of: Parameters<typeof remains>) => listNodesToRecreate(remains(...of)).map(({ node }) => node);

it('recreates only nodes whose data exists', () => {
  expect(missing({ 'node-1': 'running', 'node-3': 'stopped' }, [1, 2, 3])).toEqual(['node-2']);
  // A node that was added after the deploy.
  expect(missing({ 'node-1': 'running' }, [1, 5])).toEqual(['node-5']);
  expect(missing({ 'node-1': 'running' }, [1])).toEqual([]);
  const [spec] = listNodesToRecreate(remains({ 'node-1': 'running' }, [1, 2]));
  expect(spec).toMatchObject({ name: 'a-node-2', image: 'quorate/lxd:1', takesOver: true });
  expect(spec?.networks).toEqual([{ name: 'a-mgmt', address: '172.28.0.12' }]);
});

it('does not recreate a node that the cluster no longer lists, because its removal was interrupted', () => {
  const of = remains({ 'node-1': 'running' }, [1, 2, 3]);
  expect(listNodesToRecreate({ ...of, members: ['node-1', 'node-3'] }).map(({ node }) => node)).toEqual(['node-3']);
});

it('recreates nothing if no node responds, except in the middle of an upgrade', () => {
  const silent = { ...remains({ 'node-1': 'running' }, [1, 2]), members: null };
  expect(listNodesToRecreate(silent)).toEqual([]);
  const mixed = { ...silent, images: { ...silent.images, upgradedNodes: ['node-1'] } };
  expect(listNodesToRecreate(mixed).map(({ node }) => node)).toEqual(['node-2']);
});

it('recreates all missing nodes if none has ever run, but data of a missing one exists', () => {
  expect(missing({ 'node-1': 'created' }, [1])).toEqual([]);
  expect(missing({ 'node-1': 'created' }, [1, 2])).toEqual(['node-2', 'node-3']);
  // The members are unknown.
  const of = { ...remains({ 'node-1': 'created' }, [1, 5]), members: null };
  expect(listNodesToRecreate(of).map(({ node }) => node)).toEqual(['node-2', 'node-3', 'node-5']);
});

it('reuses volumes that existed at any plan of the run, and no others', () => {
  const steps = lxd.planDeploy({
    request: remains({}, []).request,
    subnets: { mgmt: '172.28.0' },
    image: 'quorate/lxd:1',
    resources: found({}),
    view: null,
  });
  const reused = new Set<string>();
  const reusing = (nodes: Readonly<Record<string, FoundNode['state']>>, volumes: readonly number[]) =>
    reuseVolumes(steps, remains(nodes, volumes), reused).flatMap((step) =>
      step.kind === 'nodes' ? step.nodes.flatMap(({ node, takesOver }) => (takesOver === true ? [node] : [])) : [],
    );
  expect(reusing({ 'node-1': 'created' }, [1, 2])).toEqual(['node-2']);
  expect(reusing({ 'node-1': 'created', 'node-2': 'created' }, [1, 2])).toEqual(['node-2']);
});

it('recreates all nodes of the deploy if no container is left', () => {
  expect(missing({}, [1])).toEqual(['node-1', 'node-2', 'node-3']);
  expect(missing({}, [])).toEqual([]);
});

it('recreates nothing for a recipe without volumes', () => {
  const of = { ...remains({ 'node-1': 'running' }, [1, 2]), recipe: ovnRaft };
  expect(listNodesToRecreate({ ...of, subnets: { mgmt: '172.28.0', underlay: '172.28.1' } })).toEqual([]);
});

describe('recreated nodes', () => {
  let engine: FakeEngine;
  let ensured: string[];
  beforeEach(async () => {
    engine = new FakeEngine();
    ensured = [];
    engine.imageTags.add('quorate/lxd:1').add('quorate/lxd-next:1');
    const network = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '172.28.0.0/24', internal: true, labels: {} };
    await engine.networks.create(network, new AbortController().signal);
    engine.calls.length = 0;
  });
  const make = (of: LabRemains) =>
    recreateNodes(
      {
        engine,
        images: {
          ensure: (name) => Promise.resolve(name).finally(() => ensured.push(`${name} ${engine.calls.length}`)),
        },
      },
      of,
    );
  const nodes = async () => {
    const images = await engine.images.list();
    const made = (name: string) => images.find(({ usedBy }) => usedBy.includes(name))?.tag;
    return (await engine.list('a')).nodes.map(({ node, name, state }) => `${node} ${state} ${made(name)}`);
  };
  /** Creates the data of a node without its container. `text` is in its database. */
  async function createData(number: number, text: string): Promise<void> {
    const specs = listNodesToRecreate(remains({}, [1, 2, 3]));
    const spec = specs.find(({ node }) => node === `node-${number}`);
    if (spec === undefined) throw new Error(`no node-${number}`);
    const id = await engine.nodes.create(spec, new AbortController().signal);
    const content = Buffer.from(`SQLite format 3\0… ${text} …`);
    await engine.copyInto(id, [{ path: '/var/lib/lxd/database/local.db', content, mode: 0o600 }]);
    await engine.nodes.remove(id, { keepVolumes: true });
    engine.calls.length = 0;
  }

  it('are all created, after their image, before the first one is started', async () => {
    await make(remains({}, [1, 2, 3]));
    expect(ensured).toEqual(['lxd 0']);
    expect(engine.calls.flatMap((line) => line.match(/^(createNode|start)/)?.[0] ?? [])).toEqual([
      ...['createNode', 'createNode', 'createNode'],
      ...['start', 'start', 'start'],
    ]);
  });

  it('have the version that has used their data', async () => {
    for (const number of [1, 2, 3]) await createData(number, 'storage_delete_old_snapshot_records');
    await make(remains({}, [1, 2, 3]));
    expect(await nodes()).toEqual([1, 2, 3].map((number) => `node-${number} running quorate/lxd-next:1`));
  });

  it('keep the older version in the middle of an upgrade, except the last node to be upgraded', async () => {
    await createData(1, 'patch_that_both_know');
    await createData(2, 'storage_delete_old_snapshot_records');
    await createData(3, 'patch_that_both_know');
    await make(remains({}, [1, 2, 3]));
    const running = (number: number, image: string) => `node-${number} running quorate/${image}:1`;
    expect(await nodes()).toEqual([running(1, 'lxd'), running(2, 'lxd-next'), running(3, 'lxd')]);
    const last = remains({ 'node-2': 'running', 'node-3': 'running' }, [1, 2, 3]);
    for (const { node, id } of (await engine.list('a')).nodes)
      if (node === 'node-1') await engine.nodes.remove(id, { keepVolumes: true });
    await make({ ...last, images: { ...last.images, upgradedNodes: ['node-2', 'node-3'] } });
    expect(await nodes()).toContain(running(1, 'lxd-next'));
  });

  it('are removed if anything fails before the first one is started, because their version could be older than their data', async () => {
    for (const call of ['copyFrom', 'createNode'] as const) {
      for (const nth of [1, 2, 3, 4, 5, 6].slice(0, call === 'copyFrom' ? 3 : 6)) {
        for (const number of [1, 2, 3]) await createData(number, 'storage_delete_old_snapshot_records');
        engine.fail(call, nth);
        await expect(make(remains({}, [1, 2, 3]))).rejects.toThrow(`The engine could not ${call}.`);
        expect(await nodes()).toEqual([]);
        expect(await engine.volumes.list('a')).toEqual([1, 2, 3].map((number) => `a-node-${number}-data`));
      }
    }
  });

  it('replace containers of the older version that never ran if the next version has used their data', async () => {
    for (const number of [1, 2]) await createData(number, 'storage_delete_old_snapshot_records');
    const [first, second] = listNodesToRecreate(remains({}, [1, 2]));
    if (first === undefined || second === undefined) throw new Error('none waits');
    await engine.nodes.create(first, new AbortController().signal);
    const left = async (): Promise<LabRemains> => ({
      ...remains({}, [1, 2]),
      request: { ...remains({}, []).request, nodes: 2 },
      nodesAndNetworks: await engine.list('a'),
      members: null,
    });
    await make(await left());
    expect(await nodes()).toEqual(['node-1 running quorate/lxd-next:1', 'node-2 running quorate/lxd-next:1']);
    // The same if the backend was killed after it had created the last container.
    for (const { id } of (await engine.list('a')).nodes) await engine.nodes.remove(id, { keepVolumes: true });
    for (const spec of [first, second]) await engine.nodes.create(spec, new AbortController().signal);
    await make(await left());
    expect(await nodes()).toEqual(['node-1 running quorate/lxd-next:1', 'node-2 running quorate/lxd-next:1']);
  });

  it('are started if an earlier attempt was killed before it could do that, but not other nodes that never ran', async () => {
    for (const spec of listNodesToRecreate(remains({}, [1, 2])).slice(0, 2))
      await engine.nodes.create(
        { ...spec, labels: spec.node === 'node-1' ? spec.labels : {} },
        AbortSignal.timeout(1000),
      );
    const of = { ...remains({}, [1, 2]), nodesAndNetworks: await engine.list('a'), members: null };
    expect(needsRecreation(of)).toBe(true);
    await make(of);
    expect(await nodes()).toEqual(['node-1 running quorate/lxd:1', 'node-2 created quorate/lxd:1']);
  });
});
