import { expect, it } from 'vitest';
import { withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster, dqlite } from '../../test/fakes/shared/replicas.ts';
import {
  byPacemaker,
  hanging,
  membership,
  noReplica,
  threeVoters,
  twoBackups,
} from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import type { LinkState } from '../model/link.ts';
import { findForecastDatabase, forecastPartitionSide } from './side-forecast.ts';

/** What the sides `node-1` and `node-2, node-3` say, or others. */
function said(database: DatabaseView, [a, b]: [number[], number[]] = [[1], [2, 3]]): string[] {
  const view = buildViewWithLinkFaults([database], partitionFaults(a, b));
  return [a, b].map((side) => {
    const nodes = side.map((number) => `node-${number}`);
    const { roleSummary, writes, reads } = forecastPartitionSide(view, view.databases[0] ?? database, nodes);
    return `${roleSummary}: ${writes.text}. ${reads.text}`;
  });
}

it('lets only the side with the majority write, after an election if the leader is on the other', () => {
  const raft = cluster(['up', 'up', 'up']);
  const minority = 'has no quorum: Cannot write. Reads: not known';
  expect(said(raft, [[1, 2], [3]])).toEqual(['has the quorum: Can write. Can read', minority]);
  expect(said(raft)).toEqual([minority, 'has the quorum: Can write after an election. Reads: not known']);
});

it('says that the writes of an active copy that is cut off are at risk', () => {
  expect(said(activeBackup(['active', 'backup', 'backup']))).toEqual([
    'has the active server: Can write, but the writes are at risk. Can read',
    'has no active copy: Cannot write. Reads: not known',
  ]);
});

it('lets nobody write if commits wait for a copy beyond the cut', () => {
  const [own] = said(activeBackup(['active', 'backup', 'backup'], 1, { needsFollowers: { count: 1 } }));
  expect(own).toBe('has the active server: Cannot write. Can read');
});

it('does not say that writes fail while a component is still being polled', () => {
  const parts = [{ name: 'northd', nodes: [], asking: true }] as const;
  const [own] = said(activeBackup(['active', 'backup', 'backup'], 1, { parts }));
  expect(own).toBe('has the active server: Writes: not known. Can read');
});

it('puts the writes of both sides of a split at risk', () => {
  const split = 'has its own active copy: Can write, but the writes are at risk. Can read';
  expect(said(activeBackup(['active', 'active', 'backup']))).toEqual([split, split]);
});

it('names the database in a lab with several, since a side can have the quorum of another', () => {
  const nb = cluster(['up', 'up', 'up']);
  const view = buildViewWithLinkFaults([nb, { ...nb, id: 'sb', short: 'OVN SB' }], partitionFaults([1, 2], [3]));
  expect(forecastPartitionSide(view, view.databases[0] ?? nb, ['node-3']).roleSummary).toBe('has no quorum of OVN NB');
});

const thirdAlone = partitionFaults([1, 2], [3]);
const on = (view: LabView, ...side: readonly string[]) =>
  forecastPartitionSide(view, findForecastDatabase(view) ?? expect.fail('no database'), side);

it.for<[string, DatabaseView[], readonly LinkState[]]>([
  ['a leader with its majority', [threeVoters()], thirdAlone],
  ['a primary that reaches all backups', [twoBackups()], linkFaultBetween(2, 3)],
  ['a primary in the quorum of its manager', [membership(), twoBackups(byPacemaker)], thirdAlone],
  [
    'a leader beside another database that fails',
    [threeVoters(), threeVoters({ id: 'sb', outage: { why: 'Full' } })],
    thirdAlone,
  ],
])('has no reservation about %s', ([, databases, links]) => {
  expect(on(buildViewWithLinkFaults(databases, links), 'node-1', 'node-2')).toMatchObject({
    writes: { mark: 'ok', text: 'Can write', reason: '' },
    reads: { mark: 'ok', text: 'Can read', reason: '' },
  });
});

it.for<[string, DatabaseView[]]>([
  ['a person promotes', [membership(), twoBackups()]],
  ['the manager has no votes', [twoBackups(byPacemaker)]],
  ['the manager ignores its quorum', [membership({ withoutQuorum: 'continues' }), twoBackups(byPacemaker)]],
  ['the manager does not need that quorum', [membership(), twoBackups({ ...byPacemaker, promotionNeeds: [] })]],
])('expects that a backup beyond the cut could be promoted if %s', ([, databases]) => {
  expect(on(buildViewWithLinkFaults(databases, thirdAlone), 'node-1').writes).toMatchObject({
    mark: 'warn',
    reason: 'node-3 does not get them',
  });
});

it.for<[string, DatabaseView, readonly LinkState[]]>([
  ['OVN NB needs 2 of 3 votes', threeVoters(), thirdAlone],
  ['It does not reach the leader, node-1', threeVoters(), linkFaultBetween(1, 3)],
  ['It reaches no server of OVN NB', cluster(['up', 'up', 'silent']), thirdAlone],
  ['It reaches no server of OVN NB', withReplicaOverrides(twoBackups(), { 'node-3': noReplica }), thirdAlone],
  ['It reaches no active copy', twoBackups(), thirdAlone],
  [
    'Commits wait for a backup',
    withReplicaOverrides(activeBackup(['active', 'backup', 'active']), { 'node-3': { commitsWait: true } }),
    thirdAlone,
  ],
  ['Disk full', threeVoters({ outage: { why: 'Disk full' } }), linkFaultBetween(2, 3)],
])('says why a client cannot write: %s', ([why, view, links]) => {
  expect(on(buildViewWithLinkFaults([view], links), 'node-3').writes).toEqual({
    mark: 'danger',
    text: 'Cannot write',
    reason: why,
  });
});

it('lets a client write through a server that forwards to the leader', () => {
  const view = buildViewWithLinkFaults([dqlite(['up', 'up', 'up'])], linkFaultBetween(1, 3));
  expect(on(view, 'node-3').writes.mark).toBe('ok');
  expect([on(view, 'node-1').roleSummary, on(view, 'node-2').roleSummary]).toEqual([
    'has the leader',
    'is part of the quorum',
  ]);
});

it('lets clients connect only through the load balancer', () => {
  const view = buildViewWithLinkFaults([threeVoters()], linkFaultBetween(3, 4), { entry: 'node-4' });
  expect(on(view, 'node-2').writes.mark).toBe('ok');
  expect(on(view, 'node-3').reads).toMatchObject({ mark: 'danger', text: 'Cannot read' });
});

it('promises nothing before the servers have responded, or have elected a leader', () => {
  for (const view of [
    cluster(['silent']),
    withReplicaOverrides(threeVoters(), { 'node-3': { ...hanging, asking: true } }),
  ])
    expect(on(buildViewWithLinkFaults([view], []), 'node-1')).toMatchObject({
      roleSummary: '',
      writes: { mark: 'todo', text: 'Writes: not known' },
      reads: { mark: 'todo', text: 'Reads: not known' },
    });
  expect(on(buildViewWithLinkFaults([cluster(['up', 'up'], false)], []), 'node-1')).toMatchObject({
    writes: { mark: 'warn', isDelayed: true },
    reads: { mark: 'todo', reason: 'Its servers can refuse reads, or return old data' },
  });
});

it('lets a side write if any of its nodes reaches the leader', () => {
  expect(on(buildViewWithLinkFaults([threeVoters()], linkFaultBetween(1, 3)), 'node-2', 'node-3').writes.mark).toBe(
    'ok',
  );
});
