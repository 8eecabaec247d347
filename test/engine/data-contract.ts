import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { labelKeys } from '../../electron/engines/labels.ts';
import { type ContractLab, signal } from './contract-lab.ts';

/**
 * Registers the engine contract's tests for volumes, which are either kept or removed when their container is removed.
 */
export function testData(fixture: ContractLab): void {
  const { lab } = fixture;
  describe('the data of a node', () => {
    const data = { name: `${lab}-node-1-data`, path: '/var/lib/data' };
    const withData = (change: Partial<NodeSpec> = {}) => fixture.spec('node-1', { volumes: [data], ...change });
    const content = async (id: string) => {
      await fixture.engine.nodes.start(id);
      const bytes = await fixture.engine.copyFrom(id, '/var/lib/data/a');
      return bytes === null ? null : Buffer.from(bytes).toString();
    };
    beforeAll(() => fixture.twoNetworks());
    afterEach(async () => {
      await fixture.removeNodes();
      for (const volume of await fixture.engine.volumes.list(lab)) await fixture.engine.volumes.remove(volume);
    });
    afterAll(() => fixture.clear());

    it('is kept without its container on request, and otherwise removed with it', async () => {
      const first = await fixture.engine.nodes.create(withData(), signal);
      await fixture.engine.nodes.start(first);
      await fixture.engine.copyInto(first, [{ path: '/var/lib/data/a', content: 'kept', mode: 0o600 }]);
      expect(await fixture.engine.volumes.list(lab)).toEqual([data.name]);
      await fixture.engine.nodes.remove(first, { keepVolumes: true });
      expect(await fixture.engine.volumes.list(lab)).toEqual([data.name]);

      const second = await fixture.engine.nodes.create(withData({ takesOver: true }), signal);
      expect(await content(second)).toBe('kept');
      await fixture.engine.nodes.remove(second);
      expect(await fixture.engine.volumes.list(lab)).toEqual([]);
    });

    it('keeps the label of a node that was added later, and can be read before the new container runs', async () => {
      const added = async (id: string) => (await fixture.engine.inspectNode(id))?.labels[labelKeys.isAddedLater];
      const first = await fixture.engine.nodes.create(
        withData({ labels: { [labelKeys.isAddedLater]: 'yes' } }),
        signal,
      );
      await fixture.engine.nodes.start(first);
      await fixture.engine.copyInto(first, [{ path: '/var/lib/data/a', content: 'kept', mode: 0o600 }]);
      await fixture.engine.nodes.remove(first, { keepVolumes: true });
      const second = await fixture.engine.nodes.create(withData({ takesOver: true }), signal);
      expect(await added(second)).toBe('yes');
      const bytes = await fixture.engine.copyFrom(second, '/var/lib/data/a');
      expect(Buffer.from(bytes ?? []).toString()).toBe('kept');
      await fixture.engine.nodes.remove(second);
      expect(await added(await fixture.engine.nodes.create(withData({ takesOver: true }), signal))).toBeUndefined();
    });

    it('is empty for a new node, even if an old volume of that name exists', async () => {
      const first = await fixture.engine.nodes.create(withData(), signal);
      await fixture.engine.nodes.start(first);
      await fixture.engine.copyInto(first, [{ path: '/var/lib/data/a', content: 'old', mode: 0o600 }]);
      await fixture.engine.nodes.remove(first, { keepVolumes: true });
      expect(await content(await fixture.engine.nodes.create(withData(), signal))).toBeNull();
    });

    it('cannot be taken over by another node, and is removed if its node cannot be created', async () => {
      const first = await fixture.engine.nodes.create(withData(), signal);
      const other = fixture.spec('node-2', { volumes: [data], takesOver: true });
      await expect(fixture.engine.nodes.create(other, signal)).rejects.toMatchObject({ code: 'engine/conflict' });
      await fixture.engine.nodes.remove(first);
      await expect(fixture.engine.nodes.create(withData({ image: 'quorate/none:1' }), signal)).rejects.toMatchObject({
        code: 'image/unavailable',
      });
      expect(await fixture.engine.volumes.list(lab)).toEqual([]);
    });
  });
}
