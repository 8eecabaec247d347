import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import { parseRaftClusterStatus } from './cluster-status.ts';
import { buildRaftReplica, type RaftReplicaFacts } from './replica.ts';
import { hasServerRoleChanged, readServerRow, type ServerRow } from '../ovsdb/server-row.ts';

const status = (name: string) =>
  parseRaftClusterStatus(
    readFileSync(new URL(`../../../../../test/fixtures/ovn/cluster-status-${name}.txt`, import.meta.url), 'utf8'),
  );
const row = (facts: Partial<ServerRow> = {}): ServerRow => ({
  model: 'clustered',
  connected: true,
  leads: false,
  clusterId: 'da88',
  serverId: 'e93e',
  index: 25,
  ...facts,
});
const facts = (more: Partial<RaftReplicaFacts> = {}): RaftReplicaFacts => ({
  node: 'node-2',
  nodeState: 'running',
  disconnectedAddresses: [],
  answers: true,
  asking: false,
  isSocketClosed: false,
  nodeAnswers: true,
  lastAnswerAt: 7,
  serverRow: row(),
  clusterStatus: status('nb-follower'),
  isServerExpected: null,
  impaired: null,
  hasLeftCluster: false,
  memberRole: null,
  findNodeByAddress: (address) => `node-${Number(/\.1(\d):/.exec(address)?.[1])}`,
  ...more,
});

describe('replicaOf', () => {
  test('combines the pushed row with the status', () => {
    expect(buildRaftReplica(facts())).toMatchObject({
      kind: 'voter',
      role: 'follower',
      status: 'cluster member',
      connected: true,
      leads: false,
      votes: true,
      term: 1,
      index: 25,
      leader: 'node-1',
      vote: null,
      serverId: 'e93e',
      observedAt: 7,
      answers: true,
      servers: [{ node: 'node-3' }, { node: 'node-1' }, { node: 'node-2' }],
    });
    expect(
      buildRaftReplica(facts({ node: 'node-1', serverRow: row({ leads: true }), clusterStatus: status('nb-leader') })),
    ).toMatchObject({
      kind: 'leader',
      role: 'leader',
      leader: 'node-1',
      vote: 'node-1',
    });
    expect(
      buildRaftReplica(
        facts({ node: 'node-1', serverRow: row({ connected: false }), clusterStatus: status('nb-quorum-lost') }),
      ),
    ).toMatchObject({ kind: 'candidate', role: 'candidate', leader: null, vote: 'node-1', connected: false, term: 13 });
  });

  test('a pushed row is newer than a status that contradicts it', () => {
    expect(buildRaftReplica(facts({ serverRow: row({ leads: true }) }))).toMatchObject({
      kind: 'leader',
      role: 'leader',
    });
    expect(buildRaftReplica(facts({ clusterStatus: status('nb-leader') }))).toMatchObject({
      kind: 'voter',
      role: null,
    });
  });

  test.each([
    ['frozen', { nodeState: 'paused', answers: false }],
    ['gone', { nodeState: 'stopped', answers: false }],
    ['unknown', { answers: false }],
    ['stopped', { answers: false, isSocketClosed: true }],
    ['unknown', { answers: false, isSocketClosed: true, serverRow: null, nodeAnswers: false }],
    ['none', { answers: false, isSocketClosed: true, serverRow: null }],
    ['none', { answers: false, isSocketClosed: true, serverRow: null, isServerExpected: false }],
    ['stopped', { answers: false, isSocketClosed: true, serverRow: null, isServerExpected: true }],
    ['spare', { answers: false, isSocketClosed: true, serverRow: null, memberRole: 'spare' }],
    ['joining', { answers: false, isSocketClosed: true, serverRow: null, memberRole: 'PENDING' }],
    ['standby', { serverRow: row({ model: 'relay', serverId: null }), clusterStatus: null }],
    ['joining', { serverRow: row({ connected: false, index: null }), clusterStatus: null }],
    ['none', { hasLeftCluster: true, clusterStatus: null }],
    ['unknown', { nodeState: 'created', answers: false, serverRow: null }],
  ] as const)('is %s when %j', (kind, more) => {
    expect(buildRaftReplica(facts(more)).kind).toBe(kind);
  });

  test('a replica is cut if its own address is on a network from which the node is disconnected', () => {
    const { address } = buildRaftReplica(facts());
    const host = address?.split(':')[1] ?? '';
    expect(buildRaftReplica(facts({ disconnectedAddresses: [host] })).cut).toBe(true);
    expect(buildRaftReplica(facts({ disconnectedAddresses: ['192.0.2.1'] })).cut).toBeUndefined();
  });

  test('a replica that does not respond keeps the last known values', () => {
    expect(buildRaftReplica(facts({ answers: false }))).toMatchObject({
      answers: false,
      role: 'follower',
      observedAt: 7,
      votes: true,
    });
  });

  test('a stand-by and a server that has left do not vote', () => {
    expect(buildRaftReplica(facts({ serverRow: row({ model: 'relay' }), clusterStatus: null }))).toMatchObject({
      votes: false,
      role: 'stand-by',
    });
    expect(buildRaftReplica(facts({ hasLeftCluster: true, clusterStatus: null }))).toMatchObject({
      votes: null,
      status: 'not in the cluster',
    });
  });
});

test('readServerRow uses the defaults for missing columns', () => {
  const tables = new OvsdbTables();
  expect(readServerRow(tables)).toBeNull();
  tables.apply({
    Database: {
      x: {
        initial: { name: 'OVN_Northbound', model: 'clustered', sid: ['uuid', 'e93ef437-343a-4c36-96a9-284fe97d5ed4'] },
      },
    },
  });
  expect(readServerRow(tables)).toEqual(row({ connected: false, clusterId: null, index: null }));
  tables.apply({ Database: { x: { modify: { leader: true, index: 15 } } } });
  expect(readServerRow(tables)).toMatchObject({ leads: true, index: 15 });
});

test('a new index alone is not a change of role', () => {
  expect(hasServerRoleChanged(row(), row({ index: 26 }))).toBe(false);
  expect(hasServerRoleChanged(row(), row({ leads: true }))).toBe(true);
  expect(hasServerRoleChanged(null, row())).toBe(true);
});
