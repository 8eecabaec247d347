import { expect, test } from 'vitest';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import { listWorkingNodes } from './working.ts';

const withSecond = (database: DatabaseView, facts: Partial<Replica>): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one) => (one.node === 'node-2' ? { ...one, ...facts } : one)),
});
const sync = { from: '', node: 'node-1', connected: true, behind: 0, exclude: [] };

test('a voter works if it counts for the quorum', () => {
  const raft = cluster(['up', 'up', 'up', 'up', 'silent']);
  const impaired = { cause: 'unreachable', message: '' } as const;
  expect(listWorkingNodes(withSecond(raft, { impaired }))).toEqual(['node-1', 'node-3', 'node-4']);
});

test.each<[string, boolean, Partial<Replica>]>([
  ['is in sync', true, { sync }],
  ['would not be promoted', true, { passedOver: 'it has priority 0' }],
  ['is paused', false, { sync: { ...sync, paused: true } }],
  ['is not connected', false, { sync: { ...sync, connected: false } }],
  ['does not keep up', false, { impaired: { cause: 'behind', message: '' } }],
  ['is blocked', false, { impaired: { cause: 'blocked', message: '' } }],
])('a standby that %s works: %s', (_, works, facts) => {
  const database = withSecond(activeBackup(['active', 'backup']), facts);
  expect(listWorkingNodes(database)).toEqual(works ? ['node-1', 'node-2'] : ['node-1']);
});
