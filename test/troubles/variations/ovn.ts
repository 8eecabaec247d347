import { activeBackupLayout as activeBackup } from '../../../electron/products/ovn/active-backup/troubles.ts';
import { microovnLayout as microovn } from '../../../electron/products/ovn/microovn/troubles.ts';
import { ovnRaftLayout as raft } from '../../../electron/products/ovn/raft/troubles.ts';
import { microovnCommonFolder } from '../../../electron/products/ovn/microovn/commands.ts';
import {
  appctlScript,
  replaceCertificateScript,
  type OvnLayout,
} from '../../../electron/products/ovn/troubles/layout.ts';
import { blockPortScript } from '../../../electron/core/recipes/troubles/common.ts';
import type { Trouble } from '../../../electron/core/recipes/troubles/trouble.ts';
import { commandVariation, linkVariations } from './common.ts';

const removeRemotes = (server: string) =>
  `${server} ovsdb-server/list-remotes | grep -v ^punix | xargs -n 1 ${server} ovsdb-server/remove-remote`;

const ovsdbServerVariations = (layout: OvnLayout): readonly Trouble[] => [
  commandVariation("a follower's Southbound has no remote", 'follower', removeRemotes(appctlScript(layout, 'sb'))),
  commandVariation("a follower's Southbound is stopped", 'follower', layout.stopCommand.replace('nb', 'sb')),
  commandVariation('the Northbound is compacted', 'all', `${appctlScript(layout)} ovsdb-server/compact`),
  commandVariation("northd is frozen on the leader's node", 'leader', `pkill -STOP -F ${layout.runDir}/ovn-northd.pid`),
];

const raftClusterVariations = (layout: OvnLayout): readonly Trouble[] => [
  ...ovsdbServerVariations(layout),
  commandVariation("a follower's Northbound has no remote", 'follower', removeRemotes(appctlScript(layout))),
  commandVariation("northd is paused on the leader's node", 'leader', 'ovn-appctl -t ovn-northd pause'),
  // Sleep, because Quorate can take a minute to detect this (docs/reference/limits.md).
  commandVariation("a follower's port 6641 is blocked", 'follower', `${blockPortScript(6641)}; sleep 40`),
  commandVariation("a follower's Raft port is blocked", 'follower', blockPortScript(6643)),
  commandVariation('the followers cannot reach each other', 'follower', 'ip route add blackhole $otherAddress'),
  commandVariation(
    "a follower's link is slow",
    'follower',
    'tc qdisc add dev eth0 root tbf rate 512kbit burst 4k latency 500ms',
  ),
  commandVariation(
    'the election timer is doubled',
    'leader',
    `${appctlScript(layout)} cluster/change-election-timer OVN_Northbound 6000`,
  ),
  commandVariation(
    'a follower has left the Northbound',
    'follower',
    `${appctlScript(layout)} cluster/leave OVN_Northbound`,
  ),
  commandVariation("northd runs only on the leader's node", 'followers', 'sv -w 10 stop ovn-northd'),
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
  commandVariation(
    "a follower's certificate is self-signed",
    'follower',
    replaceCertificateScript(`${microovnCommonFolder}/data/pki/ovnnb`),
  ),
  commandVariation('a follower has disabled central', 'follower', 'microovn disable central'),
  commandVariation("a follower's daemon is stopped", 'follower', 'sv -w 10 stop daemon'),
];

/** The variations for OVN with active-backup replication. */
export const activeBackupVariations: readonly Trouble[] = [
  ...ovsdbServerVariations(activeBackup),
  commandVariation(
    'a backup excludes a table',
    'follower',
    `${appctlScript(activeBackup)} ovsdb-server/set-sync-exclude-tables OVN_Northbound:Address_Set`,
  ),
  commandVariation('northd is stopped', 'leader', 'ovn-ctl --ovn-manage-ovsdb=no stop_northd'),
  ...linkVariations(6641),
];
