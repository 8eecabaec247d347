import { afterEach, describe, expect, it } from 'vitest';
import { label } from '../../electron/engines/labels.ts';
import type { LabError } from '../../shared/errors.ts';
import { type ContractLab, signal } from './contract-lab.ts';

/** Tests creating, listing and removing networks. */
export function testNetworks(at: ContractLab): void {
  const { lab, mgmt, net } = at;
  describe('networks', () => {
    afterEach(() => at.clear());

    it('can be created, listed and removed, and removing one twice is not an error', async () => {
      const made = await at.engine.networks.create(at.network('mgmt', 31), signal);
      expect(made).toMatchObject({ name: mgmt, lab, subnet: `${net}.31.0/24` });
      expect((await at.engine.list(lab)).networks).toEqual([
        { ...made, labels: { 'io.quorate.test': 'yes', [label.lab]: lab, [label.role]: 'mgmt' } },
      ]);
      expect(await at.engine.networks.subnets()).toContainEqual({ subnet: `${net}.31.0/24`, name: mgmt });
      expect(await at.engine.networks.list()).toContainEqual(expect.objectContaining({ name: mgmt, lab }));
      await at.engine.networks.remove(mgmt);
      await at.engine.networks.remove(mgmt);
      expect((await at.engine.list(lab)).networks).toEqual([]);
    });

    it('cannot overlap, and the error names the subnet', async () => {
      await at.engine.networks.create(at.network('mgmt', 31), signal);
      const again = { ...at.network('underlay', 31), subnet: `${net}.31.128/25` };
      await expect(at.engine.networks.create(again, signal)).rejects.toMatchObject({
        code: 'engine/subnet-taken',
        message: expect.stringContaining(`${net}.31.128/25`) as string,
      });
      expect((await at.engine.list(lab)).networks).toHaveLength(1);
    });

    it('cannot have the same name', async () => {
      await at.engine.networks.create(at.network('mgmt', 31), signal);
      await expect(at.engine.networks.create({ ...at.network('mgmt', 33) }, signal)).rejects.toMatchObject({
        code: 'engine/conflict',
      });
    });

    it('cannot have the same name, even if two are created at the same time', async () => {
      for (let round = 1; round <= 3; round++) {
        const asked = [31, 33].map((third) => at.engine.networks.create(at.network('mgmt', third), signal));
        const made = await Promise.allSettled(asked);
        const won = made.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
        const lost = made.flatMap((one) => (one.status === 'rejected' ? (one.reason as LabError).code : []));
        expect({ round, won: won.length, lost }).toEqual({ round, won: 1, lost: ['engine/conflict'] });
        expect((await at.engine.list(lab)).networks.map(({ id }) => id)).toEqual(won.map(({ id }) => id));
        await at.engine.networks.remove(mgmt);
      }
    });

    it('cannot be removed while a running node is connected', async () => {
      await at.twoNetworks();
      await at.engine.nodes.start(await at.engine.nodes.create(at.spec('node-1'), signal));
      await expect(at.engine.networks.remove(mgmt)).rejects.toMatchObject({ code: 'engine/conflict' });
    });

    it('are not created after the signal has fired', async () => {
      await expect(at.engine.networks.create(at.network('mgmt', 31), AbortSignal.abort())).rejects.toMatchObject({
        code: 'cancelled',
      });
      expect((await at.engine.list(lab)).networks).toEqual([]);
    });
  });
}
