import { describe, expect, test } from 'vitest';
import { notReplicating, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { activeBackup, dqlite, type SyncCondition } from '../../test/fakes/shared/replicas.ts';
import { frozen, hanging, impairedBy, syncFrom, twoBackups } from '../../test/fakes/shared/states.ts';
import { corosync } from '../../test/fakes/shared/traits.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica, ReplicaSync } from '../model/replica.ts';
import {
  tallyActiveReplicas,
  getReplicationStatus,
  listPromotableReplicas,
  type ReplicationStatus,
} from './activity.ts';
import { getQuorum } from './quorum.ts';
import { computeVerdict } from './verdict.ts';

const following = (database: DatabaseView, node = 'node-2') => {
  const replica = database.replicas.find((one) => one.node === node);
  return replica === undefined ? null : getReplicationStatus(replica, database);
};

/** Servers that copy from node-1, with changes to their `sync`. */
function withSync(
  facts: Partial<ReplicaSync>,
  conditions: readonly SyncCondition[] = ['active', 'backup'],
): DatabaseView {
  const base = activeBackup(conditions);
  const replicas = base.replicas.map((one) =>
    one.sync === undefined ? one : { ...one, sync: { ...one.sync, ...facts } },
  );
  return { ...base, replicas };
}

describe('followingOf', () => {
  test('a backup is in sync if its source responds, is active and is connected', () => {
    expect(following(withSync({}))).toEqual({ state: 'follows', reason: '' });
    expect(following(withSync({ behind: 3 }))).toEqual({ state: 'behind', reason: '3 rows behind' });
    expect(following(withSync({ behind: 1 }))?.reason).toBe('1 row behind');
    expect(following(withSync({ behind: null }))?.state).toBe('follows');
  });

  test.each([
    [
      'its source is dead, even if sync-status says otherwise',
      withSync({}, ['dead', 'backup']),
      'node-1 does not respond',
    ],
    ['the server of its source is stopped', withSync({}, ['stopped', 'backup']), 'the server on node-1 is stopped'],
    ['its source is also a backup', activeBackup(['backup', 'backup', 'active'], 1), 'node-1 is not active'],
    ['its source is disconnected', withSync({}, ['cut', 'backup']), 'node-1 is disconnected'],
    ['it has no connection to its source', withSync({ connected: false }), 'no connection to node-1'],
    [
      'no node has the address of its source',
      withSync({ node: null, connected: false }),
      'no connection to tcp:172.28.31.11:6641',
    ],
    ['it copies from itself', withSync({ node: 'node-2' }), 'it copies from itself'],
  ])('a backup is not in sync if %s', (_name, database, why) => {
    expect(following(database)).toEqual({ state: 'outOfSync', reason: why });
  });

  test('the state is unknown if the connection is unknown or a response is missing', () => {
    expect(following(withSync({ connected: null }))?.state).toBe('unknown');
    expect(following(activeBackup(['active', 'silent']))).toBeNull();
    const asked = withSync({ node: null }, ['dead', 'backup']);
    const replicas = asked.replicas.map((one, i) => (i === 0 ? { ...one, asking: true as const } : one));
    expect(following({ ...asked, replicas })?.state).toBe('unknown');
  });

  test('with a virtual IP address as its source, exactly one server must be active', () => {
    const behind = (conditions: readonly SyncCondition[]) => following(withSync({ node: null }, conditions));
    expect(behind(['active', 'backup'])?.state).toBe('follows');
    expect(behind(['dead', 'backup'])).toEqual({ state: 'outOfSync', reason: 'no server is active' });
    expect(behind(['cut', 'backup', 'backup'])).toEqual({ state: 'outOfSync', reason: 'no server is active' });
    expect(following(withSync({ node: null }, ['cut', 'backup', 'active']))?.state).toBe('follows');
    const two = withSync({ node: null }, ['active', 'backup', 'active']);
    expect(following(two)).toEqual({ state: 'outOfSync', reason: 'node-1 and node-3 are active' });
  });
});

describe('quorumOf a database without votes', () => {
  test.each<[readonly SyncCondition[], string, string | null, readonly string[]]>([
    [['active', 'backup', 'backup'], 'quorum', 'node-1', ['node-1']],
    [['active', 'active', 'backup'], 'split', null, ['node-1', 'node-2']],
    [['cut', 'active', 'backup'], 'split', null, ['node-1', 'node-2']],
    [['dead', 'backup', 'backup'], 'no-leader', null, []],
    [['cut', 'backup'], 'no-leader', null, ['node-1']],
    [['dead', 'silent'], 'unknown', null, []],
    [['stopped', 'dead'], 'no-leader', null, []],
    [['stopped', 'silent'], 'unknown', null, []],
    [['stopped', 'backup'], 'no-leader', null, []],
    [['cut'], 'quorum', 'node-1', ['node-1']],
  ])('%j is %s', (conditions, state, leader, leaders) => {
    expect(getQuorum(activeBackup(conditions))).toMatchObject({
      state,
      leader,
      leaders,
      votes: false,
      voters: 0,
      needed: 0,
    });
  });

  test('an active server that stopped responding may still accept writes', () => {
    const base = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
    const hung = base.replicas.map((one, i) => (i === 0 ? { ...one, kind: 'unknown' as const, answers: false } : one));
    expect(getQuorum({ ...base, replicas: hung })).toMatchObject({ state: 'unknown', leader: null, canLose: 0 });
    const virtual = hung.map((one) => (one.sync === undefined ? one : { ...one, sync: { ...one.sync, node: null } }));
    expect(following({ ...base, replicas: virtual })).toEqual({
      state: 'outOfSync',
      reason: 'node-1 does not respond',
    });
  });

  test('the state is unknown until the first response', () => {
    const base = activeBackup(['dead', 'backup']);
    const asked = base.replicas.map((one, i) => (i === 0 ? { ...one, asking: true as const } : one));
    expect(getQuorum({ ...base, replicas: asked }).state).toBe('unknown');
  });

  test('can only lose the active server with automatic promotion and a backup that is in sync', () => {
    expect(getQuorum(activeBackup(['active', 'backup', 'backup'])).canLose).toBe(0);
    expect(getQuorum(activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' })).canLose).toBe(2);
    expect(getQuorum(activeBackup(['active', 'backup'], 2, { promotedBy: 'Pacemaker' })).canLose).toBe(0);
  });

  test('uses the number of needed votes that the software reports', () => {
    expect(getQuorum({ ...dqlite(['up', 'silent']), ...corosync }).state).toBe('lost');
    expect(getQuorum({ ...dqlite(['up', 'silent']), ...corosync, needed: 1 })).toMatchObject({
      state: 'quorum',
      needed: 1,
      canLose: 0,
    });
  });
});

describe('verdictOf databases without votes', () => {
  const lab = (databases: readonly DatabaseView[], count = 3) => ({
    state: 'complete' as const,
    nodes: Array.from({ length: count }, (_, i) => ({ name: `node-${i + 1}`, state: 'running' as const })),
    databases,
  });
  const sb = { id: 'sb', short: 'OVN SB', title: 'OVN Southbound' } as const;

  test('can only lose the backups of an active server', () => {
    const verdict = computeVerdict(lab([activeBackup(['active', 'backup', 'backup'])]), 0);
    expect(verdict).toMatchObject({
      text: 'Can lose only node-2 or node-3',
      detail: 'node-1 is active · promotion by hand',
      mark: 'ok',
      background: 'none',
      expendable: ['node-2', 'node-3'],
    });
    expect(verdict.databaseCells[0]).toMatchObject({
      statusText: '1 active, 2 backups · promotion by hand',
      leaderText: 'node-1 is active',
      severityColour: 'none',
    });
  });

  test('does not count a backup that is not in sync', () => {
    const one = activeBackup(['active', 'backup', 'backup']);
    const lost = one.replicas.map((r, i) =>
      i === 2 && r.sync !== undefined ? { ...r, sync: { ...r.sync, connected: false } } : r,
    );
    const cell = computeVerdict(lab([{ ...one, replicas: lost }]), 0).databaseCells[0];
    expect(cell).toMatchObject({
      statusText: '1 active, 1 of 2 backups in sync · promotion by hand',
      severityColour: 'warn',
    });
    expect(computeVerdict(lab([activeBackup(['active', 'backup'], 2)], 2), 0).databaseCells[0]).toMatchObject({
      statusText: '1 active, 0 of 1 backup in sync · promotion by hand',
      severityColour: 'warn',
    });
  });

  test('does not count an impaired backup, and says why in the second line', () => {
    const impaired = { cause: 'blocked', message: 'node-3 cannot take over: it is on standby' } as const;
    const base = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
    const without = (...nodes: readonly string[]) =>
      lab([{ ...base, replicas: base.replicas.map((one) => (nodes.includes(one.node) ? { ...one, impaired } : one)) }]);
    expect(computeVerdict(without('node-3'), 0)).toMatchObject({
      text: 'Can lose any 1 node',
      detail: impaired.message,
    });
    expect(computeVerdict(without('node-2', 'node-3'), 0)).toMatchObject({
      text: 'Can lose only node-2 or node-3',
      databaseCells: [
        { statusText: '1 active, 0 of 2 backups can take over · promotion by Pacemaker', severityColour: 'warn' },
      ],
    });
    const outOfSync = base.replicas.map((one) =>
      one.sync === undefined ? one : { ...one, sync: { ...one.sync, connected: false } },
    );
    expect(computeVerdict(lab([{ ...base, replicas: outOfSync }]), 0)).toMatchObject({
      text: 'Can lose only node-2 or node-3',
      detail: 'node-2 is not in sync: no connection to node-1; node-3 is not in sync: no connection to node-1',
    });
  });

  test('reports a split if two servers are active', () => {
    const split = activeBackup(['active', 'active', 'backup']);
    expect(computeVerdict(lab([split, { ...split, ...sb }]), 0)).toMatchObject({
      text: 'OVN NB and OVN SB are split',
      detail: 'node-1 and node-2 both accept writes',
      mark: 'danger',
      background: 'danger',
    });
    expect(computeVerdict(lab([split]), 0).databaseCells[0]).toMatchObject({
      statusText: '2 active · split',
      leaderText: 'node-1 and node-2 are active',
      severityColour: 'danger',
    });
  });

  test('reports that writes fail if no server is active, and who promotes one', () => {
    const none = activeBackup(['dead', 'backup', 'backup'], 1, { leaderlessSince: 0 });
    expect(computeVerdict(lab([none]), 940)).toMatchObject({
      text: 'OVN NB has no active copy',
      detail: 'No writes · promotion by hand',
      background: 'danger',
    });
    expect(computeVerdict(lab([none]), 940).databaseCells[0]).toMatchObject({
      statusText: 'none active · no writes',
      leaderText: 'none active for 0.94 s',
    });
    expect(computeVerdict(lab([activeBackup(['cut', 'backup', 'backup'])]), 0).databaseCells[0]).toMatchObject({
      statusText: '1 active · no writes',
      leaderText: 'node-1 is active but disconnected',
    });
  });

  test('handles databases that are active on different nodes, a single node, and automatic promotion', () => {
    const nb = activeBackup(['active', 'backup', 'backup']);
    const other = activeBackup(['backup', 'active', 'backup'], 2, sb);
    expect(computeVerdict(lab([nb, other]), 0)).toMatchObject({
      text: 'Can lose only node-3',
      detail: 'node-1 and node-2 are active · promotion by hand',
    });
    expect(computeVerdict(lab([activeBackup(['active'])], 1), 0).text).toBe('Single node, no redundancy');
    const managed = activeBackup(['active', 'backup'], 1, { promotedBy: 'Pacemaker' });
    expect(computeVerdict(lab([managed], 2), 0)).toMatchObject({ text: 'Can lose any 1 node', detail: '' });
  });
});

const withFirstTwo = (first: Partial<Replica>, second: Partial<Replica>) =>
  withReplicaOverrides(twoBackups(), { 'node-1': first, 'node-2': second });
const cascading = syncFrom('node-3', { cascades: true });

test.for<[ReplicationStatus['state'], why: string, primary: Partial<Replica>, own: Partial<Replica>]>([
  ['outOfSync', 'it is disconnected', {}, { cut: true }],
  ['outOfSync', 'it has no source', {}, syncFrom(null, { unset: true })],
  ['outOfSync', 'its link to node-1 is cut', {}, { ...syncFrom(null), cutFrom: ['node-1'] }],
  ['outOfSync', 'no connection to a source', {}, syncFrom(null, { from: '', connected: false })],
  ['outOfSync', 'no connection to tcp:virtual', {}, syncFrom(null, { connected: false })],
  ['outOfSync', 'no server is active', { cut: true }, syncFrom(null)],
  ['unknown', 'waiting for node-1', { ...hanging, asking: true }, {}],
  ['unknown', 'waiting for other servers', { ...hanging, asking: true }, syncFrom(null)],
  ['unknown', 'its connection is unknown', {}, syncFrom('node-1', { connected: null })],
  ['unknown', 'node-1 refuses to report its state', { ...hanging, refusesStatus: true }, {}],
  ['outOfSync', 'no connection to node-1', { ...hanging, refusesStatus: true }, notReplicating],
  ['outOfSync', 'node-1 does not respond', { ...hanging, refusesStatus: true, cut: true }, {}],
  ['outOfSync', 'node-1 does not respond', { leads: null }, {}],
  ['follows', '', {}, cascading],
  ['outOfSync', 'its source node-3 does not replicate', hanging, cascading],
  ['unknown', 'waiting for node-1', { ...hanging, asking: true }, cascading],
  ['behind', '1 row behind', {}, syncFrom('node-1', { behind: 1 })],
])('gives the reason for the state %s: %s', ([state, why, primary, own]) => {
  const view = withFirstTwo(primary, own);
  expect(view.replicas.map((one) => getReplicationStatus(one, view))[1]).toEqual({ state, reason: why });
});

test.for<[Partial<Replica>, boolean]>([
  [hanging, true],
  [{ kind: 'joining' }, true],
  [{ kind: 'candidate' }, true],
  [impairedBy('behind'), true],
  [impairedBy('cannot-write'), true],
  [{ cutFrom: ['node-1'] }, true],
  [{ cutFrom: ['node-1', 'node-3'] }, false],
  [{ cut: true }, false],
  [impairedBy('blocked'), false],
  [{ passedOver: 'Banned' }, false],
  [{ ...hanging, leads: true }, false],
  [frozen, false],
])('a backup with %j could be promoted: %s', ([own, expected]) => {
  expect(listPromotableReplicas(withFirstTwo({}, own)).some(({ node }) => node === 'node-2')).toBe(expected);
});

test('does not count a server without a known role as working, nor a spare as a member', () => {
  const view = withReplicaOverrides(twoBackups(), { 'node-2': { leads: null }, 'node-3': { kind: 'spare' } });
  expect(tallyActiveReplicas(view)).toMatchObject({ answering: 1, voting: ['node-1'], members: ['node-1', 'node-2'] });
});

test('blames no backup for a missing primary', () => {
  expect(tallyActiveReplicas(activeBackup(['dead', 'backup']))).toMatchObject({
    state: 'no-leader',
    impaired: [],
    disagreeing: [],
  });
});
