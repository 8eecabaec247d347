import { describe, expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica, ReplicaKind } from '../../../shared/model/replica.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { describeFault } from './fault-forecast.ts';
import { listNodeActions, forecastNodeLoss } from './forecast.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { dqlite } from '../../../test/fakes/shared/traits.ts';

const replica = (node: string, kind: ReplicaKind): Replica => ({
  source: 'test',
  observedAt: 1,
  answers: !['gone', 'unknown', 'frozen'].includes(kind),
  node,
  kind,
  role: null,
  status: null,
  connected: null,
  leads: kind === 'leader',
  votes: !['none', 'spare', 'standby'].includes(kind),
  term: 1,
  index: null,
  leader: null,
  vote: null,
  serverId: null,
  clusterId: null,
  address: null,
  log: null,
  notCommitted: null,
  connections: [],
  servers: [],
});
const database = (short: string, ...kinds: ReplicaKind[]): DatabaseView => ({
  id: short,
  title: short,
  short,
  ...dqlite,
  electionTimer: null,
  replicas: kinds.map((kind, index) => replica(`node-${String(index + 1)}`, kind)),
});
const view = (...databases: DatabaseView[]): LabView => ({ databases, nodes: [] }) as unknown as LabView;
const three = view(database('OVN NB', 'leader', 'voter', 'voter'), database('OVN SB', 'voter', 'leader', 'voter'));

describe('forecast', () => {
  it('does not mention votes if the load balancer is lost', () => {
    const balanced = { ...three, nodes: [{ name: 'balancer', auxiliary: 'balancer', entry: true } as NodeView] };
    expect(forecastNodeLoss(balanced, ['balancer'])).toEqual(['Clients can no longer reach the databases']);
    expect(describeFault(balanced, { kind: 'kill', nodes: ['balancer'] })).toBe(
      'Clients can no longer reach the databases.',
    );
    expect(forecastNodeLoss(balanced, ['node-1'])).toHaveLength(2);
  });

  it('says what each database keeps', () => {
    expect(forecastNodeLoss(three, ['node-1'])).toEqual([
      'OVN NB keeps quorum (2 of 3) and elects a new leader',
      'OVN SB keeps quorum (2 of 3)',
    ]);
  });

  it('groups databases with the same outcome', () => {
    expect(forecastNodeLoss(three, ['node-3'])).toEqual(['OVN NB and OVN SB keep quorum (2 of 3)']);
  });

  it('warns of a lost quorum, counting voters that are already down', () => {
    const degraded = view(database('OVN NB', 'gone', 'leader', 'voter'));
    expect(forecastNodeLoss(degraded, ['node-3'])).toEqual(['OVN NB loses quorum: 1 of 3 responds, 2 are needed']);
    expect(forecastNodeLoss(three, ['node-1', 'node-2'])).toEqual([
      'OVN NB and OVN SB lose quorum: 1 of 3 responds, 2 are needed',
    ]);
  });

  it('names what else the writes need', () => {
    const parts = [{ name: 'northd', nodes: ['node-3'] }];
    expect(forecastNodeLoss(view(cluster(['up', 'up', 'up'], true, { parts })), ['node-3'])).toEqual([
      'OVN NB keeps quorum (2 of 3)',
      'Changes no longer take effect: northd works only on node-3',
    ]);
    const synchronous = activeBackup(['active', 'backup'], 1, { needsFollowers: { count: 1 } });
    expect(forecastNodeLoss(view(synchronous), ['node-2'])).toEqual([
      'OVN NB stops taking writes',
      'Commits wait for 1 backup',
    ]);
  });

  it('promises no promotion that the manager would not do', () => {
    const predictions = [{ without: ['node-1'], fails: 'Pacemaker would wait for fencing' }];
    const managed = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
    expect(forecastNodeLoss(view({ ...managed, predictions }), ['node-1'])).toEqual([
      'OVN NB stops taking writes',
      'Pacemaker would wait for fencing',
    ]);
    const members = { id: 'corosync', short: 'Corosync', protocol: 'corosync', withoutQuorum: 'freezes' } as const;
    expect(forecastNodeLoss(view(cluster(['up', 'up', 'silent'], true, members), managed), ['node-1'])).toEqual([
      'Corosync loses quorum (1 of 3), but Pacemaker does not stop what runs',
      'OVN NB stops taking writes',
      'Corosync needs 2 of 3 votes to promote a copy',
    ]);
  });

  it('ignores nodes without a vote', () => {
    expect(forecastNodeLoss(view(database('Cluster', 'leader', 'spare')), ['node-2'])).toEqual([]);
  });
});

it('provides the text of confirmations', () => {
  expect(describeFault(three, { kind: 'kill', nodes: ['node-1'] })).toBe(
    'node-1 leads OVN NB. OVN NB keeps quorum (2 of 3) and elects a new leader. OVN SB keeps quorum (2 of 3).',
  );
  expect(describeFault(view(database('OVN NB', 'leader', 'voter')), { kind: 'kill', nodes: ['node-2'] })).toBe(
    'OVN NB loses quorum: 1 of 2 responds, 2 are needed.',
  );
  expect(describeFault(view(database('OVN NB', 'leader', 'none')), { kind: 'kill', nodes: ['node-2'] })).toBe(
    'No database loses a vote.',
  );
});

it('offers what the state of the node allows', () => {
  const node = (state: NodeView['state'], cut = false): NodeView => ({ state, cut }) as unknown as NodeView;
  expect(listNodeActions(node('running'))).toEqual(['stop', 'restart', 'kill', 'pause', 'cut']);
  expect(listNodeActions(node('running', true))).toEqual(['reconnect', 'stop', 'restart', 'kill', 'pause']);
  expect(listNodeActions(node('paused'))).toEqual(['resume', 'stop', 'kill']);
  expect(listNodeActions(node('stopped'))).toEqual(['start']);
  expect(listNodeActions(node('unreachable'))).toEqual([]);
});

it('says first that writes already fail', () => {
  const dead = view(activeBackup(['dead', 'backup', 'backup']));
  expect(describeFault(dead, { kind: 'kill', nodes: ['node-2'], isDrill: true })).toBe(
    'Writes already fail: OVN NB has no active copy.',
  );
  expect(describeFault(view(activeBackup(['active', 'active'])), { kind: 'kill', nodes: ['node-2'] })).toMatch(
    /^OVN NB is split: /,
  );
});
