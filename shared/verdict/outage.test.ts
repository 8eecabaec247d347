import { describe, expect, it } from 'vitest';
import type { DatabaseView, DatabaseOutage } from '../model/database.ts';
import type { Impairment } from '../model/replica.ts';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { activeBackup, cluster, database, replica, type VoterCondition } from '../../test/fakes/shared/replicas.ts';
import { getQuorum } from './quorum.ts';
import { computeVerdict } from './verdict.ts';

const managed = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
const lab = (databases: readonly DatabaseView[]) => ({
  state: 'complete' as const,
  nodes: ['node-1', 'node-2', 'node-3'].map((name) => ({ name, state: 'running' as const })),
  databases,
});

describe('a lab whose clients cannot write although a copy is active', () => {
  const why = 'VirtualIP is on no node';
  const verdict = (...outages: readonly DatabaseOutage[]) =>
    computeVerdict(lab(outages.map((outage, index) => ({ ...managed, id: `${index}`, outage }))), 0);

  it('cannot lose any node, and shows why', () => {
    expect(verdict({ why }, { why })).toMatchObject({
      text: 'Clients cannot write to OVN NB and OVN NB',
      detail: why,
      background: 'danger',
      expendable: [],
      databaseCells: [{ severityColour: 'danger' }, { severityColour: 'danger' }],
    });
    expect(verdict({ why, partly: true }).text).toBe('Some clients cannot write to OVN NB');
    expect(getQuorum({ ...managed, outage: { why } }).canLose).toBe(0);
  });

  it('shows this during a run only if clients could write before', () => {
    const during = (outage: DatabaseOutage) =>
      computeVerdict({ ...lab([{ ...managed, outage }]), state: 'forming' as const }, 0);
    expect(during({ why })).toMatchObject({
      detail: why,
      background: 'danger',
      databaseCells: [{ severityColour: 'danger' }],
    });
    expect(during({ why, initial: true })).toMatchObject({
      text: 'Starting…',
      mark: 'run',
      background: 'none',
      databaseCells: [{ severityColour: 'none' }],
    });
  });
});

describe('a cluster whose manager does not need a quorum', () => {
  const verdict = (withoutQuorum: 'continues' | 'freezes', membership: readonly VoterCondition[], ovn = managed) => {
    const corosync = cluster(membership, true, {
      id: 'corosync',
      short: 'Corosync',
      protocol: 'corosync',
      withoutQuorum,
    });
    return computeVerdict(lab([corosync, ovn]), 0);
  };
  const two = activeBackup(['active', 'backup', 'silent'], 1, { promotedBy: 'Pacemaker' });
  const byHand = activeBackup(['active', 'silent', 'silent']);

  it('can lose nodes as long as one is left', () => {
    expect(verdict('continues', ['up', 'up', 'up']).text).toBe('Can lose any 2 nodes');
    expect(verdict('continues', ['up', 'up', 'silent'], two).expendable).toEqual(['node-1', 'node-2', 'node-3']);
    expect(verdict('continues', ['up', 'silent', 'silent'], byHand)).toMatchObject({
      text: 'Cannot lose another node',
      detail: 'Corosync has no quorum: Pacemaker continues without it',
      background: 'warn',
      databaseCells: [{ severityColour: 'warn' }, { severityColour: 'warn' }],
    });
  });

  it('cannot lose the active node if nothing would be promoted then', () => {
    expect(verdict('freezes', ['up', 'up', 'up']).text).toBe('Can lose any 1 node');
    expect(verdict('freezes', ['up', 'up', 'silent'], two).text).toBe('Can lose only node-2');
    expect(verdict('freezes', ['up', 'silent', 'silent'], byHand)).toMatchObject({
      detail: 'Corosync has no quorum: nothing can be promoted',
      expendable: ['node-2', 'node-3'],
    });
  });
});

describe('a backup that Pacemaker could promote although it lacks rows', () => {
  const changed = (change: Partial<DatabaseView['replicas'][number]>) => ({
    ...managed,
    replicas: managed.replicas.map((one) => (one.node === 'node-3' ? { ...one, ...change } : one)),
  });
  const impaired = (cause: Impairment['cause']) => changed({ impaired: { cause, message: 'node-3 …' } });

  it('makes the loss of the active node unsafe', () => {
    const [, , third] = managed.replicas;
    const idle = third?.sync === undefined ? {} : { sync: { ...third.sync, connected: false } };
    expect(getQuorum(managed).canLose).toBe(2);
    expect(getQuorum(changed(idle)).canLose).toBe(0);
    expect(getQuorum(impaired('cannot-write')).canLose).toBe(0);
  });

  it('does no harm if Pacemaker will not promote it', () => {
    expect(getQuorum(impaired('blocked')).canLose).toBe(1);
  });
});

describe('a server that cannot write', () => {
  const impaired = { cause: 'cannot-write', message: 'node-3 cannot write to OVN NB: disk full' } as const;
  it('is not a second active copy, although it calls itself active', () => {
    const both = activeBackup(['active', 'backup', 'active']);
    const replicas = both.replicas.map((one) => (one.node === 'node-3' ? { ...one, impaired } : one));
    expect(getQuorum({ ...both, replicas })).toMatchObject({ state: 'quorum', leader: 'node-1', leaders: ['node-1'] });
    expect(computeVerdict(lab([{ ...both, replicas }]), 0).detail).toBe(impaired.message);
  });
});

it('the loss of the only voter is a certain outage, which its stand-by shows', () => {
  const servers = [
    { id: '1', address: 'a', node: 'node-1', role: 'voter' },
    { id: '2', address: 'b', node: 'node-2', role: 'stand-by' },
  ];
  const markWith = (kind: 'gone' | 'unknown') => {
    const voter = replica(1, { kind, answers: false, votes: null, leads: null, serverId: null, servers: [] });
    const standby = replica(2, { kind: 'standby', votes: false, leads: false, leader: null, serverId: '2', servers });
    return computeVerdict(buildVerdictInput([database([voter, standby])]), 0).mark;
  };
  expect([markWith('gone'), markWith('unknown')]).toEqual(['danger', 'todo']);
});

it('a leader is shown with its own term, and not with that of a candidate beyond a cut', () => {
  const whole = cluster(['up', 'up', 'up']);
  const candidate = { kind: 'candidate', role: 'candidate', term: 99, leader: null } as const;
  const [cell] = computeVerdict(
    buildVerdictInput([withReplicaOverrides(whole, { 'node-3': candidate })]),
    0,
  ).databaseCells;
  expect(cell?.leaderText).toBe(`node-1 leads · term ${whole.replicas[0]?.term}`);
});
