import { expect, test } from 'vitest';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { buildLxdEvidence } from '../../../../test/fakes/products/lxd-evidence.ts';
import { assessCluster, type AssessmentFacts } from './assessment.ts';
import { clusterDefaults } from './cluster-config.ts';
import type { DaemonFacts, LxdServer } from './database-view.ts';
import { ProblemDebouncer } from '../../../core/observers/problem-debouncer.ts';
import type { RaftNode } from './raft-node.ts';
import { dqliteReplication } from '../traits.ts';

const addressOf = (n: number) => `172.28.31.1${n}:8443`;
const raftOf = (...addresses: readonly string[]): readonly RaftNode[] =>
  addresses.map((address, i) => ({ id: String(i + 1), address, role: 'voter' }));
const three = raftOf(addressOf(1), addressOf(2), addressOf(3));
const rowsOf = (raft: readonly RaftNode[]) =>
  raft.map(({ address }, i) => ({ name: `node-${i + 1}`, address, state: 0 }));

/** Node `n`, whose list contains these servers, and which follows the first of them. */
function server(
  n: number,
  raft: readonly RaftNode[],
  more: Partial<DaemonFacts> & { readonly serves?: false } = {},
): LxdServer {
  const labels = { 'io.quorate.addresses': JSON.stringify({ mgmt: `172.28.31.1${n}` }) };
  const attached = [{ network: 'mgmt' }];
  const node = { node: `node-${n}`, state: 'running', labels, attachedNetworks: attached } as unknown as FoundNode;
  const dqlite = { leader: raft[0]?.address ?? null, hasStableLeader: true, servers: raft };
  const address = addressOf(n);
  const self = raft.find((one) => one.address === (more.address ?? address)) ?? null;
  const daemon = {
    answers: true,
    hasNoListener: false,
    isDatabaseResponsive: true,
    lastAnswerAt: 1,
    address,
    raftServers: raft,
    ownRaftServer: self,
    dqliteStatus: dqlite,
    raftMetadata: null,
    ...more,
  };
  return { node, api: { source: '', observedAt: 1, answers: more.serves !== false }, daemon };
}

function assessed(servers: readonly LxdServer[], more: Partial<AssessmentFacts> = {}) {
  const about = { id: 'dqlite', title: '', short: 'dqlite', ...dqliteReplication, electionTimer: null } as const;
  const facts = {
    labName: 'a',
    config: clusterDefaults,
    product: 'LXD',
    databaseInfo: about,
    servers,
    memberRows: rowsOf(three),
    members: null,
    evidence: buildLxdEvidence(),
    dataFolder: '/db',
    now: 0,
  };
  const unreachable = new Set<string>();
  const { reportedDatabase, database } = assessCluster({
    ...facts,
    unreachableAddresses: unreachable,
    debouncer: new ProblemDebouncer(),
    ...more,
  });
  const { state, voters, answering, canLose, impaired } = getQuorum(database);
  const follows = reportedDatabase.replicas.map(({ leader }) => leader);
  const kinds = reportedDatabase.replicas.map(({ kind, role }) => `${kind} ${role ?? ''}`);
  return { state, voters, answering, canLose, impaired, follows, kinds, outage: database.outage };
}

test('a member whose address was changed with `cluster edit` is found by the address that it reports', () => {
  const moved = '172.28.31.33:8443';
  const raft = raftOf(moved, addressOf(2), addressOf(3));
  const servers = [server(1, raft, { address: moved }), server(2, raft), server(3, raft)];
  expect(assessed(servers, { memberRows: rowsOf(raft) })).toMatchObject({
    state: 'quorum',
    voters: 3,
    answering: 3,
    canLose: 1,
    follows: ['node-1', 'node-1', 'node-1'],
    kinds: ['leader leader', 'voter voter', 'voter voter'],
  });
});

