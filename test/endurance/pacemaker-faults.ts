import { until } from '../engine/until.ts';
import type { Fault, FaultLab, FaultSuite } from './fault-suite.ts';
import { pacemakerChange } from './hunt/changes-pacemaker.ts';

const file = '/var/lib/ovn/ovnnb_db.db';
const pidFile = '/var/run/ovn/ovnnb_db.pid';
const control = 'ovn-appctl -t /var/run/ovn/ovnnb_db.ctl';
const resource = 'ovndb_servers';
const clone = 'ovndb_servers-master';

/** A failover of a cluster on a busy machine takes this long, in milliseconds. */
export const refusal = 30_000;

/** A lab with a virtual IP address. */
export const withAddress: Omit<FaultSuite, 'faults'> = {
  recipe: 'ovn-pacemaker',
  // Monitors so rare that Pacemaker does not repair what is to be looked at.
  settings: { token: 3000, monitorAddress: 600 },
  database: 'nb',
  refusal,
};

/** A fault that is one command of an operator. The nodes stay usable for clients. */
const typed = (title: string, line: (lab: FaultLab) => string, more: Omit<Fault, 'title' | 'strike'>): Fault => ({
  title,
  ...more,
  strike: async (lab) => {
    await lab.sh(lab.leader, line(lab));
    return [];
  },
});

/** Moves the Northbound file of a backup to a small file system, and fills that up. */
async function fillDisk({ sh }: FaultLab, node: string): Promise<void> {
  await sh(node, `pcs node standby ${node} --wait=60`);
  await sh(node, `mkdir /run/small && mv ${file} /run/small/ && ln -s /run/small/ovnnb_db.db ${file}`);
  await sh(node, `pcs node unstandby ${node} --wait=60`);
  await sh(node, 'head -c 70M /dev/zero >/run/small/fill; df --output=avail /run | grep -qx " *0"');
}

/** A backup is blocked when its next start has timed out. Until then, a promotion would wait for that start. */
async function untilBlocked({ sh, leader }: FaultLab, node: string): Promise<void> {
  const query = `crm_failcount --query --resource ${resource} --node ${node}`;
  let count = '';
  await until(
    async () => /INFINITY/.exec((count = await sh(leader, query))),
    () => count,
    300_000,
  );
}

export const nodeFaults: readonly Fault[] = [
  {
    title: 'a backup after kill',
    strike: async ({ act, followers: [node] }) => {
      await act(node, 'kill');
      return [node];
    },
    canLose: 0,
  },
  {
    title: 'a backup that the others cannot reach, while its node responds',
    strike: async ({ sh, leader, followers: [node, other] }) => {
      for (const peer of [leader, other])
        await sh(node, `ip route add blackhole "$(getent ahostsv4 ${peer} | awk '{ print $1; exit }')"`);
      return [node];
    },
    canLose: 0,
    warning: 'replica/offline',
  },
  {
    title: 'the majority of the cluster was killed',
    strike: async ({ sh, act, leader, followers }) => {
      for (const node of followers) await act(node, 'kill');
      // Quorate knows at once. Pacemaker needs some seconds to notice it and to stop the databases.
      await sh(leader, `while pkill -0 -F ${pidFile}; do sleep 0.5; done`);
      return followers;
    },
    canLose: 'broken',
    warning: 'database/no-quorum',
  },
  {
    title: 'a backup after kill, with no-quorum-policy=ignore',
    strike: async ({ sh, act, leader, followers: [node] }) => {
      await sh(leader, 'pcs property set no-quorum-policy=ignore');
      await act(node, 'kill');
      return [node];
    },
    canLose: 1,
  },
  ...(['ignore', 'freeze'] as const).map((policy): Fault => ({
    title: `the majority was killed, with no-quorum-policy=${policy}`,
    strike: async ({ sh, act, leader, followers }) => {
      await sh(leader, `pcs property set no-quorum-policy=${policy}`);
      for (const node of followers) await act(node, 'kill');
      return followers;
    },
    canLose: 0,
    warning: 'database/no-quorum',
  })),
  typed('both backups in standby', ({ followers }) => `pcs node standby ${followers.join(' ')}`, {
    canLose: 'backups',
    warning: 'replica/blocked',
  }),
];

