import { describe, expect, it } from 'vitest';
import type { Forming } from '../model/forming.ts';
import { explainServersDown } from './servers-down.ts';
import { buildVerdictInput, notReplicating, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import {
  activeBackup,
  cluster,
  dqlite,
  type SyncCondition,
  type VoterCondition,
} from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, membership, threeVoters, twoBackups } from '../../test/fakes/shared/states.ts';
import { ovsdbRaft } from '../../test/fakes/shared/traits.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LinkState } from '../model/link.ts';
import { createReplica, type ReplicaKind } from '../model/replica.ts';
import { canWrite, canWriteTo } from './can-write.ts';
import type { VerdictInput } from './verdict-types.ts';
import type { ObstacleCause } from './write-requirements.ts';
import { computeVerdict } from './verdict.ts';

const up = (count: number) => Array<VoterCondition>(count).fill('up');
const copies = (count: number): SyncCondition[] => ['active', ...Array<SyncCondition>(count - 1).fill('backup')];
const leaderless = { traits: { ...ovsdbRaft.traits, leaderless: true } } as const;

describe('clusters that were killed and written to', () => {
  const etcd = (votes: readonly VoterCondition[]) => cluster(votes, true, { id: 'etcd', short: 'etcd' });
  const patroni = (count: number) => activeBackup(copies(count), 1, { promotedBy: 'Patroni', promotesInSync: true });
  const sentinel = (votes: readonly VoterCondition[], needed = 2) =>
    cluster(votes, false, { ...leaderless, id: 'sentinel', short: 'Sentinel', withoutQuorum: 'freezes', needed });
  const valkey = (states = copies(3), facts: Partial<DatabaseView> = {}) =>
    activeBackup(states, 1, { promotedBy: 'Sentinel', promotesInSync: true, ...facts });
  const passOver = (database: DatabaseView, ...numbers: readonly number[]) =>
    withReplicaOverrides(
      database,
      Object.fromEntries(numbers.map((n) => [`node-${n}`, { passedOver: 'It is passed over' }])),
    );
  const others = 'Can lose only node-2 or node-3';
  const any = 'Can lose any 1 node';

  it.each<[string, VerdictInput, readonly number[], string | null, string]>([
    ['healthy Valkey', buildVerdictInput([sentinel(up(3)), valkey()]), [1], null, any],
    ['healthy Galera', buildVerdictInput([cluster(up(3), false, leaderless)]), [2], null, any],
    [
      'Patroni with one synchronous standby',
      buildVerdictInput([etcd(up(5)), passOver(patroni(5), 3, 4, 5)]),
      [1, 2],
      'no-successor',
      any,
    ],
    [
      'Patroni that is paused',
      buildVerdictInput([etcd(up(3)), passOver(patroni(3), 2, 3)]),
      [1],
      'no-successor',
      others,
    ],
    [
      'Patroni without etcd on the primary',
      buildVerdictInput([etcd(['silent', 'up', 'up']), patroni(3)]),
      [1],
      null,
      'Can lose only node-1',
    ],
    [
      'Valkey with replica-priority 0',
      buildVerdictInput([sentinel(up(3)), passOver(valkey(), 2, 3)]),
      [1],
      'no-successor',
      others,
    ],
    [
      'Valkey that needs its last replica',
      buildVerdictInput(
        [sentinel(['up', 'silent', 'up']), valkey(['active', 'silent', 'backup'], { needsFollowers: { count: 1 } })],
        ['node-2'],
      ),
      [3],
      'unconfirmed',
      'Cannot lose another node',
    ],
    [
      'Valkey with a replica that does not replicate',
      buildVerdictInput([sentinel(up(3)), withReplicaOverrides(valkey(), { 'node-3': notReplicating })]),
      [1],
      null,
      any,
    ],
    [
      'Valkey without Sentinel on the primary',
      buildVerdictInput([sentinel(['silent', 'up', 'up']), valkey()]),
      [1],
      null,
      any,
    ],
    [
      'Valkey without Sentinel on a replica',
      buildVerdictInput([sentinel(['up', 'silent', 'up']), valkey()]),
      [1],
      'no-promotion',
      'Can lose only node-2 or node-3',
    ],
    ['Valkey that needs all Sentinels', buildVerdictInput([sentinel(up(3), 3), valkey()]), [1], 'no-promotion', others],
    ['Valkey without a majority of Sentinels', buildVerdictInput([sentinel(up(3)), valkey()]), [2, 3], null, any],
    [
      'Galera without a majority',
      buildVerdictInput([cluster(['cut', 'silent', 'silent'], false, leaderless)]),
      [],
      'no-quorum',
      'OVN NB has no quorum',
    ],
  ])('%s', (_name, lab, lost, cause, text) => {
    const result = canWrite(
      lab,
      lost.map((n) => `node-${n}`),
    );
    expect([result.canWrite ? null : result.cause, computeVerdict(lab, 0).text]).toEqual([cause, text]);
  });

  it('does not complain of standbys that are passed over, unless all are', () => {
    const some = computeVerdict(buildVerdictInput([etcd(up(5)), passOver(patroni(5), 3, 4, 5)]), 0);
    expect(some).toMatchObject({ mark: 'ok', detail: '', healthy: true });
    const all = computeVerdict(buildVerdictInput([etcd(up(3)), passOver(patroni(3), 2, 3)]), 0);
    expect(all).toMatchObject({ mark: 'warn', detail: 'It is passed over' });
  });
});

