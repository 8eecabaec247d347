import { describe, expect, test } from 'vitest';
import type { CaseContext } from '../../electron/features/trials/recipe-test/case.ts';
import { judgeVariantInPlace } from '../../electron/features/trials/recipe-test/cases/variant-changes.ts';
import { prepareLabWithWrite } from '../../electron/features/trials/recipe-test/writing/faults.ts';
import { describeClientFailure } from '../../electron/features/trials/scripted/client-works.ts';
import { FaultStepRunner } from '../../electron/features/trials/scripted/fault-step-runner.ts';
import { getLabSizeAndSettings } from '../../electron/features/trials/scripted/lab-shape.ts';
import { RoleAssignment } from '../../electron/features/trials/scripted/role-assignment.ts';
import { SimulatedUser } from '../../electron/features/trials/scripted/simulated-user.ts';
import { caseOptions, expectNoFailure, useCaseRunner } from '../troubles/live-cases.ts';
import { getRecipeSubject } from '../troubles/subjects.ts';
import { expectWrites } from './expect-safe.ts';

describe.each([
  ['etcd', 'other-ports'],
  ['etcd', 'peer-tls'],
  ['valkey', 'other-ports'],
  ['patroni', 'other-ports'],
  ['lxd', 'other-names'],
  ['patroni', 'own-etcd-hosts'],
  ['ovn-raft', 'host-names'],
  ['ovn-pacemaker', 'own-balancer-settings'],
])('%s %s', (name, variantName) => {
  const subject = getRecipeSubject(name);
  const runCase = useCaseRunner(subject);
  const variant = (subject.file ?? subject.recipe.troubles)!.variants!.find((one) => one.name === variantName)!;

  test('the leader of the customised cluster can be replaced', caseOptions, async () => {
    const run = async (context: CaseContext) => {
      const { recipe, labFixture, reportProgress } = context;
      const client = await prepareLabWithWrite(context, getLabSizeAndSettings(recipe, variant.nodes, variant.settings));
      const { lab } = client;
      const expectHealthy = async () => {
        const isHealthy = () => lab.isHeadlineStable && labFixture.describeDegradation(lab) === null;
        await lab.waitUntil(labFixture.recoveryTimeoutMs, isHealthy);
        expect(labFixture.describeDegradation(lab)).toBeNull();
      };
      const user = await SimulatedUser.create(lab);
      const roleAssignment = new RoleAssignment(lab.view, client.roles);
      await new FaultStepRunner(user, roleAssignment, reportProgress).run(variant.stage);
      await expectHealthy();
      await user.applyRemedy({ do: 'replace-member', node: client.roles.leader! });
      await expectHealthy();
      context.reportCheck(
        await judgeVariantInPlace({ variant, roleAssignment, user, client }, 'after the replacement'),
      );
      expect(await describeClientFailure(client)).toBeNull();
      const lostCount = await client.countAndForgetLostWrites();
      expect(lostCount, 'No node can list the writes').not.toBeNull();
      expectWrites(lostCount).toBe(0);
    };
    expectNoFailure((await runCase({ id: variantName, title: variant.title, run }, { usesUpLab: true })).ended);
  });
});
