import { expect, test } from 'vitest';
import { postgresPrimaryFacts, postgresStandbyFacts } from '../../../../test/fakes/products/postgres-servers.ts';
import { buildPostgresEntities } from './entities.ts';

test('a database is only on the servers that list it', () => {
  const databases = [{ name: 'shop', owner: 'app' }];
  const all = [
    postgresPrimaryFacts('node-1', [2, 3], { databases }),
    postgresStandbyFacts('node-2', 1),
    postgresStandbyFacts('node-3', 1, { databases }),
  ];
  expect(buildPostgresEntities(all).entities.map(({ on }) => on.map(({ node }) => node))).toEqual([
    ['node-1', 'node-3'],
  ]);
});

test('a superuser is not called a role for replication, although it may replicate', () => {
  const roles = [
    { name: 'postgres', replication: true, superuser: true },
    { name: 'replicator', replication: true, superuser: false },
  ];
  const { entities } = buildPostgresEntities([postgresPrimaryFacts('node-1', [], { databases: [], roles })]);
  expect(entities.map(({ facts }) => facts[0]?.value)).toEqual(['administration', 'replication']);
});

test('in a split, the databases of both sides are listed', () => {
  const side = (node: string, own: string) =>
    postgresPrimaryFacts(node, [], { databases: ['app', own].map((name) => ({ name, owner: 'app' })) });
  const { entities } = buildPostgresEntities([side('node-1', 'left'), side('node-3', 'right')]);
  expect(entities.map(({ name, on }) => [name, ...on.map(({ node }) => node)])).toEqual([
    ['app', 'node-1', 'node-3'],
    ['left', 'node-1'],
    ['right', 'node-3'],
  ]);
});