describe('a part that changes need', () => {
  const lab = (part: object) =>
    buildVerdictInput([cluster(up(3), true, { parts: [{ name: 'northd', nodes: [], ...part }] })]);

  it('is a red headline if it works nowhere', () => {
    expect(computeVerdict(lab({ why: 'northd is paused' }), 0)).toMatchObject({
      text: 'Changes do not take effect',
      detail: 'northd is paused',
      background: 'danger',
      healthy: false,
    });
  });

  it('makes its only node indispensable', () => {
    expect(computeVerdict(lab({ nodes: ['node-2'] }), 0)).toMatchObject({
      text: 'Can lose only node-1 or node-3',
      detail: 'northd works only on node-2',
      mark: 'warn',
    });
    expect(computeVerdict(lab({ nodes: ['node-2', 'node-3'] }), 0)).toMatchObject({ margin: 1, mark: 'ok' });
  });

  it('is no alarm before it is known, or before a deploy has started it', () => {
    expect(computeVerdict(lab({ asking: true }), 0)).toMatchObject({ text: 'Checking…', detail: 'Waiting for northd' });
    const during = (part: object) => computeVerdict({ ...lab(part), state: 'forming' }, 0).mark;
    expect([during({ initial: true }), during({})]).toEqual(['run', 'danger']);
  });
});

describe('a manager that predicts', () => {
  const managed = activeBackup(copies(3), 1, { promotedBy: 'Pacemaker' });
  const stale = withReplicaOverrides(managed, { 'node-3': notReplicating });
  const choosing = (active: string) => ({ ...stale, predictions: [{ without: ['node-1'], active }] });

  it('takes a promise away, also for larger sets', () => {
    const fenced = { ...managed, predictions: [{ without: ['node-1'], fails: 'It would wait for fencing' }] };
    expect(canWriteTo(fenced, ['node-1', 'node-2'])).toMatchObject({ canWrite: false, cause: 'predicted' });
    expect(computeVerdict(buildVerdictInput([fenced]), 0)).toMatchObject({
      text: 'Can lose only node-2 or node-3',
      detail: 'It would wait for fencing',
      mark: 'warn',
      databaseCells: [{ severityColour: 'warn', statusText: '1 active, 2 backups · no failover' }],
    });
  });

  it('decides whether a stale copy matters', () => {
    expect(canWriteTo(stale, ['node-1'])).toMatchObject({ canWrite: false, isUncertain: true });
    expect(canWriteTo(choosing('node-2'), ['node-1'])).toEqual({ canWrite: true });
    expect(canWriteTo(choosing('node-3'), ['node-1'])).toEqual({
      canWrite: false,
      cause: 'bad-successor',
      database: 'nb',
      why: 'Pacemaker would promote node-3, but node-3 is not in sync: no connection to node-1',
    });
  });
});

it('cannot lose the leader while a voter that clients cannot use could be elected', () => {
  const refusing = withReplicaOverrides(cluster(up(5)), {
    'node-3': { refusesClients: 'clients cannot reach node-3' },
  });
  expect(canWriteTo(refusing, ['node-1'])).toMatchObject({
    canWrite: false,
    cause: 'bad-successor',
    isUncertain: true,
  });
  expect(canWriteTo(refusing, ['node-1', 'node-3']).canWrite).toBe(true);
  expect(computeVerdict(buildVerdictInput([refusing]), 0)).toMatchObject({
    expendable: ['node-2', 'node-3', 'node-4', 'node-5'],
    detail: 'node-3 could become the leader of OVN NB, but clients cannot reach node-3',
    mark: 'warn',
    databaseCells: [{ statusText: '5 of 5 voting · can lose 0' }],
  });
});

