import { expect, test } from 'vitest';
import { primary, standby } from '../../../../test/fakes/products/postgres-servers.ts';
import { readEntities } from './entities.ts';

test('a database is only on the servers that list it', () => {
  const databases = [{ name: 'shop', owner: 'app' }];
  const all = [primary('node-1', [2, 3], { databases }), standby('node-2', 1), standby('node-3', 1, { databases })];
  expect(readEntities(all).entities.map(({ on }) => on.map(({ node }) => node))).toEqual([['node-1', 'node-3']]);
});

test('a superuser is not called a role for replication, although it may replicate', () => {
  const roles = [
    { name: 'postgres', replication: true, superuser: true },
    { name: 'replicator', replication: true, superuser: false },
  ];
  const { entities } = readEntities([primary('node-1', [], { databases: [], roles })]);
  expect(entities.map(({ facts }) => facts[0]?.value)).toEqual(['administration', 'replication']);
});
