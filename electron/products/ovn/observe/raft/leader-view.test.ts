import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseRaftClusterStatus, type ClusterStatus } from './cluster-status.ts';
import { LeaderView } from './leader-view.ts';

const recorded = (name: string) =>
  parseRaftClusterStatus(
    readFileSync(new URL(`../../../../../test/fixtures/ovn/cluster-status-nb-${name}.txt`, import.meta.url), 'utf8'),
  );

/** The same status, with other facts about the server 44a2. */
function with44a2(status: ClusterStatus, facts: Partial<ClusterStatus['servers'][number]>): ClusterStatus {
  return { ...status, servers: status.servers.map((one) => (one.id === '44a2' ? { ...one, ...facts } : one)) };
}

test('a healthy leader reports no problems, and is asked at a calm pace', () => {
  const view = new LeaderView();
  for (const at of [0, 1000, 2000]) view.record(recorded('leader'), at);
  expect([view.getProblem('fb82'), view.getProblem('e93e'), view.hasUnconfirmedProblem]).toEqual([null, null, false]);
  expect(view.nextPollDelayMs).toBe(900);
});

test('a follower with a full disk is unreachable after two answers of the leader', () => {
  const view = new LeaderView();
  view.record(recorded('disk-full'), 1000);
  expect([view.getProblem('44a2'), view.hasUnconfirmedProblem]).toEqual([null, true]);
  view.record(recorded('disk-full'), 1350);
  expect([view.getProblem('44a2'), view.getProblem('d525'), view.hasUnconfirmedProblem]).toEqual([
    'unreachable',
    null,
    false,
  ]);
  view.record(with44a2(recorded('disk-full'), { lastMessageAgeMs: 90, matchIndex: 31 }), 1700);
  expect(view.getProblem('44a2')).toBeNull();
});

test('a follower is missing if it has not answered Quorate either', () => {
  const view = new LeaderView();
  view.record(recorded('disk-full'), 1000);
  expect([
    view.isUnreachableAndUnresponsive('44a2', 999),
    view.isUnreachableAndUnresponsive('44a2', 1001),
    view.isUnreachableAndUnresponsive('d525', 0),
  ]).toEqual([true, false, false]);
});

test('a follower that is late is asked about again at the moment when it counts as silent', () => {
  const view = new LeaderView();
  const late = (lastMessage: number) =>
    with44a2(recorded('disk-full'), { lastMessageAgeMs: lastMessage, matchIndex: 31 });
  view.record(late(390), 1000);
  expect(view.nextPollDelayMs).toBe(900);
  view.record(late(700), 1900);
  expect([view.nextPollDelayMs, view.hasUnconfirmedProblem]).toEqual([310, false]);
});

test('a follower that does not catch up is behind, unless it makes progress', () => {
  const stuck = (index: number) => with44a2(recorded('disk-full'), { lastMessageAgeMs: 90, matchIndex: index });
  const view = new LeaderView();
  view.record(stuck(19), 1000);
  view.record(stuck(19), 4000);
  expect(view.getProblem('44a2'), 'a slow link').toBeNull();
  view.record(stuck(19), 6000);
  expect(view.getProblem('44a2')).toBe('behind');
  view.record(stuck(25), 7000);
  expect(view.getProblem('44a2')).toBeNull();
});

test('a new leader has the length of an election timer to receive messages from the others', () => {
  const view = new LeaderView();
  for (const at of [1000, 1350]) view.record({ ...recorded('disk-full'), ledFor: 900, lastIndex: 19 }, at);
  expect([view.getProblem('44a2'), view.hasUnconfirmedProblem]).toEqual([null, false]);
});

test('the reports of one leader are forgotten with the next', () => {
  const view = new LeaderView();
  for (const at of [1000, 1350]) view.record(recorded('disk-full'), at);
  view.record({ ...recorded('disk-full'), term: 3 }, 1700);
  expect(view.getProblem('44a2')).toBeNull();
  view.reset();
  expect(view.hasUnconfirmedProblem).toBe(false);
});
