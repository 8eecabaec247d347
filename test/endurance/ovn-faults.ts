import { blockPort } from '../../electron/recipes/troubles/common.ts';
import { until } from '../engine/until.ts';
import type { Fault, FaultLab } from './fault-suite.ts';

/** Where a node has the server of its Northbound. */
export interface NorthboundServer {
  /** Name of the service that runit keeps. */
  readonly service: string;
  readonly pidFile: string;
  readonly file: string;
  /** The product's `ovn-nbctl`. */
  readonly nbctl: string;
}

/** Faults of a server, its node or its network in every recipe with OVN on Raft, which no trouble covers. */
export function raftFaults(server: NorthboundServer): readonly Fault[] {
  return [
    {
      title: 'the leader after stop',
      strike: async ({ act, leader }) => {
        await act(leader, 'stop');
        return [leader];
      },
      canLose: 0,
    },
    {
      title: 'both followers with a blocked port',
      strike: async ({ sh, followers }) => {
        for (const node of followers) await sh(node, blockPort(6641));
        return [];
      },
      canLose: 'backups',
      warning: 'client/unreachable',
    },
    ...fileFaults(server),
  ];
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
  ];
}
