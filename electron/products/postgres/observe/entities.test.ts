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

test('in a split, the databases of both sides are listed', () => {
  const side = (node: string, own: string) =>
    primary(node, [], { databases: ['app', own].map((name) => ({ name, owner: 'app' })) });
  const { entities } = readEntities([side('node-1', 'left'), side('node-3', 'right')]);
  expect(entities.map(({ name, on }) => [name, ...on.map(({ node }) => node)])).toEqual([
    ['app', 'node-1', 'node-3'],
    ['left', 'node-1'],
    ['right', 'node-3'],
  ]);
});
