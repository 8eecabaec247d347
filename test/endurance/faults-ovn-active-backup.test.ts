import { faultSuite, type Fault, type FaultLab } from './fault-suite.ts';
import { activeBackup, removeRemote } from './ovn-layouts.ts';

const file = '/var/lib/ovn/ovnnb_db.db';
const pidFile = '/var/run/ovn/ovnnb_db.pid';
const control = 'ovn-appctl -t /var/run/ovn/ovnnb_db.ctl';
/** Starts the servers of a node that do not run, in their roles. */
const startServers = '. /etc/default/ovn-central && ovn-ctl $OVN_CTL_OPTS start_ovsdb';

/** Moves the Northbound database of a node to a small file system, fills it up, and writes more than fits in the last block. */
async function fillDisk({ sh, leader }: FaultLab, node: string): Promise<void> {
  await sh(node, `ovn-ctl stop_nb_ovsdb && mv ${file} /dev/shm/ && ln -s /dev/shm/ovnnb_db.db ${file}`);
  await sh(node, `${startServers} && wait-for /var/run/ovn/ovnnb_db.ctl`);
  await sh(node, 'head -c 70M /dev/zero >/dev/shm/fill; df --output=avail /dev/shm | grep -qx " *0"');
  await sh(leader, 'for i in $(seq 30); do ovn-nbctl --timeout=5 ls-add "much-$i" || break; done');
}

const faults: readonly Fault[] = [
  { title: 'nothing is broken', strike: async () => [], canLose: 'backups', inSync: 2 },
  ...(['kill', 'pause', 'cut'] as const).flatMap((action): readonly Fault[] => [
    {
      title: `the active node after ${action}`,
      strike: async ({ act, leader }) => {
        await act(leader, action);
        return [leader];
      },
      canLose: 'broken',
      warning: 'database/no-active',
    },
    {
      title: `a backup after ${action}`,
      strike: async ({ act, followers: [node] }) => {
        await act(node, action);
        return [node];
      },
      canLose: 'backups',
      inSync: 1,
      // Its server still responds, and says so after some seconds.
      also: action === 'cut' ? ['replica/not-in-sync'] : [],
    },
  ]),
  {
    title: 'the active server was killed, its node runs',
    strike: async ({ sh, leader }) => {
      await sh(leader, `pkill -KILL -F ${pidFile}`);
      return [];
    },
    canLose: 'broken',
    warning: 'database/no-active',
  },
  {
    title: 'the active server hangs',
    strike: async ({ sh, leader }) => {
      await sh(leader, `pkill -STOP -F ${pidFile}`);
      return [];
    },
    canLose: 'broken',
    warning: 'database/active-silent',
  },
  {
    title: 'the server of a backup was killed',
    strike: async ({ sh, followers: [node] }) => {
      await sh(node, `pkill -KILL -F ${pidFile}`);
      return [];
    },
    canLose: 'backups',
    inSync: 1,
    warning: 'replica/stopped',
  },
  {
    title: 'the server of a backup hangs',
    strike: async ({ sh, followers: [node] }) => {
      await sh(node, `pkill -STOP -F ${pidFile}`);
      return [];
    },
    canLose: 'backups',
    inSync: 1,
    warning: 'replica/stopped',
  },
  {
    title: 'a backup with a full disk',
    strike: async (lab) => {
      await fillDisk(lab, lab.followers[0]);
      return [];
    },
    canLose: 'backups',
    inSync: 1,
    warning: 'replica/cannot-write',
  },
  {
    title: 'an active server with a full disk',
    strike: async (lab) => {
      await fillDisk(lab, lab.leader);
      return [];
    },
    canLose: 'broken',
    warning: 'replica/cannot-write',
  },
  {
    title: 'the active server without a remote',
    strike: async ({ sh, leader }) => {
      await sh(leader, removeRemote(activeBackup, 'nb'));
      return [leader];
    },
    canLose: 'broken',
    warning: 'client/unreachable',
  },
  {
    title: 'two active servers',
    strike: async ({ sh, followers: [node] }) => {
      await sh(node, `${control} ovsdb-server/disconnect-active-ovsdb-server`);
      return [];
    },
    canLose: 'split',
    warning: 'database/split',
  },
  {
    title: 'a backup that follows nobody',
    strike: async ({ sh, followers: [node] }) => {
      await sh(node, `${control} ovsdb-server/set-active-ovsdb-server tcp:192.0.2.254:6641`);
      await sh(node, `${control} ovsdb-server/set-sync-exclude-tables ""`);
      return [];
    },
    canLose: 'backups',
    inSync: 1,
    warning: 'replica/not-in-sync',
  },
];

faultSuite({
  recipe: 'ovn-active-backup',
  settings: { demo: false },
  database: 'nb',
  promote: async ({ sh }, node) => {
    await sh(node, `${control} ovsdb-server/disconnect-active-ovsdb-server`);
  },
  faults,
});
