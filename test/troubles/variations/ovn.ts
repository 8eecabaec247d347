import { layout as activeBackup } from '../../../electron/products/ovn/active-backup/troubles.ts';
import { layout as microovn } from '../../../electron/products/ovn/microovn/troubles.ts';
import { layout as raft } from '../../../electron/products/ovn/raft/troubles.ts';
import { common } from '../../../electron/products/ovn/microovn/commands.ts';
import { control, replaceCertificate, type OvnLayout } from '../../../electron/products/ovn/troubles/layout.ts';
import { blockPort } from '../../../electron/core/recipes/troubles/common.ts';
import type { Trouble } from '../../../electron/core/recipes/troubles/trouble.ts';
import { command, linkVariations } from './common.ts';

const removeRemotes = (server: string) =>
  `${server} ovsdb-server/list-remotes | grep -v ^punix | xargs -n 1 ${server} ovsdb-server/remove-remote`;

const ovsdbServerVariations = (layout: OvnLayout): readonly Trouble[] => [
  command("a follower's Southbound has no remote", 'follower', removeRemotes(control(layout, 'sb'))),
  command("a follower's Southbound is stopped", 'follower', layout.stop.replace('nb', 'sb')),
  command('the Northbound is compacted', 'all', `${control(layout)} ovsdb-server/compact`),
  command("northd is frozen on the leader's node", 'leader', `pkill -STOP -F ${layout.run}/ovn-northd.pid`),
];

const raftClusterVariations = (layout: OvnLayout): readonly Trouble[] => [
  ...ovsdbServerVariations(layout),
  command("a follower's Northbound has no remote", 'follower', removeRemotes(control(layout))),
  command("northd is paused on the leader's node", 'leader', 'ovn-appctl -t ovn-northd pause'),
  // Sleep, because Quorate can take a minute to detect this (docs/reference/limits.md).
  command("a follower's port 6641 is blocked", 'follower', `${blockPort(6641)}; sleep 40`),
  command("a follower's Raft port is blocked", 'follower', blockPort(6643)),
  command('the followers cannot reach each other', 'follower', 'ip route add blackhole $otherAddress'),
  command(
    "a follower's link is slow",
    'follower',
    'tc qdisc add dev eth0 root tbf rate 512kbit burst 4k latency 500ms',
  ),
  command(
    'the election timer is doubled',
    'leader',
    `${control(layout)} cluster/change-election-timer OVN_Northbound 6000`,
  ),
  command('a follower has left the Northbound', 'follower', `${control(layout)} cluster/leave OVN_Northbound`),
  command("northd runs only on the leader's node", 'followers', 'sv -w 10 stop ovn-northd'),
  ...linkVariations(6641, 6643),
];

/**
 * The variations for the `ovn-raft` recipe: configuration changes and faults under which Quorate's verdict must stay
 * true.
 */
export const raftVariations = raftClusterVariations(raft);

/** The variations for MicroOVN: those of any OVN Raft cluster, plus changes to its certificates and services. */
export const microovnVariations: readonly Trouble[] = [
  ...raftClusterVariations(microovn),
  command("a follower's certificate is self-signed", 'follower', replaceCertificate(`${common}/data/pki/ovnnb`)),
  command('a follower has disabled central', 'follower', 'microovn disable central'),
  command("a follower's daemon is stopped", 'follower', 'sv -w 10 stop daemon'),
];

/** The variations for OVN with active-backup replication. */
export const activeBackupVariations: readonly Trouble[] = [
  ...ovsdbServerVariations(activeBackup),
  command(
    'a backup excludes a table',
    'follower',
    `${control(activeBackup)} ovsdb-server/set-sync-exclude-tables OVN_Northbound:Address_Set`,
  ),
  command('northd is stopped', 'leader', 'ovn-ctl --ovn-manage-ovsdb=no stop_northd'),
  ...linkVariations(6641),
];
