import { expect, it } from 'vitest';
import { withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { threeNodeLab } from '../../../../test/fakes/shared/lab-view.ts';
import { cluster, type VoterCondition } from '../../../../test/fakes/shared/replicas.ts';
import { captureWhatWorks, isFailureObserved } from './works-again.ts';

it.for<[string, readonly VoterCondition[], string, boolean]>([
  ['its server was seen to fail', ['up', 'up', 'silent'], '', true],
  ['its server was seen to fail, whatever the others do', ['up', 'silent', 'silent'], 'node-2', true],
  ['it is unobserved', ['up', 'up', 'silent'], 'node-3', false],
  ['only another node is missing, and unobserved', ['up', 'silent', 'up'], 'node-2', false],
])('decides on the rollback of a node if %s', ([, conditions, unobserved, rollsBack]) => {
  const worked = captureWhatWorks(threeNodeLab([cluster(['up', 'up', 'up'])]), 'node-3');
  const view = threeNodeLab([withReplicaOverrides(cluster(conditions), { [unobserved]: { asking: true } })]);
  expect(isFailureObserved({ node: 'node-3', worked }, view)).toBe(rollsBack);
});
