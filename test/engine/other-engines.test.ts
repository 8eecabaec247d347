import { describeOn } from '../other-engines/describe-on.ts';
import { labLife } from '../other-engines/lab-life.ts';

// All recipes and all faults, also rootless: `on-new-docker`, `on-podman` and `on-podman-rootless` in test/endurance.
for (const name of ['docker', 'podman'] as const) {
  await describeOn(name, ['ovn', 'postgres'], (other) => {
    for (const kind of ['ovn-raft', 'postgres']) labLife(other, kind, [], ['kill', 'cut']);
  });
}
