import { expect, test } from 'vitest';
import type { Replica } from '../../../../shared/model/replica.ts';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { listAwaitedMembers, describeUnformedDatabase } from './waits.ts';

const sync = { from: '', node: 'node-1', connected: true, behind: 0, exclude: [] };

test.each<[string, boolean, Partial<Replica>]>([
  ['would not be promoted', true, { passedOver: 'it has the tag nofailover' }],
  ['is paused', false, { sync: { ...sync, paused: true } }],
  ['is delayed', false, { impaired: { cause: 'behind', message: '' } }],
  ['lacks rows', false, { sync: { ...sync, behind: 3 } }],
  ['claims a connection over a cut link', false, { cutFrom: ['node-1'] }],
])('a standby that %s blocks no change, and is waited for: %s', (_, isAwaited, facts) => {
  const healthy = activeBackup(['active', 'backup']);
  const replicas = healthy.replicas.map((one) => (one.leads === true ? one : { ...one, connected: true, ...facts }));
  const database = { ...healthy, replicas };
  const awaited = listAwaitedMembers({ databases: [database] }, database.id);
  expect([awaited.includes('node-2'), describeUnformedDatabase(database, awaited)]).toEqual([isAwaited, null]);
});
