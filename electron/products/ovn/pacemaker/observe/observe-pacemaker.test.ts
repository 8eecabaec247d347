import { expect, it } from 'vitest';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import type { EntityView } from '../../../../../shared/model/entity.ts';
import { diagnoseAddressOutage } from './observe-pacemaker.ts';

const database = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
const address = (...on: EntityView['on']): EntityView => ({
  kind: 'address',
  name: 'VirtualIP',
  state: 'Started',
  pending: false,
  facts: [],
  on,
});

it('there is no outage while the active node has the address', () => {
  expect(diagnoseAddressOutage(database, [address({ node: 'node-1', state: 'Started' })])).toBeNull();
  // Behind a load balancer, no address moves.
  expect(diagnoseAddressOutage(database, [])).toBeNull();
  expect(diagnoseAddressOutage(activeBackup(['dead', 'backup']), [address()])).toBeNull();
});

it('says where the address is instead', () => {
  expect(diagnoseAddressOutage(database, [address()])).toEqual({ why: 'VirtualIP is on no node' });
  expect(diagnoseAddressOutage(database, [address({ node: 'node-1', state: 'Started', absent: true })])?.why).toBe(
    'VirtualIP is on no node',
  );
  expect(diagnoseAddressOutage(database, [address({ node: 'node-2', state: 'Started' })])?.why).toBe(
    'VirtualIP is on node-2, but node-1 is active',
  );
});