export const resourceFaults: readonly Fault[] = [
  typed('the promoted server was killed, its node runs', () => `pkill -KILL -F ${pidFile}`, {
    canLose: 1,
    warning: 'resource/failed',
  }),
  {
    title: 'the server of a backup hangs, and nothing monitors it',
    strike: async ({ sh, followers: [node] }) => {
      await sh(node, `pcs node maintenance ${node}`);
      await sh(node, `pkill -STOP -F ${pidFile}`);
      return [];
    },
    canLose: 1,
  },
  {
    title: 'a backup is blocked after a failure',
    strike: async (lab) => {
      const [node] = lab.followers;
      await lab.sh(node, `chmod -x /usr/share/ovn/scripts/ovn-ctl; pkill -KILL -F ${pidFile}`);
      await untilBlocked(lab, node);
      return [];
    },
    canLose: 1,
    warning: 'resource/failed',
  },
  typed(
    'no backup may be promoted',
    ({ followers }) =>
      followers
        .map((node) => `pcs constraint location ${clone} rule role=Promoted score=-INFINITY '#uname' eq ${node}`)
        .join(' && '),
    { canLose: 'backups', warning: 'replica/blocked' },
  ),
  {
    title: 'a backup follows nobody',
    strike: async ({ sh, leader, followers: [node] }) => {
      // Both backups have a score of 5 and the promoted server has 10. Without this, Pacemaker may choose the good one.
      await sh(leader, `pcs constraint location ${clone} rule role=Promoted score=3 '#uname' eq ${node}`);
      await sh(node, `${control} ovsdb-server/set-active-ovsdb-server tcp:192.0.2.254:6641`);
      await sh(node, `${control} ovsdb-server/connect-active-ovsdb-server`);
      await sh(node, `${control} ovsdb-server/set-sync-exclude-tables ""`);
      return [];
    },
    canLose: 'backups',
    warning: 'replica/not-in-sync',
  },
  {
    title: 'a backup with a full disk',
    strike: async (lab) => {
      await fillDisk(lab, lab.followers[0]);
      await lab.sh(lab.leader, 'for i in $(seq 30); do ovn-nbctl --timeout=5 ls-add "much-$i" || break; done');
      await untilBlocked(lab, lab.followers[0]);
      return [];
    },
    // The server calls itself active, so Pacemaker restarts it, which fails: the backup is blocked.
    also: ['replica/cannot-write'],
    canLose: 1,
    warning: 'resource/failed',
  },
  typed('the databases are disabled', () => `pcs resource disable ${resource}`, {
    canLose: 'broken',
    warning: 'resource/disabled',
  }),
];

/** The change of the hunt with this title, and what Quorate must show after it. */
function changed(title: string, more: Omit<Fault, 'title' | 'strike'>): Fault {
  return {
    title,
    ...more,
    strike: (lab) =>
      pacemakerChange(title)
        .apply(lab)
        .then(() => []),
  };
}

/** Nothing looks wrong in `pcs status` until a node fails. */
export const failoverFaults: readonly Fault[] = [
  ...['fencing is on with a device that lacks the promoted node', 'only the promoted node has capacity'].map((title) =>
    changed(title, { canLose: 'backups', warning: 'failover/blocked' }),
  ),
  changed('the cluster is opt-in, and one backup was forgotten', { canLose: 1, warning: 'replica/blocked' }),
  changed('fencing is on with a device that works', { canLose: 1 }),
];

export const addressFaults: readonly Fault[] = [
  typed(
    'the port of the Northbound is closed',
    () => `${control} ovsdb-server/list-remotes | grep -v ^punix | xargs -n 1 ${control} ovsdb-server/remove-remote`,
    { canLose: 'broken', warning: 'client/unreachable' },
  ),
];
