import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { ReplicaKind } from '../../../../../shared/model/replica.ts';
import { cluster, database, replica, type VoterCondition } from '../../../../../test/fakes/shared/replicas.ts';
import { describeLeftoverServers } from '../../../../../shared/verdict/leftovers.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { northbound } from '../../info.ts';
import { parseRaftClusterStatus } from './cluster-status.ts';
import { buildRaftReplica } from './replica.ts';
import { ProblemDebouncer } from '../../../../core/observers/problem-debouncer.ts';
import { listOvsdbWarnings } from './warnings.ts';

const server = { ...northbound, name: 'OVN_Northbound', socket: '/nb.sock', controlSocket: '/nb.ctl' };
/** Returns the warnings of one lab at a time. */
function make() {
  const lasting = new ProblemDebouncer();
  return (database: DatabaseView, now: number) =>
    lasting.runRound(now, (lasts) => listOvsdbWarnings({ lab: 'a', database, serverPaths: server }, lasts));
}
const codes = (warnings: ReturnType<typeof make>, database: DatabaseView, now = 0) =>
  warnings(database, now).map(({ code, node }) => (node === undefined ? code : `${code} ${node}`));

test('a healthy database has no warnings', () => {
  expect(codes(make(), cluster(['up', 'up', 'up']))).toEqual([]);
});

test('a lost quorum comes with the action that brings back each voter', () => {
  const lost = (kind: ReplicaKind, condition: VoterCondition = 'silent') => {
    const { replicas, ...database } = cluster(['silent', 'up', condition], false);
    const changed = replicas.map((one) => (one.node === 'node-2' ? one : { ...one, kind }));
    return make()({ ...database, replicas: changed }, 0)[0];
  };
  expect(lost('gone')).toEqual({
    code: 'database/no-quorum',
    message: 'OVN NB has no quorum. 1 of 3 responds, 2 are needed. Writes fail; existing network flows keep working.',
    fix: 'Start node-1 · Start node-3',
    database: 'nb',
  });
  expect(lost('frozen')?.fix).toBe('Resume node-1 · Resume node-3');
  expect(lost('unknown')?.fix).toBe('Restart node-1 · Restart node-3');
  expect(lost('candidate', 'cut')?.fix).toBe('Restart node-1 · Find out why node-3 does not reach the others');
});

test('a server that cannot vote is named, with the repair', () => {
  const { replicas, ...rest } = cluster(['up', 'up', 'up']);
  const impaired = {
    cause: 'cannot-write',
    message: 'node-2 cannot write: disk full',
    fix: 'Free space on node-2.',
  } as const;
  const one = { ...rest, replicas: replicas.map((each) => (each.node === 'node-2' ? { ...each, impaired } : each)) };
  expect(make()(one, 0)).toEqual([
    {
      code: 'replica/cannot-write',
      message: 'node-2 cannot write: disk full.',
      fix: 'Free space on node-2.',
      node: 'node-2',
      database: 'nb',
    },
  ]);
});

/** A database with these nodes, each with the recorded answer of its server. */
function recorded(answers: Readonly<Record<string, string>>): DatabaseView {
  const nodes = Object.keys(answers);
  const nodeAt = (address: string) => nodes.find((node) => address.includes(`.1${node.at(-1)}:`)) ?? null;
  const replicas = Object.entries(answers).map(([node, file]) => {
    const path = new URL(`../../../../../test/fixtures/ovn/cluster-status-nb-${file}.txt`, import.meta.url);
    const status = parseRaftClusterStatus(readFileSync(path, 'utf8'));
    const row = {
      model: 'clustered',
      connected: true,
      leads: status.role === 'leader',
      index: status.lastIndex,
      clusterId: status.clusterId,
      serverId: status.serverId,
    };
    return buildRaftReplica({
      node,
      clusterStatus: status,
      serverRow: row,
      findNodeByAddress: nodeAt,
      nodeState: 'running',
      disconnectedAddresses: [],
      answers: true,
      asking: false,
      isSocketClosed: false,
      nodeAnswers: true,
      lastAnswerAt: 1,
      isServerExpected: true,
      impaired: null,
      hasLeftCluster: false,
      memberRole: null,
    });
  });
  return database(replicas);
}