test('a member that was removed while it was down is shown as removed, although it does not know', () => {
  const left = raftOf(addressOf(1), addressOf(2));
  const servers = [server(1, left), server(2, left), server(3, three, { dqliteStatus: null })];
  expect(assessed(servers, { memberRows: rowsOf(left) })).toMatchObject({
    state: 'quorum',
    voters: 2,
    answering: 2,
    kinds: ['leader leader', 'voter voter', 'none removed'],
  });
  // A new member is in the table of members before the leader's list is read.
  expect(assessed(servers).kinds[2]).toBe('voter voter');
});

test('a server that counts in Raft but is not in the table of members is a leftover', () => {
  const servers = [server(1, three), server(2, three), server(3, three)];
  expect(assessed(servers, { memberRows: rowsOf(three.slice(0, 2)) }).kinds[2]).toBe('voter leftover');
  expect(assessed(servers, { memberRows: null }).kinds[2]).toBe('voter voter');
});

test('the vote of a member that waits for the upgrade of others counts, although it serves no requests', () => {
  const servers = [server(1, three), server(2, three), server(3, three, { serves: false })];
  const rows = rowsOf(three).map((row, i) => ({ ...row, schema: i === 2 ? 77 : 73, api_extensions: 450 }));
  expect(assessed(servers, { memberRows: rows })).toMatchObject({
    state: 'quorum',
    voters: 3,
    answering: 3,
    canLose: 1,
    impaired: [],
  });
});

test('clients cannot write until one member serves requests, although the database has its majority', () => {
  const starting = [1, 2, 3].map((n) => server(n, three, { serves: false }));
  expect(assessed(starting).outage).toEqual({ why: 'LXD is still starting on all members' });
  expect(assessed([server(1, three), ...starting.slice(1)]).outage).toBeUndefined();
  const asked = starting.map((one) => ({ ...one, api: { ...one.api, asking: true as const } }));
  expect(assessed(asked).outage).toBeUndefined();
});

test('a server whose dqlite hangs does not respond, although its API still does', () => {
  const servers = [server(1, three), server(2, three), server(3, three, { isDatabaseResponsive: false })];
  expect(assessed(servers)).toMatchObject({
    answering: 2,
    canLose: 0,
    kinds: [expect.anything(), expect.anything(), 'unknown voter'],
  });
});

test('a disconnected node responds, although its dqlite server cannot be asked', () => {
  const cut = server(3, three, { isDatabaseResponsive: false, dqliteStatus: null });
  const servers = [server(1, three), server(2, three), { ...cut, node: { ...cut.node, attachedNetworks: [] } }];
  expect(assessed(servers)).toMatchObject({
    answering: 2,
    kinds: [expect.anything(), expect.anything(), 'voter voter'],
  });
});

test('a voter that the leader cannot reach does not count', () => {
  const servers = [server(1, three), server(2, three), server(3, three)];
  expect(assessed(servers, { unreachableAddresses: new Set([addressOf(3)]) })).toMatchObject({
    state: 'quorum',
    voters: 3,
    answering: 2,
    canLose: 0,
    impaired: ['node-3 does not respond to the leader, node-1'],
  });
  // If the leader reaches nobody, the others are about to elect another one.
  expect(assessed(servers, { unreachableAddresses: new Set([addressOf(2), addressOf(3)]) }).canLose).toBe(0);
});

test.each([1, 3])('node-%i in a cluster of its own is left out, and the others stay the cluster', (alone) => {
  const [first, second] = [1, 2, 3].filter((n) => n !== alone);
  const raft = raftOf(...[first ?? 0, second ?? 0, alone].map(addressOf));
  const servers = [1, 2, 3].map((n) => server(n, n === alone ? raftOf(addressOf(n)) : raft));
  const { kinds, ...quorum } = assessed(servers);
  expect(quorum).toMatchObject({ state: 'quorum', voters: 3, answering: 2, canLose: 0, impaired: [] });
  expect(kinds[alone - 1]).toBe('spare leader');
});
