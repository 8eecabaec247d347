import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { type ContractLab, signal } from './contract-lab.ts';

/**
 * Registers the engine contract's tests for snapshots, which save a node's disk and volumes and restore them as a new
 * node.
 */
export function testSnapshots(fixture: ContractLab): void {
  const { lab } = fixture;
  const first = { lab, name: 'first' };
  const data = { name: `${lab}-node-1-data`, path: '/var/lib/data' };
  const onDisk = '/etc/saved';
  const inVolume = '/var/lib/data/saved';
  const spec = (change: Partial<NodeSpec> = {}) => fixture.spec('node-1', { volumes: [data], ...change });

  async function write(id: string, content: string): Promise<void> {
    await fixture.engine.copyInto(
      id,
      [onDisk, inVolume].map((path) => ({ path, content, mode: 0o640 })),
    );
  }
  async function read(id: string): Promise<readonly string[]> {
    const files = await Promise.all([onDisk, inVolume].map((path) => fixture.engine.copyFrom(id, path)));
    return files.map((bytes) => (bytes === null ? 'none' : Buffer.from(bytes).toString()));
  }
  async function createNodeWithSnapshot(): Promise<string> {
    const id = await fixture.engine.nodes.create(spec(), signal);
    await fixture.engine.nodes.start(id);
    await write(id, 'then');
    await fixture.engine.snapshots.begin(first, '{"a": "b c"}');
    await fixture.engine.nodes.pause(id);
    await fixture.engine.snapshots.save(id, first, signal);
    await fixture.engine.nodes.unpause(id);
    return id;
  }

  describe('a snapshot', () => {
    beforeAll(() => fixture.twoNetworks());
    afterEach(async () => {
      await fixture.removeNodes();
      for (const snapshot of await fixture.engine.snapshots.list(lab)) await fixture.engine.snapshots.remove(snapshot);
      for (const volume of await fixture.engine.volumes.list(lab)) await fixture.engine.volumes.remove(volume);
    });
    afterAll(() => fixture.clear());

    it('brings a node back as it was, with its disk and its volume', async () => {
      const id = await createNodeWithSnapshot();
      await write(id, 'later');
      await fixture.engine.nodes.remove(id);
      const restored = await fixture.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      expect(await read(restored)).toEqual(['then', 'then']);
      await fixture.engine.nodes.start(restored);
      expect(await read(restored)).toEqual(['then', 'then']);
      expect((await fixture.found(restored)).labels).toMatchObject({ 'io.quorate.test': 'yes' });
    });

    it('keeps its nodes when its record is replaced', async () => {
      await createNodeWithSnapshot();
      await fixture.engine.snapshots.replaceRecord(first, '{"a": "d"}');
      expect(await fixture.engine.snapshots.list(lab)).toMatchObject([
        { record: '{"a": "d"}', savedNodes: [{ node: 'node-1' }] },
      ]);
    });

    it('is listed with its record, its nodes and their size, also when its lab is gone', async () => {
      await createNodeWithSnapshot();
      await fixture.removeNodes();
      const [found, ...more] = await fixture.engine.snapshots.list(lab);
      expect(more).toEqual([]);
      expect(found).toMatchObject({
        ...first,
        record: '{"a": "b c"}',
        operationInProgress: null,
        savedNodes: [{ node: 'node-1' }],
      });
      expect(found?.savedNodes[0]?.bytes).toBeGreaterThan(0);
      expect((await fixture.engine.list(lab)).nodes).toEqual([]);
      expect(await fixture.engine.volumes.list(lab)).toEqual([]);
      expect(await fixture.engine.snapshots.list(`${lab}-other`)).toEqual([]);
    });

    it('can be listed by several callers at the same time', async () => {
      await createNodeWithSnapshot();
      const lists = await Promise.all([1, 2, 3].map(() => fixture.engine.snapshots.list(lab)));
      expect(lists.map(({ length }) => length)).toEqual([1, 1, 1]);
    });

    it('is the only one of its name in a lab', async () => {
      await fixture.engine.snapshots.begin(first, '');
      await expect(fixture.engine.snapshots.begin(first, '')).rejects.toMatchObject({ code: 'engine/conflict' });
    });

    it('can be removed while a node runs on it, and leaves that node its files', async () => {
      const id = await createNodeWithSnapshot();
      await fixture.engine.nodes.remove(id);
      const restored = await fixture.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      await fixture.engine.nodes.start(restored);
      await fixture.engine.snapshots.remove(first);
      expect(await fixture.engine.snapshots.list(lab)).toEqual([]);
      expect((await fixture.found(restored)).state).toBe('running');
      expect(await read(restored)).toEqual(['then', 'then']);
      await fixture.engine.snapshots.remove(first);
    });

    it('does not treat a container that someone else creates from a saved disk as a node', async ({ skip }) => {
      const { kind, cli } = fixture.engine.traits;
      skip(kind === 'fake' || cli === 'incus', 'This engine has no images of saved disks.');
      await createNodeWithSnapshot();
      await fixture.removeNodes();
      const run = promisify(execFile);
      const { stdout: id } = await run(cli, ['create', '--network', 'none', `quorate-snapshot/${lab}/node-1:first`]);
      try {
        expect(
          (await fixture.engine.list()).nodes.filter((node) => id.trim().startsWith(node.id.slice(0, 12))),
        ).toEqual([]);
      } finally {
        await run(cli, ['rm', id.trim()]);
      }
    });

    it('can be taken of a restored node, and outlives the snapshot that node came from', async () => {
      const id = await createNodeWithSnapshot();
      await fixture.engine.nodes.remove(id);
      const restored = await fixture.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      // Podman writes into a volume only while its node runs.
      await fixture.engine.nodes.start(restored);
      await write(restored, 'second');
      const second = { lab, name: 'second' };
      await fixture.engine.snapshots.begin(second, '');
      await fixture.engine.snapshots.save(restored, second, signal);
      await fixture.engine.nodes.remove(restored);
      await fixture.engine.snapshots.remove(first);
      const again = await fixture.engine.nodes.create(spec({ snapshot: 'second' }), signal);
      expect(await read(again)).toEqual(['second', 'second']);
    });

    it('can be taken of a stopped node whose own snapshot was removed', async () => {
      await fixture.engine.nodes.remove(await createNodeWithSnapshot());
      const restored = await fixture.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      await fixture.engine.snapshots.remove(first);
      const second = { lab, name: 'second' };
      await fixture.engine.snapshots.begin(second, '');
      await fixture.engine.snapshots.save(restored, second, signal);
      expect(await fixture.engine.snapshots.list(lab)).toMatchObject([
        { name: 'second', savedNodes: [{ node: 'node-1' }] },
      ]);
    });

    it('records that it is being taken or restored until that ends', async () => {
      const underWay = async () => (await fixture.engine.snapshots.list(lab)).map((one) => one.operationInProgress);
      await fixture.engine.snapshots.begin(first, '');
      expect(await underWay()).toEqual([null]);
      for (const work of ['take', 'restore', null] as const) {
        await fixture.engine.snapshots.markOperation(first, work);
        expect(await underWay()).toEqual([work]);
      }
    });
  });
}
