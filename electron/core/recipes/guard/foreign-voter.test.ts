import { expect, it } from 'vitest';
import { unusedOperator } from '../../../../test/fakes/guard.ts';
import { withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { threeVoters } from '../../../../test/fakes/shared/states.ts';
import type { StepTaskContext } from '../../steps/step.ts';
import { foreignVoterGuardSteps } from './foreign-voter.ts';

it('guards the removal of a voter only if that is in another cluster', async () => {
  const view = buildViewWithLinkFaults([withReplicaOverrides(threeVoters(), { 'node-3': { clusterId: 'other' } })], []);
  const leaving = { view, request: view.request, node: 'node-3', force: false };
  const [step] = foreignVoterGuardSteps(leaving);
  await expect(step?.kind === 'procedure' && step.run(unusedOperator, {} as StepTaskContext)).rejects.toThrow(
    'node-3 is in another cluster',
  );
  expect(foreignVoterGuardSteps({ ...leaving, node: 'node-2' })).toEqual([]);
  expect(foreignVoterGuardSteps({ ...leaving, view: null })).toEqual([]);
});
