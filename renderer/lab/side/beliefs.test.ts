import { describe, expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { listLeaderBeliefs, explainDisagreement } from './beliefs.ts';
import { corosync, dqlite } from '../../../test/fakes/shared/traits.ts';

const replica = (node: string, fields: Partial<Replica>): Replica => ({
  source: 'ovn-appctl cluster/status',
  observedAt: 1000,
  answers: true,
  node,
  kind: 'voter',
  role: 'follower',
  status: 'cluster member',
  connected: true,
  leads: false,
  votes: true,
  term: 3,
  index: 10,
  leader: 'node-1',
  vote: null,
  serverId: null,
  clusterId: null,
  address: null,
  log: null,
  notCommitted: 0,
  connections: [],
  servers: [],
  ...fields,
});
const database = (...replicas: Replica[]): DatabaseView => ({
  id: 'nb',
  title: 'OVN Northbound',
  short: 'OVN NB',
  ...dqlite,
  electionTimer: 1000,
  replicas,
});
const leader = replica('node-1', { kind: 'leader', role: 'leader', leads: true });
const gone = replica('node-1', { kind: 'gone', answers: false, term: 3 });

describe('while all replicas agree', () => {
  const healthy = database(
    leader,
    replica('node-2', {}),
    replica('node-3', {}),
    replica('node-4', { kind: 'none', leader: null }),
  );
  it('each one names the leader, and there is nothing to explain', () => {
    expect(listLeaderBeliefs(healthy).map(({ text, disagrees, state }) => [text, disagrees, state])).toEqual([
      ['itself', false, 'answers'],
      ['node-1', false, 'answers'],
      ['node-1', false, 'answers'],
      [null, false, 'none'],
    ]);
    expect(explainDisagreement(healthy)).toBeNull();
  });
});

describe('after the leader died', () => {
  const electing = database(
    gone,
    replica('node-2', { kind: 'candidate', role: 'candidate', leader: null, term: 4 }),
    replica('node-3', {}),
  );
  it('marks all replicas that can vote', () => {
    expect(listLeaderBeliefs(electing).map((cell) => cell.disagrees)).toEqual([false, true, true]);
    expect(explainDisagreement(electing)).toBe(
      'node-3 still names node-1, which does not respond. node-2 asks for votes in term 4. The higher term wins.',
    );
  });

  it('marks only replicas that do not know the new leader yet', () => {
    const elected = database(gone, replica('node-2', { kind: 'leader', leads: true, term: 4 }), replica('node-3', {}));
    expect(listLeaderBeliefs(elected).map((cell) => cell.disagrees)).toEqual([false, false, true]);
    expect(explainDisagreement(elected)).toBe('node-3 still names node-1 in term 3. node-2 leads in term 4.');
  });
});

it('of two leaders, the one with the higher term counts', () => {
  const two = database(
    leader,
    replica('node-2', { kind: 'leader', leads: true, term: 5 }),
    replica('node-3', { leader: 'node-2', term: 5 }),
  );
  expect(listLeaderBeliefs(two).map((cell) => cell.disagrees)).toEqual([true, false, false]);
  expect(explainDisagreement(two)).toBe(
    'node-1 and node-2 each claim to lead. The higher term wins: node-2 in term 5.',
  );
});

it('without terms, the reachable leader counts if there is one on both sides of a cut', () => {
  const claims = (node: string, fields: Partial<Replica>) =>
    replica(node, { kind: 'leader', leads: true, leader: node, term: null, ...fields });
  const dcs = database(claims('node-1', { cut: true }), claims('node-2', {}));
  expect(listLeaderBeliefs({ ...dcs, ...corosync, needed: 1 }).map(({ node, disagrees }) => [node, disagrees])).toEqual(
    [
      ['node-1', true],
      ['node-2', false],
    ],
  );
});

it('explains how many replicas are missing for an election', () => {
  const lost = database(
    gone,
    replica('node-2', { kind: 'unknown', answers: false }),
    replica('node-3', { leader: null, kind: 'voter' }),
  );
  expect(explainDisagreement(lost)).toBe('1 copy responds, 2 are needed to elect a leader.');
  expect(explainDisagreement(database(gone))).toBe('No copy of OVN NB responds.');
});

it('in a database without a leader, only a node outside the group stands out', () => {
  const member = (node: string, kind: Replica['kind']) => replica(node, { kind, leader: null });
  const group = database(member('node-1', 'voter'), member('node-2', 'voter'), member('node-3', 'candidate'));
  const leaderless: DatabaseView = { ...group, traits: { ...group.traits, leaderless: true } };
  expect(listLeaderBeliefs(leaderless).map(({ text, disagrees }) => [text, disagrees])).toEqual([
    ['in the group', false],
    ['in the group', false],
    ['outside the group', true],
  ]);
  expect(explainDisagreement(leaderless)).toBe(
    'node-3 is outside the group. OVN NB works without a leader. It has 2 votes, and needs 2.',
  );
});
