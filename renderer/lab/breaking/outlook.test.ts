import { expect, test } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { buildVerdictInput } from '../../../test/fakes/shared/judged.ts';
import { linkFaultBetween, buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { getIsolationOutlook, getNodeLossOutlook } from './outlook.ts';

const raft = cluster(['up', 'up', 'up']);
const byHand = activeBackup(['active', 'backup']);

test.each<[string, DatabaseView, string, string, string]>([
  ['a leader', raft, 'node-1', 'ok: New leader, then writes go on', 'warn: Clients on node-1 cannot write'],
  ['a follower', raft, 'node-2', 'ok: Writes go on', 'warn: Clients on node-2 cannot write'],
  [
    'one of two voters',
    cluster(['up', 'up']),
    'node-2',
    'danger: Writes stop',
    'danger: Writes on the others can stop',
  ],
  ['a primary', byHand, 'node-1', 'danger: No writes until you promote', 'danger: Its writes fail or are at risk'],
  [
    'a primary with a manager',
    { ...byHand, promotedBy: 'Manager' },
    'node-1',
    'ok: Failover, then writes go on',
    'warn: Its writes fail or are at risk',
  ],
  [
    'the last voter',
    cluster(['up', 'silent', 'silent'], false),
    'node-1',
    'danger: Writes already fail',
    'danger: Writes already fail',
  ],
])('the forecast for %s', (_what, database, node, ...expected) => {
  const view = buildVerdictInput([database]) as LabView;
  const outlooks = [getNodeLossOutlook(view, node), getIsolationOutlook(view, node)];
  expect(outlooks.map(({ mark, text }) => `${mark}: ${text}`)).toEqual(expected);
});

test('in a ring, the leader needs both neighbours, and no other node', () => {
  const ring = [
    linkFaultBetween(1, 3),
    linkFaultBetween(1, 4),
    linkFaultBetween(2, 4),
    linkFaultBetween(2, 5),
    linkFaultBetween(3, 5),
  ].flat();
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up', 'up', 'up'])], ring);
  expect(['node-2', 'node-3'].map((node) => getNodeLossOutlook(view, node).text)).toEqual([
    'New leader, then writes go on',
    'Writes go on',
  ]);
});
