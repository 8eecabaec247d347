import { afterEach, describe, expect, it } from 'vitest';
import { labelKeys } from '../../electron/engines/labels.ts';
import type { LabError } from '../../shared/errors.ts';
import { type ContractLab, signal } from './contract-lab.ts';

/** Registers the engine contract's tests for creating, listing and removing networks. */
export function testNetworks(fixture: ContractLab): void {
  const { lab, mgmt, net } = fixture;
  describe('networks', () => {
    afterEach(() => fixture.clear());

    it('can be created, listed and removed, and removing one twice is not an error', async () => {
      const made = await fixture.engine.networks.create(fixture.network('mgmt', 31), signal);
      expect(made).toMatchObject({ name: mgmt, lab, subnet: `${net}.31.0/24` });
      expect((await fixture.engine.list(lab)).networks).toEqual([
        { ...made, labels: { 'io.quorate.test': 'yes', [labelKeys.lab]: lab, [labelKeys.role]: 'mgmt' } },
      ]);
      expect(await fixture.engine.networks.listSubnets()).toContainEqual({ subnet: `${net}.31.0/24`, name: mgmt });
      expect(await fixture.engine.networks.list()).toContainEqual(expect.objectContaining({ name: mgmt, lab }));
      await fixture.engine.networks.remove(mgmt);
      await fixture.engine.networks.remove(mgmt);
      expect((await fixture.engine.list(lab)).networks).toEqual([]);
    });

    it('cannot overlap, and the error names the subnet', async () => {
      await fixture.engine.networks.create(fixture.network('mgmt', 31), signal);
      const again = { ...fixture.network('underlay', 31), subnet: `${net}.31.128/25` };
      await expect(fixture.engine.networks.create(again, signal)).rejects.toMatchObject({
        code: 'engine/subnet-taken',
        message: expect.stringContaining(`${net}.31.128/25`) as string,
      });
      expect((await fixture.engine.list(lab)).networks).toHaveLength(1);
    });

    it('cannot have the same name', async () => {
      await fixture.engine.networks.create(fixture.network('mgmt', 31), signal);
      await expect(fixture.engine.networks.create({ ...fixture.network('mgmt', 33) }, signal)).rejects.toMatchObject({
        code: 'engine/conflict',
      });
    });

    it('cannot have the same name, even if two are created at the same time', async () => {
      for (let round = 1; round <= 3; round++) {
        const requests = [31, 33].map((third) =>
          fixture.engine.networks.create(fixture.network('mgmt', third), signal),
        );
        const made = await Promise.allSettled(requests);
        const won = made.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
        const lost = made.flatMap((one) => (one.status === 'rejected' ? (one.reason as LabError).code : []));
        expect({ round, won: won.length, lost }).toEqual({ round, won: 1, lost: ['engine/conflict'] });
        expect((await fixture.engine.list(lab)).networks.map(({ id }) => id)).toEqual(won.map(({ id }) => id));
        await fixture.engine.networks.remove(mgmt);
      }
    });

    it('cannot be removed while a running node is connected', async () => {
      await fixture.twoNetworks();
      await fixture.engine.nodes.start(await fixture.engine.nodes.create(fixture.spec('node-1'), signal));
      await expect(fixture.engine.networks.remove(mgmt)).rejects.toMatchObject({ code: 'engine/conflict' });
    });

    it('are not created after the signal has fired', async () => {
      await expect(
        fixture.engine.networks.create(fixture.network('mgmt', 31), AbortSignal.abort()),
      ).rejects.toMatchObject({
        code: 'cancelled',
      });
      expect((await fixture.engine.list(lab)).networks).toEqual([]);
    });
  });
}
