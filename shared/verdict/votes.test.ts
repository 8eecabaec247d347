import { expect, it } from 'vitest';
import { withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { hanging } from '../../test/fakes/shared/states.ts';
import type { Replica } from '../model/replica.ts';
import { getQuorum } from './quorum.ts';
import { countVotes } from './votes.ts';

const electing = cluster(['up', 'up', 'up'], false);
const five = cluster(['up', 'up', 'up', 'up', 'up'], false);
const fiveServers = { servers: five.replicas[0]?.servers ?? [] };

it('knows during an election how many voters can fail afterwards', () => {
  expect(getQuorum(electing)).toMatchObject({ state: 'no-leader', canLose: 1 });
});

it.for<[string, Partial<Replica>, voters: number]>([
  ['the leader, even with a shorter log', { ...fiveServers, leads: true, index: 1 }, 5],
  ['the longest log', { ...fiveServers, index: 99 }, 5],
  ['a connected voter before a longer log', { ...fiveServers, index: 99, connected: false }, 3],
  ['a voter before a stand-by', { ...fiveServers, index: 99, kind: 'standby', votes: false }, 3],
  ['a follower if the leader has sent none', { servers: [], index: 99, leads: true }, 3],
])('takes the list of voters from %s', ([, facts, voters]) => {
  expect(countVotes(withReplicaOverrides(electing, { 'node-2': facts })).voters).toBe(voters);
});

it.for<Partial<Replica>>([{ observedAt: null }, { mayVote: true }])(
  'waits for voters with %o while any other one reports a majority',
  (facts) => {
    const open = { ...hanging, ...facts };
    const stateWith = (connected: boolean) =>
      countVotes(
        withReplicaOverrides(five, {
          'node-1': { connected },
          'node-2': { connected: false },
          'node-3': open,
          'node-4': open,
          'node-5': open,
        }),
      ).state;
    expect([stateWith(true), stateWith(false)]).toEqual(['unknown', 'lost']);
  },
);

it('does not wait for a voter that has never responded if its fault is known', () => {
  const impaired = { cause: 'unreachable', message: 'It has another address' } as const;
  const stateWith = (facts: Partial<Replica>) =>
    countVotes(
      withReplicaOverrides(cluster(['up', 'up', 'up']), {
        'node-1': { impaired: { cause: 'cannot-write', message: 'Its disk is full' } },
        'node-2': { ...hanging, observedAt: null, ...facts },
      }),
    ).state;
  expect([stateWith({}), stateWith({ impaired })]).toEqual(['unknown', 'lost']);
});

it('reports no election while a follower names a leader that was not polled yet', () => {
  const naming = (leader: string | null) =>
    countVotes(withReplicaOverrides(electing, { 'node-1': { ...hanging, observedAt: null }, 'node-2': { leader } }))
      .state;
  expect([naming('node-1'), naming(null)]).toEqual(['unknown', 'no-leader']);
});

it.for([
  ['gone', 'lost'],
  ['frozen', 'lost'],
  ['stopped', 'lost'],
  ['unknown', 'unknown'],
] as const)('with one voter stopped and the other %s, the quorum is %s', ([kind, state]) => {
  const view = withReplicaOverrides(cluster(['silent', 'silent']), {
    'node-1': { kind: 'stopped' },
    'node-2': { kind },
  });
  expect(countVotes(view).state).toBe(state);
});

it('lists all voters that name a leader if they differ, and none leads', () => {
  const view = withReplicaOverrides(electing, { 'node-1': { leader: 'node-2' }, 'node-2': { leader: 'node-3' } });
  expect(countVotes(view).disagreeing).toEqual(['node-1', 'node-2']);
});
