import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { testLabLifecycle } from '../other-engines/lab-life.ts';

// Without systemd, rootless Docker has no cgroups, so it can neither pause a node nor take a snapshot of a running lab.
await describeOnOtherEngine('docker-rootless', ['ovn', 'net'], (other) => {
  testLabLifecycle(other, 'ovn-raft', [], ['kill', 'partition']);
});
