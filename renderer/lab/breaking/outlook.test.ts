import { expect, test } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { labOf } from '../../../test/fakes/shared/judged.ts';
import { between, linkedLab } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { isolationOutlook, lossOutlook } from './outlook.ts';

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
  const view = labOf([database]) as LabView;
  const outlooks = [lossOutlook(view, node), isolationOutlook(view, node)];
  expect(outlooks.map(({ mark, text }) => `${mark}: ${text}`)).toEqual(expected);
});

test('in a ring, the leader needs both neighbours, and no other node', () => {
  const ring = [between(1, 3), between(1, 4), between(2, 4), between(2, 5), between(3, 5)].flat();
  const view = linkedLab([cluster(['up', 'up', 'up', 'up', 'up'])], ring);
  expect(['node-2', 'node-3'].map((node) => lossOutlook(view, node).text)).toEqual([
    'New leader, then writes go on',
    'Writes go on',
  ]);
});
