import { expect, test } from 'vitest';
import { buildDqliteReplica, type DqliteReplicaFacts } from './replica.ts';

const raft = [1, 2, 3, 4].map((n) => ({
  id: String(n),
  address: `172.28.31.1${n}:8443`,
  role: n === 4 ? 'stand-by' : 'voter',
}));
const facts = (n: number, more: Partial<DqliteReplicaFacts> = {}): DqliteReplicaFacts => ({
  node: `node-${n}`,
  state: 'running',
  detachedAddresses: [],
  answers: true,
  asking: false,
  lastAnswerAt: 7,
  raftServers: raft,
  ownRaftEntry: raft[n - 1] ?? null,
  dqliteStatus: { leader: '172.28.31.11:8443', hasStableLeader: true, servers: raft },
  electionState: { term: 3, vote: '1' },
  isJoinPending: false,
  findNodeByAddress: (address) => `node-${Number(/\.1(\d):/.exec(address)?.[1])}`,
  ...more,
});

test('combines what a node, its dqlite server and its files report', () => {
  expect(buildDqliteReplica(facts(1))).toMatchObject({
    kind: 'leader',
    role: 'leader',
    leads: true,
    votes: true,
    term: 3,
    leader: 'node-1',
    vote: 'node-1',
    serverId: '1',
    address: '172.28.31.11:8443',
    connected: null,
    index: null,
    observedAt: 7,
    answers: true,
  });
  expect(buildDqliteReplica(facts(2))).toMatchObject({ kind: 'voter', role: 'voter', leads: false, leader: 'node-1' });
  expect(buildDqliteReplica(facts(4))).toMatchObject({ kind: 'standby', role: 'stand-by', votes: false });
  const spare = { ...raft[3]!, role: 'spare' };
  expect(buildDqliteReplica(facts(4, { ownRaftEntry: spare }))).toMatchObject({
    kind: 'spare',
    role: 'spare',
    votes: false,
  });
});

test('a dqlite server that does not respond or knows no leader reports none', () => {
  expect(buildDqliteReplica(facts(1, { dqliteStatus: null }))).toMatchObject({
    kind: 'voter',
    role: 'voter',
    leads: null,
    leader: null,
  });
  const none = { leader: null, hasStableLeader: false, servers: raft };
  expect(buildDqliteReplica(facts(1, { dqliteStatus: none }))).toMatchObject({
    kind: 'voter',
    leads: false,
    leader: null,
  });
});

test('a node that does not respond keeps its role, and its kind says why it does not', () => {
  const silent = { answers: false, dqliteStatus: null };
  const kind = (state: DqliteReplicaFacts['state']) => buildDqliteReplica(facts(2, { ...silent, state })).kind;
  expect((['paused', 'stopped', 'gone', 'running', 'unreachable'] as const).map(kind)).toEqual([
    'frozen',
    'gone',
    'gone',
    'unknown',
    'unknown',
  ]);
  expect(buildDqliteReplica(facts(2, { ...silent, isDaemonStopped: true })).kind).toBe('stopped');
  expect(buildDqliteReplica(facts(2, silent))).toMatchObject({
    role: 'voter',
    votes: true,
    answers: false,
    leads: null,
  });
});

test('a node outside of a cluster has no copy, and one that is joining is shown as such', () => {
  const alone = { raftServers: [], ownRaftEntry: null, dqliteStatus: null };
  expect(buildDqliteReplica(facts(3, alone))).toMatchObject({
    kind: 'none',
    role: null,
    votes: false,
    term: null,
    serverId: null,
  });
  expect(buildDqliteReplica(facts(3, { ...alone, isJoinPending: true })).kind).toBe('joining');
  expect(buildDqliteReplica(facts(3, { ...alone, raftServers: null }))).toMatchObject({ kind: 'unknown', votes: null });
});

test('a node is disconnected if it lacks the network of its Raft address', () => {
  expect(buildDqliteReplica(facts(2, { detachedAddresses: ['172.28.31.12'] })).cut).toBe(true);
  expect(buildDqliteReplica(facts(2, { detachedAddresses: ['172.28.32.12'] })).cut).toBeUndefined();
});
