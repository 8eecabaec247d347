import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { label } from '../../electron/engines/labels.ts';
import { type ContractLab, signal } from './contract-lab.ts';

/** Tests volumes: they can be kept when a container is removed, or are removed with it. */
export function testData(at: ContractLab): void {
  const { lab } = at;
  describe('the data of a node', () => {
    const data = { name: `${lab}-node-1-data`, path: '/var/lib/data' };
    const withData = (change: Partial<NodeSpec> = {}) => at.spec('node-1', { volumes: [data], ...change });
    const content = async (id: string) => {
      await at.engine.nodes.start(id);
      const bytes = await at.engine.copyFrom(id, '/var/lib/data/a');
      return bytes === null ? null : Buffer.from(bytes).toString();
    };
    beforeAll(() => at.twoNetworks());
    afterEach(async () => {
      await at.removeNodes();
      for (const volume of await at.engine.volumes.list(lab)) await at.engine.volumes.remove(volume);
    });
    afterAll(() => at.clear());

    it('is kept without its container on request, and otherwise removed with it', async () => {
      const first = await at.engine.nodes.create(withData(), signal);
      await at.engine.nodes.start(first);
      await at.engine.copyInto(first, [{ path: '/var/lib/data/a', content: 'kept', mode: 0o600 }]);
      expect(await at.engine.volumes.list(lab)).toEqual([data.name]);
      await at.engine.nodes.remove(first, { keepVolumes: true });
      expect(await at.engine.volumes.list(lab)).toEqual([data.name]);

      const second = await at.engine.nodes.create(withData({ takesOver: true }), signal);
      expect(await content(second)).toBe('kept');
      await at.engine.nodes.remove(second);
      expect(await at.engine.volumes.list(lab)).toEqual([]);
    });

    it('keeps the label of a node that was added later, and can be read before the new container runs', async () => {
      const added = async (id: string) => (await at.engine.look(id))?.labels[label.added];
      const first = await at.engine.nodes.create(withData({ labels: { [label.added]: 'yes' } }), signal);
      await at.engine.nodes.start(first);
      await at.engine.copyInto(first, [{ path: '/var/lib/data/a', content: 'kept', mode: 0o600 }]);
      await at.engine.nodes.remove(first, { keepVolumes: true });
      const second = await at.engine.nodes.create(withData({ takesOver: true }), signal);
      expect(await added(second)).toBe('yes');
      const bytes = await at.engine.copyFrom(second, '/var/lib/data/a');
      expect(Buffer.from(bytes ?? []).toString()).toBe('kept');
      await at.engine.nodes.remove(second);
      expect(await added(await at.engine.nodes.create(withData({ takesOver: true }), signal))).toBeUndefined();
    });

    it('is empty for a new node, even if an old volume of that name exists', async () => {
      const first = await at.engine.nodes.create(withData(), signal);
      await at.engine.nodes.start(first);
      await at.engine.copyInto(first, [{ path: '/var/lib/data/a', content: 'old', mode: 0o600 }]);
      await at.engine.nodes.remove(first, { keepVolumes: true });
      expect(await content(await at.engine.nodes.create(withData(), signal))).toBeNull();
    });

    it('cannot be taken over by another node, and is removed if its node cannot be created', async () => {
      const first = await at.engine.nodes.create(withData(), signal);
      const other = at.spec('node-2', { volumes: [data], takesOver: true });
      await expect(at.engine.nodes.create(other, signal)).rejects.toMatchObject({ code: 'engine/conflict' });
      await at.engine.nodes.remove(first);
      await expect(at.engine.nodes.create(withData({ image: 'quorate/none:1' }), signal)).rejects.toMatchObject({
        code: 'image/unavailable',
      });
      expect(await at.engine.volumes.list(lab)).toEqual([]);
    });
  });
}