describe('a server that no longer exists but still has a vote', () => {
  test('is named if its node was removed, once this has lasted for a while', () => {
    // The leader lists a third server, which was on node-3.
    const view = recorded({ 'node-1': 'leader', 'node-2': 'follower' });
    const warnings = make();
    expect(codes(warnings, view, 0)).toEqual([]);
    expect(warnings(view, 2000)).toEqual([
      {
        code: 'replica/leftover',
        message: 'OVN NB still counts the vote of a removed server at 172.28.31.13 (fb82), so it can lose fewer nodes.',
        fix: 'Remove it, on node-1: `ovn-appctl -t /nb.ctl cluster/kick OVN_Northbound fb82`',
        remedies: [{ do: 'type', node: 'node-1', command: 'ovn-appctl -t /nb.ctl cluster/kick OVN_Northbound fb82' }],
        subjects: ['fb82', 'tcp:172.28.31.13:6643', '172.28.31.13'],
        database: 'nb',
      },
    ]);
    const lab = { state: 'complete', nodes: [], databases: [view] } as const;
    expect(computeVerdict(lab, 0)).toMatchObject({
      text: 'Cannot lose another node',
      detail: 'OVN NB still counts a removed server at 172.28.31.13',
    });
  });

  test('is named if its node has a new server', () => {
    const { replicas, ...rest } = cluster(['up', 'up', 'up']);
    const old = { id: '44a2', address: 'tcp:172.28.31.12:6643', node: 'node-2' };
    const rebuilt = { ...rest, replicas: replicas.map((one) => ({ ...one, servers: [...one.servers, old] })) };
    expect(make()(rebuilt, 0)).toMatchObject([
      {
        code: 'replica/leftover',
        message: 'OVN NB still counts the vote of an earlier server of node-2 (44a2), so it can lose fewer nodes.',
      },
    ]);
    const south = { ...rebuilt, id: 'sb', short: 'OVN SB' };
    expect(describeLeftoverServers([rebuilt, south])).toBe('OVN NB and OVN SB still count an earlier server of node-2');
  });

  test('is not assumed if a server only does not respond', () => {
    expect(describeLeftoverServers([cluster(['up', 'up', 'silent'])])).toBe('');
  });
});

test('an even number of voters', () => {
  const messages = (...states: 'up'[]) => make()(cluster(states), 0).map(({ code, message }) => `${code} ${message}`);
  expect(messages('up', 'up')).toEqual([
    'database/even-voters OVN NB has 2 voters and can lose 0, the same as with 1. An even number adds no fault tolerance.',
  ]);
  expect(messages('up', 'up', 'up', 'up')).toEqual([
    'database/even-voters OVN NB has 4 voters and can lose 1, the same as with 3. An even number adds no fault tolerance.',
  ]);
});

test('a server that was removed from the database but still runs', () => {
  const { replicas } = cluster(['up', 'up', 'up']);
  const kicked = replica(4, { kind: 'candidate', role: 'candidate', connected: false, term: 40 });
  const [warnings, view] = [make(), { ...cluster([]), replicas: [...replicas, kicked] }];
  expect(codes(warnings, view, 0), 'it may just have joined').toEqual([]);
  expect(codes(warnings, view, 3000)).toEqual(['replica/kicked node-4']);
});

test('a server that has left one database is named, unless its node has left them all', () => {
  const left = replica(4, { kind: 'none', votes: null, connected: null, status: 'not in the cluster' });
  const database = { ...cluster([]), replicas: [...cluster(['up', 'up', 'up']).replicas, left] };
  const warned = (isMember: boolean) =>
    listOvsdbWarnings({ lab: 'a', database, serverPaths: server, isMember: () => isMember }, () => true).map(
      ({ code }) => code,
    );
  expect([warned(true), warned(false)]).toEqual([['replica/kicked'], []]);
});

test('broken connections and disagreements only count if they last', () => {
  const warnings = make();
  const healthy = cluster(['up', 'up', 'up']);
  const replicas = healthy.replicas.map((one) =>
    one.node === 'node-3' ? { ...one, connections: ['->0001', '(->0002)'], leader: 'node-2' } : one,
  );
  const broken = { ...healthy, replicas };
  expect(codes(warnings, broken, 0)).toEqual([]);
  expect(codes(warnings, broken, 1500)).toEqual(['database/disagreement']);
  expect(codes(warnings, broken, 5000)).toEqual(['database/disagreement', 'replica/half-connected node-3']);
  expect(codes(warnings, healthy, 5001)).toEqual([]);
  expect(codes(warnings, broken, 5002)).toEqual([]);
});
