import { until } from '../engine/until.ts';
import type { Fault, FaultLab } from './fault-suite.ts';
import { blockPort, removeRemote, type OvnLayout } from './ovn-layouts.ts';

/** Where a node has the server of its Northbound. */
export interface NorthboundServer {
  /** Name of the service that runit keeps. */
  readonly service: string;
  readonly pidFile: string;
  readonly file: string;
  /** The product's `ovn-nbctl`. */
  readonly nbctl: string;
  readonly layout: OvnLayout;
}

/** Faults of a server, its node or its network that are possible in every recipe with OVN on Raft. */
export function raftFaults(server: NorthboundServer): readonly Fault[] {
  const { service, pidFile, file } = server;
  return [
    { title: 'nothing is broken', strike: async () => [], canLose: 1 },
    {
      title: 'a follower that the others cannot reach, while its node answers',
      strike: async ({ sh, leader, followers: [node, other] }) => {
        for (const peer of [leader, other]) {
          const [, host] = (await sh(peer, `ovsdb-tool db-local-address ${file}`)).split(':');
          await sh(node, `ip route add blackhole ${host}`);
        }
        return [node];
      },
      canLose: 0,
      warning: 'replica/unreachable',
    },
    {
      title: 'a database server that was killed and stays down',
      strike: async ({ sh, followers: [node] }) => {
        await sh(node, `sv once ${service} && pkill -KILL -F ${pidFile}`);
        return [node];
      },
      canLose: 0,
    },
    {
      title: 'a database server that hangs',
      strike: async ({ sh, followers: [node] }) => {
        await sh(node, `kill -STOP "$(cat ${pidFile})"`);
        return [node];
      },
      canLose: 0,
    },
    ...(['kill', 'stop', 'pause', 'cut'] as const).map((action): Fault => ({
      title: `the leader after ${action}`,
      strike: async ({ act, leader }) => {
        await act(leader, action);
        return [leader];
      },
      canLose: 0,
    })),
    ...fileFaults(server),
    ...clientFaults(server.layout),
  ];
}

/** Servers that are healthy members, but closed to clients. `ovn-advice.ts` follows the advice for these, and for northd. */
function clientFaults(layout: OvnLayout): readonly Fault[] {
  const ways = { 'without a remote': removeRemote(layout, 'nb'), 'with a blocked port': blockPort(6641) };
  return Object.entries(ways).flatMap(([how, line]): readonly Fault[] => [
    {
      title: `the leader ${how}`,
      strike: async ({ sh, leader }) => {
        await sh(leader, line);
        return [leader];
      },
      canLose: 'broken',
      warning: 'client/unreachable',
    },
    {
      title: `both followers ${how}`,
      strike: async ({ sh, followers }) => {
        for (const node of followers) await sh(node, line);
        return [];
      },
      canLose: 'backups',
      warning: 'client/unreachable',
    },
  ]);
}

/** Faults of a server's database file. */
function fileFaults({ service, pidFile, file, nbctl }: NorthboundServer): readonly Fault[] {
  const socket = pidFile.replace(/pid$/, 'ctl');
  const control = `ovs-appctl -t ${socket}`;

  /** Moves the Northbound database of a node to a small file system, and fills it up. */
  async function fillDisk({ sh }: FaultLab, node: string): Promise<void> {
    await sh(node, `sv -w 10 stop ${service} && mv ${file} /dev/shm/ && ln -s /dev/shm/ovnnb_db.db ${file}`);
    await sh(node, `sv -w 10 start ${service} && wait-for ${socket}`);
    await sh(node, `until ${control} cluster/status OVN_Northbound | grep -q 'Leader: [0-9a-f]'; do sleep 0.1; done`);
    await sh(node, 'head -c 70M /dev/zero >/dev/shm/fill; df --output=avail /dev/shm | grep -qx " *0"');
  }

  /** Writes enough to fill the rest of the last block. */
  const writeMuch = ({ sh }: FaultLab, node: string) =>
    sh(node, `for i in $(seq 30); do timeout 10 ${nbctl} --timeout=5 ls-add "much-$i" || break; done`);

  return [
    {
      title: 'a follower with a full disk',
      strike: async (lab) => {
        await fillDisk(lab, lab.followers[0]);
        await writeMuch(lab, lab.leader);
        return [lab.followers[0]];
      },
      canLose: 0,
      warning: 'replica/cannot-write',
    },
    {
      title: 'a leader whose disk became full',
      strike: async (lab) => {
        const { sh, followers, leader } = lab;
        const [node] = followers;
        const leads = async (one: string) =>
          (await sh(one, `${control} cluster/status OVN_Northbound || true`)).includes('Role: leader');
        await fillDisk(lab, node);
        // A leader that stops hands over to any other.
        await until(async () => {
          if (await leads(node)) return true;
          for (const other of [leader, followers[1]])
            if (await leads(other)) await sh(other, `sv -w 10 restart ${service}`);
          return null;
        });
        await writeMuch(lab, leader);
        return [node];
      },
      canLose: 0,
      warning: 'replica/cannot-write',
    },
    {
      title: 'a database server that lost its file and joined again',
      strike: async ({ sh, leader, followers: [node] }) => {
        const own = (await sh(node, `ovsdb-tool db-local-address ${file}`)).trim();
        const remote = (await sh(leader, `ovsdb-tool db-local-address ${file}`)).trim();
        await sh(node, `sv -w 10 stop ${service} && rm ${file}`);
        await sh(node, `ovsdb-tool join-cluster ${file} OVN_Northbound ${own} ${remote} && sv -w 20 start ${service}`);
        return [];
      },
      canLose: 0,
      warning: 'replica/leftover',
    },
  ];
}
