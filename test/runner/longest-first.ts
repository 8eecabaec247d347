import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Files of `test/engine/` and `test/endurance/` that take more than about a minute, the longest first. Only the order
 * within a part matters, and the summary of a run lists its slowest files. The last line has unit tests, which mostly
 * wait while the linters work.
 */
const longest = `
  cases-ovn-pacemaker cases-patroni cases-valkey cases-ovn-raft cases-postgres cases-lxd cases-microovn
  cases-ovn-active-backup cases-etcd cases-incus cases-openattic walkthroughs kill-ovn-raft hunt
  rounds kill-microovn kill-lxd-upgrade kill-lxd kill-machines on-hosts
  recipe-ovn-pacemaker-life recipe-ovn-pacemaker-two recipe-ovn-balancer lxd-actions script labs-apart other-engines troubles
  recipe-lxd-life cli-lab-others contract recipe-ovn-pacemaker incus-contract vm-lab engines incus-actions recipe-microovn-life cli-input install
  postgres-safety hosts cli-lab openattic-database recipe-ovn-raft-life lxd-upgrade-away postgres-roles recipe-lxd recipe-incus
  recipe-microovn recipe-ovn-raft recipe-etcd
  desktop/start-up released/stored-labs nodes/copy desktop/packaging writing/writings`
  .trim()
  .split(/\s+/);

/**
 * Begins with the files that take longest. Vitest would begin with the biggest, and a small, long one would run alone
 * at the end.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => {
      const at = longest.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
      return at === -1 ? longest.length : at;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
