import { describe, expect, it } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { database, replica } from '../../test/fakes/shared/replicas.ts';
import { valkeyWithSentinel } from '../../test/fakes/shared/sentinel.ts';
import type { Replica, StoredMembership } from '../model/replica.ts';
import { listRepairs } from './repairs.ts';
import { describeStaleServers, listStaleServers } from './stale-membership.ts';

/** `12s3` has the voters node-1 and node-2, and the spare node-3. */
const stored = (members: string, clusterId: string | null = null, idPrefix = ''): StoredMembership => ({
  clusterId,
  servers: [...members.matchAll(/(s?)(\d)/g)].map(([, spare, n]) => ({
    id: `${idPrefix}${n}`,
    address: `10.0.0.${n}`,
    node: `node-${n}`,
    role: spare ? 'spare' : 'voter',
  })),
});
const down = (files: Replica['stored']) => ({ kind: 'gone', answers: false, leads: null, stored: files }) as const;
const leader = (files: StoredMembership) =>
  ({ kind: 'leader', leads: true, servers: files.servers, stored: files }) as const;
const follower = (of = 1) => ({ leader: `node-${of}` });
const toDatabase = (states: readonly object[]) => database(states.map((state, i) => replica(i + 1, state)));
const judge = (...states: readonly object[]) =>
  listStaleServers({ databases: [toDatabase(states)] })
    .map(({ node, ownQuorum, otherQuorum }) => `${node}: ${ownQuorum.join() || 'no quorum'} / ${otherQuorum.join()}`)
    .map((line) => line.replaceAll('node-', ''));

describe('finds the servers that could form a second cluster', () => {
  const oldVoters = ['2: 2,3 / 1', '3: 2,3 / 1'];

  it.for([
    ['dropped them', stored('1'), stored('123')],
    ['made them spares', stored('1s2s3'), stored('123')],
    ['created a new cluster', stored('1', 'new'), stored('123', 'old')],
  ] as const)('after a recovery that %s', ([, now, before]) => {
    expect(judge(leader(now), down(before), down(before))).toEqual(oldVoters);
  });

  it('finds old voters that were dropped at different times', () => {
    expect(judge(leader(stored('1')), down(stored('123')), down(stored('1234')), down('none'))).toContain('2: 2,3 / 1');
  });

  it('finds old voters that are only cut off', () => {
    const cut = { cut: true, connected: false, stored: stored('123') };
    expect(judge(leader(stored('1')), cut, cut)).toEqual(oldVoters);
  });

  it('finds the old voter that is down while another one runs again', () => {
    const candidate = { kind: 'candidate', connected: false, stored: stored('123') };
    expect(judge(leader(stored('1')), candidate, down(stored('123')))).toEqual(['3: 2,3 / 1']);
  });

  it('on both sides if nothing runs', () => {
    expect(judge(down(stored('1')), down(stored('123')), down(stored('123')))).toEqual(['1: 1 / 2,3', ...oldVoters]);
  });

  it('if the recovered server is down, and the old cluster runs', () => {
    expect(judge(down(stored('1')), leader(stored('123')), follower(2))).toEqual(['1: 1 / 2,3']);
  });

  it('by assuming the worst of unlisted servers whose files cannot be read', () => {
    expect(judge(leader(stored('1')), down('unreadable'), down('unreadable'))).toEqual(oldVoters);
  });
});

it.for([
  ['was removed', stored('12'), stored('123')],
  ['has another cluster id', stored('123', 'new'), stored('123', 'old')],
  ['has another id than the one that is listed', stored('123', null, 'new'), stored('123')],
] as const)('reports a single server that %s, but no second cluster', ([, now, before]) => {
  expect(judge(leader(now), follower(), down(before))).toEqual(['3: no quorum / 1,2']);
});

it.for<[string, readonly object[]]>([
  ['a minority is down', [leader(stored('123')), follower(), down(stored('123'))]],
  ['the leader has not noticed its loss', [leader(stored('123')), down(stored('123')), down(stored('123'))]],
  ['all are down', [down(stored('123')), down(stored('123')), down(stored('123'))]],
  ['files cannot be read', [leader(stored('123')), follower(), down('unreadable')]],
  ['the others have never joined', [leader(stored('1')), down('none'), down('none')]],
  ['a member was added meanwhile', [leader(stored('1234')), follower(), down(stored('123')), follower()]],
  [
    'spares have taken over the votes, one by one',
    [leader(stored('1s2s345')), down(stored('123s4s5')), down(stored('1s234s5')), follower(), follower()],
  ],
  ['a removal was not committed', [leader(stored('1s23')), down(stored('123')), down(stored('123'))]],
])('finds nothing if %s', ([, states]) => {
  expect(judge(...states)).toEqual([]);
});

it('says what a start would do, and only as certainly as it is known', () => {
  const describeFirst = (files: Replica['stored']) => {
    const [first] = listStaleServers({ databases: [toDatabase([leader(stored('1')), down(files), down(files)])] });
    return first && describeStaleServers([first]);
  };
  expect(describeFirst(stored('123'))).toBe(
    'node-2 does not belong to the cluster that runs on node-1. With node-3, it would form a second cluster of OVN NB, whose writes node-1 never sees',
  );
  expect(describeFirst('unreadable')).toContain('its files cannot be read. With node-3, it may form');
});

it('offers to start only the stopped nodes that still belong to the cluster', () => {
  const states = [leader(stored('124')), follower(), down(stored('123')), down(stored('124'))];
  expect(listRepairs(buildVerdictInput([toDatabase(states)], ['node-3', 'node-4']), [])).toEqual([
    { do: 'start', nodes: ['node-4'] },
  ]);
});

it.for([
  ['a promotion by hand', 4, 'node-1', ['node-1', 'node-3']],
  ['a new monitor, whose term starts again', 0, 'node-1', ['node-1', 'node-3']],
  ['a failover', 5, 'node-1', []],
  ['no change of the primary', 4, 'node-2', []],
] as const)('finds the monitors that would undo %s', ([, term, node, expected]) => {
  const [valkey, sentinel] = valkeyWithSentinel(['dead', 'active', 'dead'], 2);
  const stopped = { stored: { clusterId: null, servers: [], primary: { node, term: 4 } } };
  const monitors = withReplicaOverrides(sentinel, { 'node-1': stopped, 'node-2': { term }, 'node-3': stopped });
  expect(listStaleServers({ databases: [valkey, monitors] }).map((server) => server.node)).toEqual(expected);
});

it.for([
  ['disagree in one term', 4, ['node-1', 'node-2', 'node-3']],
  ['know of a later failover', 5, []],
] as const)('compares stopped monitors that %s', ([, term, expected]) => {
  const [valkey, sentinel] = valkeyWithSentinel(['dead', 'dead', 'dead'], 1);
  const naming = (node: string, ownTerm: number) => ({
    stored: { clusterId: null, servers: [], primary: { node, term: ownTerm } },
  });
  const monitors = withReplicaOverrides(sentinel, {
    'node-1': naming('node-1', 4),
    'node-2': naming('node-2', term),
    'node-3': naming('node-1', 4),
  });
  expect(listStaleServers({ databases: [valkey, monitors] }).map((server) => server.node)).toEqual(expected);
});
