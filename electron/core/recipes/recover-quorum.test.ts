import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { sampleListing, buildSamplePlanInput, sampleFoundNode } from '../../../test/fakes/products/plans.ts';
import { withReplicaOverrides } from '../../../test/fakes/shared/judged.ts';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { assertRecoveryApplies } from './recover-quorum.ts';

function recovering(database: DatabaseView) {
  const nodes = database.replicas.map((one) => sampleFoundNode(one.node, one.answers ? 'running' : 'stopped'));
  const lab = buildSamplePlanInput('ovn-raft', {
    resources: sampleListing(...nodes),
    view: buildViewWithLinkFaults([database], []),
  });
  return () => assertRecoveryApplies({ ...lab, node: 'node-1', settings: {} });
}

it.for([
  ['has a leader', cluster(['up', 'up', 'silent'])],
  ['is electing a leader', cluster(['up', 'up', 'silent'], false)],
  [
    'only needs disk space',
    withReplicaOverrides(cluster(['up', 'up', 'silent']), {
      'node-2': { impaired: { cause: 'cannot-write', message: 'Full' } },
    }),
  ],
] as const)('gives up no member of a majority that %s', ([, database]) => {
  expect(recovering(database)).toThrow('There is still a majority (2 of 3 voters respond, 2 are needed).');
});

it('lets the last voter recover, if it is the chosen node', () => {
  expect(recovering(cluster(['up', 'silent', 'silent'], false))).not.toThrow();
  expect(recovering(cluster(['silent', 'up', 'silent'], false))).toThrow('node-1 is not running.');
});
