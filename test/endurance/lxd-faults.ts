import type { Dialect } from '../../electron/products/lxd/dialect.ts';
import { faultSuite, type Fault, type FaultLab } from './fault-suite.ts';
import { breaksOf } from '../../electron/products/lxd/troubles/breaks.ts';

/** Breaks the daemon, the node or the network of the leader or a follower, with LXD or Incus. */
export function lxdFaults(dialect: Dialect): void {
  const { kind, client, admin, daemon, service } = dialect;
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
    { title: 'nothing is broken', strike: async () => [], canLose: 1 },
    {
      title: 'a daemon that was stopped',
      strike: async ({ sh, followers: [node] }) => {
        await sh(node, `sv -w 30 stop ${service}`);
        return [node];
      },
      canLose: 0,
    },
    {
      title: 'a daemon that was killed and stays down',
      strike: async ({ sh, followers: [node] }) => {
        await sh(node, `sv once ${service} && pkill -KILL -x ${daemon}`);
        return [node];
      },
      canLose: 0,
    },
    {
      title: 'a member that was removed while it was off, and started again',
      strike: async ({ sh, act, leader, followers: [node] }) => {
        await act(node, 'kill');
        await sh(leader, `${client} cluster remove ${node} --force --yes`);
        await act(node, 'start');
        return [node];
      },
      // Of two members, only the leader votes.
      canLose: 'backups',
      warning: 'node/removed',
      also: ['database/leftover'],
    },
    {
      title: 'a daemon that hangs',
      strike: async ({ sh, followers: [node] }) => {
        await sh(node, `pkill -STOP -x ${daemon}`);
        return [node];
      },
      canLose: 0,
    },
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
    onFollower('a follower whose disk is full', breaks.fullDisk, 'replica/cannot-write'),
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
    onFollower('a follower with another cluster certificate', breaks.otherClusterCertificate, 'replica/blocked'),
    onFollower('a follower with another address', breaks.otherAddress, 'replica/unreachable'),
    onFollower('a follower whose log is damaged', breaks.damaged, 'replica/damaged'),
    {
      title: 'followers that cannot reach each other',
      strike: async ({ sh, followers: [node, other] }) => {
        await sh(node, `ip route add blackhole "$(getent ahostsv4 ${other} | awk '{ print $1; exit }')"`);
        return [];
      },
      canLose: 'backups',
      warning: 'member/no-link',
    },
    {
      title: 'a leader whose port for clients is blocked',
      strike: async ({ sh, leader }) => {
        await sh(leader, breaks.clientPortBlocked);
        return [];
      },
      canLose: 1,
      warning: 'client/unreachable',
    },
    ...(['kill', 'pause', 'cut'] as const).map((action): Fault => ({
      title: `the leader after ${action}`,
      strike: async ({ act, leader }) => {
        await act(leader, action);
        return [leader];
      },
      canLose: 0,
    })),
  ];
  faultSuite({
    recipe: kind,
    settings: { offlineThreshold: 11 },
    database: 'dqlite',
    faults,
  });
}
