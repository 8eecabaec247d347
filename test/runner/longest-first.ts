import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * The files of `test/engine/` and `test/endurance/` that take more than about a minute, longest first. Only the order
 * among files of the same part of the test suite matters. The summary of a run lists its slowest files, which helps to
 * update this list. The last line has unit tests that mostly wait, and so can overlap with the linters.
 */
const slowestFiles = `
  cases-ovn-pacemaker cases-patroni cases-valkey cases-ovn-raft cases-postgres cases-lxd cases-microovn
  cases-ovn-active-backup cases-etcd cases-incus cases-openattic walkthroughs kill-ovn-raft hunt
  guard-pacemaker cases-incus-ovn guard-membership layers-rollout layers layers-builds layers-postgres guard-valkey
  rounds kill-microovn kill-lxd-upgrade kill-lxd kill-machines on-hosts
  recipe-ovn-pacemaker-life recipe-ovn-pacemaker-two recipe-ovn-balancer lxd-actions script labs-apart other-engines troubles
  recipe-lxd-life cli-lab-others contract recipe-ovn-pacemaker incus-contract vm-lab engines incus-actions recipe-microovn-life cli-input install
  postgres-safety hosts cli-lab openattic-database recipe-ovn-raft-life lxd-upgrade-away postgres-roles recipe-lxd recipe-incus
  recipe-microovn recipe-ovn-raft recipe-etcd
  desktop/start-up released/stored-labs nodes/copy desktop/packaging writing/writings`
  .trim()
  .split(/\s+/);

/**
 * A Vitest sequencer that starts the slowest files first. By default Vitest starts with the largest files, so a small
 * but slow one would run alone at the end.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => {
      const index = slowestFiles.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
      return index === -1 ? slowestFiles.length : index;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
