import { expect, test } from 'vitest';
import { threeNodeLab } from '../../../../test/fakes/shared/lab-view.ts';
import { valkeyWithSentinel } from '../../../../test/fakes/shared/sentinel.ts';
import { threeVoters, twoBackups } from '../../../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { labWords } from '../../words.ts';
import { describeGroupLosses } from './summaries.ts';

const zones = { 'node-1': { zone: 'a' }, 'node-2': { zone: 'b' }, 'node-3': { zone: 'a' } };

function describeLoss(zone: string, databases: readonly DatabaseView[], drawnIndex = 0) {
  const drawn = databases[drawnIndex] ?? threeVoters();
  const forecast = describeGroupLosses(threeNodeLab(databases, {}, zones), drawn, 'zone').get(zone);
  return `${forecast?.text} / ${forecast?.reason}`;
}

test.for([0, 1])('a zone that only failovers need can be lost because of where the primary is (view %i)', (drawn) => {
  expect(describeLoss('a', valkeyWithSentinel(['backup', 'active', 'backup'], 2), drawn)).toBe(
    'Can lose a / The primary is in b. No failover would be possible.',
  );
});

test('votes are the reason if enough of them remain', () => {
  expect(describeLoss('b', [threeVoters()])).toBe('Can lose b / OVN NB would keep 2 of 3 votes, and needs 2.');
});

test('too few votes are no reason if the manager does without them', () => {
  const [valkey, sentinel] = valkeyWithSentinel(['backup', 'active', 'backup'], 2);
  expect(describeLoss('a', [valkey, { ...sentinel, withoutQuorum: 'continues' }])).toBe(
    'Can lose a / Clients could still write.',
  );
});

test.for([
  ['a split', valkeyWithSentinel(['backup', 'active', 'active'], 2)],
  ['an outage of some writes', [twoBackups({ outage: { why: 'The disk is full', partly: true } })]],
] as const)('during %s, the frame does not claim that nobody can write', ([, databases]) => {
  expect(describeLoss('a', databases)).toBe('No forecast / It appears once the lab is known to work normally.');
});

test('the count of a frame, which includes the primary, does not use the name of a role', () => {
  const count = (hasElections: boolean) => [0, 1, 2].map((n) => labWords.replication.serverCount(n, hasElections));
  expect(count(false)).toEqual(['no replica', '1 server', '2 servers']);
  expect(count(true)).toEqual(['no replica', '1 replica', '2 replicas']);
});
