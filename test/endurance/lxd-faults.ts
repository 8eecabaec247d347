import type { Dialect } from '../../electron/products/lxd/dialect.ts';
import { faultSuite, type Fault, type FaultLab } from './fault-suite.ts';
import { breaksOf } from '../../electron/products/lxd/troubles/breaks.ts';

/** Breaks the daemon, the node or the network of the leader or a follower, with LXD or Incus. */
export function lxdFaults(dialect: Dialect): void {
  const { kind, admin, daemon } = dialect;
  const breaks = breaksOf(dialect);
  /** A follower loses its vote. */
  const onFollower = (title: string, line: string, warning: string): Fault => ({
    title,
    strike: async ({ sh, followers: [node] }) => {
      await sh(node, line);
      return [node];
    },
    canLose: 0,
    warning,
  });
  /** Lets members look like ones with an older version. A daemon reads this when it starts, and then waits for their upgrade. */
  const outdate = ({ sh }: FaultLab, on: string, members: string) =>
    // Unlike the API, `sql` does not wait for another transaction.
    sh(
      on,
      `for try in 1 2 3 4 5; do ${admin.join(' ')} sql global "UPDATE nodes SET schema = schema - 1 WHERE ${members}" && exit; sleep 1; done; exit 1`,
    );
  const faults: readonly Fault[] = [
    {
      title: 'a member that the others cannot reach, while its node answers',
      strike: async ({ sh, leader, followers: [node, other] }) => {
        for (const peer of [leader, other])
          await sh(node, `ip route add blackhole "$(getent ahostsv4 ${peer} | awk '{ print $1; exit }')"`);
        return [node];
      },
      canLose: 0,
      warning: 'replica/unreachable',
    },
    {
      title: 'an upgraded member that waits for the others',
      strike: async (lab) => {
        const { sh, leader, followers } = lab;
        const [node] = followers;
        await outdate(lab, leader, `name != '${node}'`);
        await sh(node, `pkill -KILL -x ${daemon}`);
        return [node];
      },
      canLose: 1,
      warning: 'replica/blocked',
    },
    {
      title: 'upgraded members that all wait for a stopped one',
      strike: async (lab) => {
        const { sh, act, leader, followers } = lab;
        const [node, other] = followers;
        await act(node, 'kill');
        await outdate(lab, leader, `name = '${node}'`);
        for (const one of [leader, other]) await sh(one, `pkill -KILL -x ${daemon}`);
        return [node];
      },
      canLose: 'broken',
      warning: 'replica/blocked',
    },
    {
      title: 'a follower that lost its network',
      strike: async ({ act, followers: [node] }) => {
        await act(node, 'cut');
        return [node];
      },
      canLose: 0,
    },
    {
      title: 'full disks on all members',
      strike: async ({ sh, leader, followers }) => {
        for (const node of [...followers, leader]) await sh(node, breaks.fullDisk);
        return [];
      },
      canLose: 'broken',
      warning: 'replica/cannot-write',
      also: ['replica/damaged'],
    },
    onFollower('a follower that is no longer trusted', `${breaks.untrusted} && ${breaks.crash}`, 'replica/blocked'),
    {
      title: 'a leader whose port for clients is blocked',
      strike: async ({ sh, leader }) => {
        await sh(leader, breaks.clientPortBlocked);
        return [];
      },
      canLose: 1,
      warning: 'client/unreachable',
    },
  ];
  faultSuite({
    recipe: kind,
    settings: { offlineThreshold: 11 },
    database: 'dqlite',
    faults,
  });
}