describe('the colour of a lab with one primary', () => {
  const byHand = activeBackup(copies(3));
  const colour = (...databases: readonly DatabaseView[]) => {
    const { mark, healthy } = computeVerdict(buildVerdictInput(databases), 0);
    return [mark, healthy];
  };

  it('is green while every standby can take over', () => {
    expect(colour(byHand)).toEqual(['ok', true]);
    expect(colour({ ...byHand, needsFollowers: { count: 1, among: ['node-2'] } })).toEqual(['ok', true]);
  });

  it('is amber if a standby is out of sync or refuses clients', () => {
    expect(colour(withReplicaOverrides(byHand, { 'node-3': notReplicating }))).toEqual(['warn', false]);
    expect(colour(withReplicaOverrides(byHand, { 'node-3': { refusesClients: 'node-3 refuses' } }))).toEqual([
      'warn',
      false,
    ]);
    const checked = { ...byHand, promotedBy: 'Sentinel', promotesInSync: true } as const;
    expect(colour(withReplicaOverrides(checked, { 'node-3': notReplicating }))).toEqual(['warn', false]);
  });

  it('is green if the other nodes are only clients, but amber beside a stand-by that cannot take over', () => {
    expect(colour(withReplicaOverrides(activeBackup(copies(2)), { 'node-2': { kind: 'none' } }))).toEqual(['ok', true]);
    expect(colour(dqlite(['up', 'up'], true, ['voter', 'stand-by']))).toEqual(['warn', true]);
  });

  it('is amber if its manager has stopped promoting', () => {
    expect(colour(cluster(up(3), true, { id: 'corosync', protocol: 'corosync' }), byHand)[0]).toBe('warn');
  });
});

it('keeps its margin beside a warning, but is only green if that is a hint', () => {
  const beside = (code: `${string}/${string}`) =>
    computeVerdict(
      { ...buildVerdictInput([cluster(up(3))]), warnings: [{ code, message: 'No packet reaches 10.0.0.1. It runs.' }] },
      0,
    );
  const text = 'Can lose any 1 node';
  expect(beside('tunnel/down')).toMatchObject({
    text,
    detail: 'No packet reaches 10.0.0.1',
    mark: 'warn',
    healthy: false,
  });
  expect(beside('database/even-voters')).toMatchObject({ text, detail: '', mark: 'ok', healthy: true });
});

it('has the margin of 50 voters, for which no search through all sets would end', () => {
  const predictions = up(50).map((_, at) => ({ without: [`node-${at + 1}`], active: at === 0 ? 'node-2' : 'node-1' }));
  const managed = activeBackup(copies(50), 1, { id: 'sb', promotedBy: 'Pacemaker', predictions });
  expect(computeVerdict(buildVerdictInput([cluster(up(50)), managed]), 0).text).toBe('Can lose any 24 nodes');
});

it.each([
  [{ kind: 'gone', answers: false }, 'not running'],
  [{ kind: 'frozen', answers: false }, 'paused'],
  [{ cut: true }, 'disconnected'],
] as const)('the outage is certain if the only copy has %j and a client still runs', (facts, how) => {
  const client = { kind: 'none', leads: null, role: null } as const;
  const database = withReplicaOverrides(activeBackup(copies(2)), { 'node-1': facts, 'node-2': client });
  expect(computeVerdict(buildVerdictInput([database]), 0)).toMatchObject({
    mark: 'danger',
    detail: `node-1 has the only copy, and is ${how}`,
  });
});

it('credits no node with the only copy of a database that the user has not created yet', () => {
  const none = { kind: 'none', leads: null, role: null } as const;
  const gone = { ...none, kind: 'gone', answers: false } as const;
  const database = withReplicaOverrides(activeBackup(copies(2)), { 'node-1': gone, 'node-2': none });
  const forming = { isAddition: false, steps: [], nodes: [], next: { title: '' } } as unknown as Forming;
  const explain = (facts: object) => explainServersDown(database, { ...buildVerdictInput([database]), ...facts });
  expect([explain({}), explain({ forming })].map((text) => text?.includes('only copy'))).toEqual([true, false]);
});

