import { describeOn } from '../other-engines/describe-on.ts';
import { labLife } from '../other-engines/lab-life.ts';

// All recipes and all faults, also rootless: `on-new-docker`, `on-podman` and `on-podman-rootless` in test/endurance.
for (const name of ['docker', 'podman'] as const) {
  await describeOn(name, ['ovn', 'postgres', 'net'], (other) => {
    labLife(other, 'ovn-raft', [], ['kill', 'cut', 'partition']);
    labLife(other, 'postgres', [], ['kill', 'cut']);
  });
}
