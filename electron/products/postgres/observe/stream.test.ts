import { expect, test } from 'vitest';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresServerFacts,
  postgresStandbyFacts,
} from '../../../../test/fakes/products/postgres-servers.ts';
import { buildPostgresReplicas } from './database-view.ts';
import type { PostgresServerFacts } from './server-facts.ts';

const syncs = (...all: readonly PostgresServerFacts[]) =>
  buildPostgresReplicas(all, postgresAddressBook).map(({ sync }) => sync);
const dead = (facts: PostgresServerFacts): PostgresServerFacts => ({ ...facts, answers: false });

test('a standby has the mode and the stages that its source reports', () => {
  const stages = { Sent: '0/1100', Written: '0/1080', Flushed: null, Replayed: '0/1000' };
  const listed = {
    address: '172.28.0.12',
    name: '',
    state: 'streaming',
    sync: 'quorum',
    bytes: 256,
    seconds: 1,
    stages,
  };
  const [, sync] = syncs(postgresServerFacts('node-1', { standbys: [listed] }), postgresStandbyFacts('node-2', 1));
  expect(sync).toMatchObject({ mode: 'quorum', synchronous: true });
  expect(sync?.lag?.stages).toEqual([
    { name: 'Sent', position: '0/1100', bytes: 0 },
    { name: 'Written', position: '0/1080', bytes: 128 },
    { name: 'Replayed', position: '0/1000', bytes: 256 },
  ]);
});

test('in a split, a primary that still lists a standby of the other side does not count', () => {
  const [, , sync] = syncs(
    postgresPrimaryFacts('node-1', [3], { synchronous: '*' }),
    postgresPrimaryFacts('node-2', []),
    postgresStandbyFacts('node-3', 2),
  );
  expect([sync?.node, sync?.lag, sync?.mode]).toEqual(['node-2', null, undefined]);
});

test('without a primary there is no lag, and standbys on one timeline are compared with each other', () => {
  const ahead = postgresStandbyFacts('node-2', 1, { received: '0/2000' });
  const behind = (timeline: number) => postgresStandbyFacts('node-3', 1, { received: '0/1F00', timeline });
  const source = postgresPrimaryFacts('node-1', [2, 3]);
  expect(syncs(dead(source), ahead, behind(1))).toMatchObject([
    undefined,
    { lag: null, mode: 'async', lacks: 0 },
    { lag: null, lacks: 256 },
  ]);
  for (const all of [
    syncs(source, ahead, behind(1)),
    syncs(dead(source), ahead, behind(2)),
    syncs(dead(source), ahead),
  ])
    expect(all.filter((sync) => sync?.lacks !== undefined)).toEqual([]);
});
