import { expect, it } from 'vitest';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import type { EntityView } from '../../../../../shared/model/entity.ts';
import { addressOutage } from './observe-pacemaker.ts';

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
  expect(addressOutage(database, [address({ node: 'node-1', state: 'Started' })])).toBeNull();
  // Behind a load balancer, no address moves.
  expect(addressOutage(database, [])).toBeNull();
  expect(addressOutage(activeBackup(['dead', 'backup']), [address()])).toBeNull();
});

it('says where the address is instead', () => {
  expect(addressOutage(database, [address()])).toEqual({ why: 'VirtualIP is on no node' });
  expect(addressOutage(database, [address({ node: 'node-1', state: 'Started', absent: true })])?.why).toBe(
    'VirtualIP is on no node',
  );
  expect(addressOutage(database, [address({ node: 'node-2', state: 'Started' })])?.why).toBe(
    'VirtualIP is on node-2, but node-1 is active',
  );
});
