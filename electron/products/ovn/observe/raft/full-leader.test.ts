import { expect, test } from 'vitest';
import { canWriteTo } from '../../../../../shared/verdict/can-write.ts';
import { cluster, type VoterCondition } from '../../../../../test/fakes/shared/replicas.ts';
import { withFullLeader } from './full-leader.ts';

test.each<[readonly VoterCondition[], readonly string[], boolean]>([
  [['up', 'up', 'up'], ['node-1'], true],
  [['up', 'up', 'up'], ['node-2'], false],
  [['up', 'up', 'silent'], [], false],
  [['up', 'up', 'up', 'up', 'up'], ['node-2'], true],
  [['up', 'up', 'up', 'up', 'up'], ['node-2', 'node-5'], false],
])('with a full disk on the leader of %j, writes without %j work: %s', (voters, lost, can) => {
  expect(canWriteTo(withFullLeader(cluster(voters), 'node-1'), lost).can).toBe(can);
});
