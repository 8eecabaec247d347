import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { testLabLifecycle } from '../other-engines/lab-life.ts';

// All recipes and all faults, also rootless: `on-new-docker`, `on-podman` and `on-podman-rootless` in test/endurance.
for (const name of ['docker', 'podman'] as const) {
  await describeOnOtherEngine(name, ['ovn', 'postgres', 'net'], (other) => {
    testLabLifecycle(other, 'ovn-raft', [], ['kill', 'cut', 'partition']);
    testLabLifecycle(other, 'postgres', [], ['kill', 'cut']);
  });
}
