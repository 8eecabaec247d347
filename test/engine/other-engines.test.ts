import { expect, it } from 'vitest';
import type { Diagnosis } from '../../shared/public/machine.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { testLabLifecycle } from '../other-engines/lab-life.ts';
import { quorateJson } from './quorate.ts';
import { expectSecretInNewMember } from './secret-in-new-member.ts';

// All recipes and all faults, also rootless: `on-new-docker`, `on-podman` and `on-podman-rootless` in test/endurance.
for (const name of ['docker', 'podman'] as const) {
  await describeOnOtherEngine(name, ['ovn', 'postgres', 'net'], (other) => {
    // A deploy would also succeed if the check could not run.
    it('passes the whole preflight check', async () => {
      const { kernels } = await quorateJson<Diagnosis>('doctor');
      const checks = kernels.flatMap(({ nodeChecks, checks }) => [...(nodeChecks ?? []), ...(checks ?? [])]);
      expect(checks.map(({ works }) => works)).toEqual(Array<boolean>(7).fill(true));
    });
    testLabLifecycle(other, 'ovn-raft', [], ['kill', 'cut', 'partition']);
    testLabLifecycle(other, 'postgres', [], ['kill', 'cut']);
    it('keeps a secret in the nodes', { timeout: 480_000 }, () => expectSecretInNewMember());
  });
}