describe('a database whose servers were all down before the first poll', () => {
  const neverObserved = (kinds: readonly ReplicaKind[]): DatabaseView => ({
    ...cluster(up(kinds.length)),
    replicas: kinds.map((kind, at) =>
      createReplica({ node: `node-${at + 1}`, kind, source: '', observedAt: null, answers: false }),
    ),
  });

  it.each([[['stopped', 'stopped', 'stopped']], [['gone', 'stopped', 'frozen']]] as const)(
    'is red with %j',
    (kinds) => {
      expect(computeVerdict(buildVerdictInput([neverObserved(kinds)]), 0)).toMatchObject({
        mark: 'danger',
        detail: 'No server of OVN NB is running',
      });
    },
  );

  it.each([[['stopped', 'stopped', 'unknown']], [['gone', 'gone', 'gone']]] as const)('is unknown with %j', (kinds) => {
    const stoppedNodes = kinds.flatMap((kind, at) => (kind === 'gone' ? `node-${at + 1}` : []));
    expect(canWrite(buildVerdictInput([neverObserved(kinds)], stoppedNodes), [])).toMatchObject({ cause: 'unknown' });
  });

  it('is no outage while a run may still start the servers', () => {
    const lab = { ...buildVerdictInput([neverObserved(['stopped', 'stopped'])]), state: 'forming' } as const;
    expect(canWrite(lab, [])).toMatchObject({ cause: 'unknown' });
  });
});

describe('a manager whose own links are cut', () => {
  const data = activeBackup(['backup', 'backup', 'active'], 3, byPacemaker);
  /** The manager loses the primary, while replication still works. */
  const isolated = (manager: DatabaseView) =>
    buildViewWithLinkFaults([manager, data], partitionFaults([3], [1, 2], { port: 6643 }));

  it('has no successor in a backup outside its quorum', () => {
    const five = cluster(up(5), true, { id: 'corosync', short: 'Corosync', protocol: 'corosync' });
    const without = (links: readonly LinkState[]) =>
      canWrite(buildViewWithLinkFaults([five, twoBackups(byPacemaker)], links), ['node-1']);
    const third = partitionFaults([3], [1, 2, 4, 5], { port: 6643 });
    const lab = buildViewWithLinkFaults(
      [five, withReplicaOverrides(twoBackups(byPacemaker), { 'node-2': { passedOver: 'Banned' } })],
      third,
    );
    expect(without(third)).toEqual({ canWrite: true });
    expect(canWrite(lab, ['node-1'])).toMatchObject({
      cause: 'no-successor',
      why: 'No backup of OVN NB is in the quorum of Corosync',
    });
  });

  it('stops a primary outside its quorum, unless it is configured otherwise', () => {
    const writes = (facts: Partial<DatabaseView>) => canWrite(isolated(membership(facts)), []);
    expect(writes({})).toMatchObject({ cause: 'outage', why: 'node-3 is cut off from the quorum of Corosync' });
    expect([writes({ withoutQuorum: 'freezes' }).canWrite, writes({ withoutQuorum: 'continues' }).canWrite]).toEqual([
      true,
      true,
    ]);
  });

  it('only needs to reach one voter of the quorum if the voters are a separate store', () => {
    const store = threeVoters({ id: 'store', short: 'Store', traits: { ...ovsdbRaft.traits, manager: 'Pacemaker' } });
    expect(canWrite(buildViewWithLinkFaults([store, data], linkFaultBetween(1, 3, { port: 6643 })), [])).toEqual({
      canWrite: true,
    });
    expect(canWrite(isolated(store), [])).toMatchObject({
      why: 'node-3 is cut off from the quorum of Store',
    });
  });
});

it.for<[ObstacleCause, why: string, DatabaseView[], lost: string[]]>([
  ['unknown', 'No database was observed yet', [], []],
  ['unknown', 'The state of OVN NB is not known', [cluster(['silent'])], []],
  ['electing', 'OVN NB has no leader', [cluster(up(3), false)], []],
  ['split', 'OVN NB is split: node-1 and node-2 accept writes', [activeBackup(['active', 'active'])], []],
  ['no-active', 'OVN NB has no active copy', [activeBackup(['dead', 'backup'])], []],
  ['no-quorum', 'OVN NB needs 1 of 1 vote', [cluster(up(1))], ['node-1']],
  ['by-hand', 'node-1 is active · promotion by hand', [twoBackups()], ['node-1']],
  ['unconfirmed', 'Commits wait for 2 backups', [twoBackups({ needsFollowers: { count: 2 } })], ['node-3']],
  [
    'no-successor',
    'Pacemaker needs 2 backups of OVN NB to promote one',
    [twoBackups({ ...byPacemaker, successorsNeeded: 2 })],
    ['node-1', 'node-2'],
  ],
  [
    'no-promotion',
    'Corosync needs 2 of 3 votes to promote a copy',
    [membership({ withoutQuorum: 'freezes' }), twoBackups(byPacemaker)],
    ['node-1', 'node-2'],
  ],
])('explains %s: %s', ([cause, why, databases, lost]) => {
  expect(canWrite(buildVerdictInput(databases), lost)).toMatchObject({ canWrite: false, cause, why });
});
