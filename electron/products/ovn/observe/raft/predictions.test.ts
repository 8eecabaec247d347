import { expect, test } from 'vitest';
import { canWriteTo } from '../../../../../shared/verdict/can-write.ts';
import { cluster, type VoterCondition } from '../../../../../test/fakes/shared/replicas.ts';
import { predictBrokenRaftLinks, predictFullLeaderDisk } from './predictions.ts';

test.each<[readonly VoterCondition[], readonly string[], boolean]>([
  [['up', 'up', 'up'], ['node-1'], true],
  [['up', 'up', 'up'], ['node-2'], false],
  [['up', 'up', 'silent'], [], false],
  [['up', 'up', 'up', 'up', 'up'], ['node-2'], true],
  [['up', 'up', 'up', 'up', 'up'], ['node-2', 'node-5'], false],
])('with a full disk on the leader of %j, writes without %j work: %s', (voters, lost, can) => {
  expect(canWriteTo(predictFullLeaderDisk(cluster(voters), 'node-1'), lost).canWrite).toBe(can);
});

test.each([
  [3, ['node-1'], false],
  [3, ['node-2'], true],
  [5, ['node-1'], true],
  [5, ['node-1', 'node-4'], true],
])('if node-2 and node-3 of %i cannot reach each other, writes without %j work: %s', (size, lost, can) => {
  const healthy = cluster(Array.from({ length: size }, () => 'up'));
  const replicas = healthy.replicas.map((one) => {
    const other = { 'node-2': '0003', 'node-3': '0002' }[one.node];
    const peers = healthy.replicas.flatMap(({ serverId }) => (serverId === other ? [] : (serverId ?? [])));
    return other === undefined ? one : { ...one, peers, connections: [`(->${other})`] };
  });
  expect(canWriteTo(predictBrokenRaftLinks({ ...healthy, replicas }), lost).canWrite).toBe(can);
});
