import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { type ContractLab, signal } from './contract-lab.ts';

/** Snapshots: a node's disk and volumes, saved and made into a node again. */
export function testSnapshots(at: ContractLab): void {
  const { lab } = at;
  const first = { lab, name: 'first' };
  const data = { name: `${lab}-node-1-data`, path: '/var/lib/data' };
  const onDisk = '/etc/saved';
  const inVolume = '/var/lib/data/saved';
  const spec = (change: Partial<NodeSpec> = {}) => at.spec('node-1', { volumes: [data], ...change });

  async function write(id: string, content: string): Promise<void> {
    await at.engine.copyInto(
      id,
      [onDisk, inVolume].map((path) => ({ path, content, mode: 0o640 })),
    );
  }
  async function read(id: string): Promise<readonly string[]> {
    const files = await Promise.all([onDisk, inVolume].map((path) => at.engine.copyFrom(id, path)));
    return files.map((bytes) => (bytes === null ? 'none' : Buffer.from(bytes).toString()));
  }
  async function savedNode(): Promise<string> {
    const id = await at.engine.nodes.create(spec(), signal);
    await at.engine.nodes.start(id);
    await write(id, 'then');
    await at.engine.snapshots.begin(first, '{"a": "b c"}');
    await at.engine.nodes.pause(id);
    await at.engine.snapshots.save(id, first, signal);
    await at.engine.nodes.unpause(id);
    return id;
  }

  describe('a snapshot', () => {
    beforeAll(() => at.twoNetworks());
    afterEach(async () => {
      await at.removeNodes();
      for (const snapshot of await at.engine.snapshots.list(lab)) await at.engine.snapshots.remove(snapshot);
      for (const volume of await at.engine.volumes.list(lab)) await at.engine.volumes.remove(volume);
    });
    afterAll(() => at.clear());

    it('brings a node back as it was, with its disk and its volume', async () => {
      const id = await savedNode();
      await write(id, 'later');
      await at.engine.nodes.remove(id);
      const restored = await at.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      expect(await read(restored)).toEqual(['then', 'then']);
      await at.engine.nodes.start(restored);
      expect(await read(restored)).toEqual(['then', 'then']);
      expect((await at.found(restored)).labels).toMatchObject({ 'io.quorate.test': 'yes' });
    });

    it('is listed with its record, its nodes and their size, also when its lab is gone', async () => {
      await savedNode();
      await at.removeNodes();
      const [found, ...more] = await at.engine.snapshots.list(lab);
      expect(more).toEqual([]);
      expect(found).toMatchObject({ ...first, record: '{"a": "b c"}', underWay: null, saved: [{ node: 'node-1' }] });
      expect(found?.saved[0]?.bytes).toBeGreaterThan(0);
      expect((await at.engine.list(lab)).nodes).toEqual([]);
      expect(await at.engine.volumes.list(lab)).toEqual([]);
      expect(await at.engine.snapshots.list(`${lab}-other`)).toEqual([]);
    });

    it('can be listed by several callers at the same time', async () => {
      await savedNode();
      const lists = await Promise.all([1, 2, 3].map(() => at.engine.snapshots.list(lab)));
      expect(lists.map(({ length }) => length)).toEqual([1, 1, 1]);
    });

    it('is the only one of its name in a lab', async () => {
      await at.engine.snapshots.begin(first, '');
      await expect(at.engine.snapshots.begin(first, '')).rejects.toMatchObject({ code: 'engine/conflict' });
    });

    it('can be removed while a node runs on it, and leaves that node its files', async () => {
      const id = await savedNode();
      await at.engine.nodes.remove(id);
      const restored = await at.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      await at.engine.nodes.start(restored);
      await at.engine.snapshots.remove(first);
      expect(await at.engine.snapshots.list(lab)).toEqual([]);
      expect((await at.found(restored)).state).toBe('running');
      expect(await read(restored)).toEqual(['then', 'then']);
      await at.engine.snapshots.remove(first);
    });

    it('does not treat a container that someone else creates from a saved disk as a node', async ({ skip }) => {
      const { kind, cli } = at.engine.traits;
      skip(kind === 'fake' || cli === 'incus', 'This engine has no images of saved disks.');
      await savedNode();
      await at.removeNodes();
      const run = promisify(execFile);
      const { stdout: id } = await run(cli, ['create', '--network', 'none', `quorate-snapshot/${lab}/node-1:first`]);
      try {
        expect((await at.engine.list()).nodes.filter((node) => id.trim().startsWith(node.id.slice(0, 12)))).toEqual([]);
      } finally {
        await run(cli, ['rm', id.trim()]);
      }
    });

    it('can be taken of a restored node, and outlives the snapshot that node came from', async () => {
      const id = await savedNode();
      await at.engine.nodes.remove(id);
      const restored = await at.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      // Podman writes into a volume only while its node runs.
      await at.engine.nodes.start(restored);
      await write(restored, 'second');
      const second = { lab, name: 'second' };
      await at.engine.snapshots.begin(second, '');
      await at.engine.snapshots.save(restored, second, signal);
      await at.engine.nodes.remove(restored);
      await at.engine.snapshots.remove(first);
      const again = await at.engine.nodes.create(spec({ snapshot: 'second' }), signal);
      expect(await read(again)).toEqual(['second', 'second']);
    });

    it('can be taken of a stopped node whose own snapshot was removed', async () => {
      await at.engine.nodes.remove(await savedNode());
      const restored = await at.engine.nodes.create(spec({ snapshot: 'first' }), signal);
      await at.engine.snapshots.remove(first);
      const second = { lab, name: 'second' };
      await at.engine.snapshots.begin(second, '');
      await at.engine.snapshots.save(restored, second, signal);
      expect(await at.engine.snapshots.list(lab)).toMatchObject([{ name: 'second', saved: [{ node: 'node-1' }] }]);
    });

    it('records that it is being taken or restored until that ends', async () => {
      const underWay = async () => (await at.engine.snapshots.list(lab)).map((one) => one.underWay);
      await at.engine.snapshots.begin(first, '');
      expect(await underWay()).toEqual([null]);
      for (const work of ['take', 'restore', null] as const) {
        await at.engine.snapshots.note(first, work);
        expect(await underWay()).toEqual([work]);
      }
    });
  });
}
