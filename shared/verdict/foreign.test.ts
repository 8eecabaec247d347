import { expect, it } from 'vitest';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import type { Replica } from '../model/replica.ts';
import { listForeignReplicas } from './foreign.ts';

function foreignWith(first: Partial<Replica>, others: Partial<Replica> = { clusterId: 'ours' }) {
  const whole = cluster(['up', 'up', 'up']);
  const replicas = whole.replicas.map((one) => ({ ...one, ...(one.node === 'node-1' ? first : others) }));
  return listForeignReplicas({ ...whole, replicas }).map(({ node }) => node);
}

it('finds the server with another cluster id, but none that is joining or silent', () => {
  expect(foreignWith({ clusterId: 'other' })).toEqual(['node-1']);
  expect(foreignWith({ clusterId: 'not', kind: 'joining' })).toEqual([]);
  expect(foreignWith({ clusterId: 'other', answers: false })).toEqual([]);
});

it('without ids of clusters, does not take a server that is left alone for a foreign one', () => {
  const alone = (id: string) => ({ clusterId: null, serverId: id, servers: [{ id, address: '', node: 'node-1' }] });
  const known = cluster(['up', 'up', 'up']).replicas[0]?.serverId ?? '';
  expect([foreignWith(alone(known), {}), foreignWith(alone('new'), {})]).toEqual([[], ['node-1']]);
});
