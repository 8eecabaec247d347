import { expect, it } from 'vitest';
import { operator } from '../../../../test/fakes/guard.ts';
import { withCopies } from '../../../../test/fakes/shared/judged.ts';
import { linkedLab } from '../../../../test/fakes/shared/linked.ts';
import { threeVoters } from '../../../../test/fakes/shared/states.ts';
import type { Task } from '../../steps/step.ts';
import { foreignVoterGuard } from './foreign-voter.ts';

it('guards the removal of a voter only if that is in another cluster', async () => {
  const view = linkedLab([withCopies(threeVoters(), { 'node-3': { clusterId: 'other' } })], []);
  const leaving = { view, request: view.request, node: 'node-3', force: false };
  const [step] = foreignVoterGuard(leaving);
  await expect(step?.kind === 'procedure' && step.run(operator, {} as Task)).rejects.toThrow(
    'node-3 is in another cluster',
  );
  expect(foreignVoterGuard({ ...leaving, node: 'node-2' })).toEqual([]);
  expect(foreignVoterGuard({ ...leaving, view: null })).toEqual([]);
});
