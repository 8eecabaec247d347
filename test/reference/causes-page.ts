import type { RecipeInfo } from '../../shared/model/recipe.ts';
import { page, table } from './markdown.ts';
import { namesOf, type Names } from './names.ts';

/**
 * The faults that Quorate recognises, and the repair that it advises for each.
 * @throws if one names an action or warning that does not exist
 */
export function causesPage(recipes: readonly RecipeInfo[]): string {
  const names = namesOf(recipes);
  return page('Causes and repairs', [
    'A [warning](warnings.md) quotes the error behind it. These are the causes that Quorate recognises in such an error, and the repairs that it advises. Names such as `rejoin` are [actions](recipes.md): `quorate do LAB rejoin NODE`.',
    ...[buttons, ovn, pacemaker, lxd, postgres, engines].flatMap((section) => section(names)),
  ]);
}

const buttons = (): readonly string[] => [
  '## Repairs beside the headline',
  'The one that loses least comes first. `quorate inspect` prints them as commands.',
  table(
    ['state', 'offered'],
    [
      [
        'a member is stopped, paused or disconnected',
        'start, resume or reconnect it. Stopped members are started together, without those that were removed from the cluster',
      ],
      [
        'a link has a fault',
        'heal the links, except in a split under Pacemaker, which would then choose whose writes are lost',
      ],
      ['no primary', 'start the old primary, which keeps its writes; or promote the standby that has received most'],
      [
        'an old primary is away beside a new one',
        'bring it back as a standby; or, after a question, start, resume or reconnect it',
      ],
      [
        'a split',
        'PostgreSQL: make the older primary a standby. Active-backup: keep the rows of one node. Pacemaker: nothing, because you have to choose whose writes are lost',
      ],
      [
        'LXD or Incus without a quorum',
        'start the lost members; or recover the quorum, unless a missing voter still responds',
      ],
    ],
  ),
];

const ovn = ({ action, warning }: Names): readonly string[] => [
  '## OVN',
  `### Clients of OVN`,
  `The warnings are ${warning('client/refused')} and ${warning('client/unreachable')}. The nodes have no iptables; \`ip rule add ipproto tcp sport 6641 blackhole\` blocks a port in \`microovn\` and \`ovn-raft\`.`,
  table(
    ['fault', 'the client gets', 'repair'],
    [
      [
        '`external_ids:ovn-nb` of a node in `ovn-raft` has another port or protocol, e.g. the port of Raft',
        'no answer',
        'set it',
      ],
      ['the remote was removed', '`Connection refused`', '`ovsdb-server/add-remote`'],
      ["MicroOVN's row in `Connection` was deleted", '`Connection refused`', '`set-connection`, on the local socket'],
      [
        "the Southbound's connection is `read-only`",
        '`insert operation not allowed`',
        'set `read_only=false`, with another spelling of the target: a server ignores the change otherwise',
      ],
      [
        "the server's certificate has expired, or is self-signed",
        '`certificate verify failed`',
        `\`microovn certificates reissue\`, or ${action('ovn-raft', 'renew-certificate')} in \`ovn-raft\``,
      ],
      ["the clients' certificates have expired", '`sslv3 alert certificate expired`', "the same, on the client's node"],
    ],
  ),
  '### northd',
  `Each one is asked every 3 s. The warnings are ${warning('northd/not-working')} and ${warning('northd/none-active')}.`,
  table(
    ['ovn-northd', 'reported after', 'repair'],
    [
      ['is paused', 'the next check', '`resume`'],
      ['is frozen by SIGSTOP', 'one missed answer', 'SIGCONT'],
      [
        'is stopped, or was killed where nothing restarts it',
        '2 s',
        `\`sv up\`, \`snap start\` in \`microovn\`, or ${action('ovn-active-backup', 'start-northd')} in \`ovn-active-backup\``,
      ],
      [
        'was started with the address of a backup, of another database, or only of followers',
        '2 s',
        'correct the option, or `start-northd`',
      ],
      ['keeps crashing, e.g. for lack of memory', '15 s', 'not known'],
      ['is not connected, or does not respond', '25 s', 'not known'],
      [
        'is active, but `sb_cfg` is behind `nb_cfg`, or the Southbound lacks a switch or port, or keeps a deleted switch, or its commits keep failing',
        '15 s',
        '`ovsdb-client convert`, if a schema is older than that of the programs',
      ],
      ['is a standby, and so are all others', '15 s', 'not known'],
    ],
  ),
  '### Chassis, tunnels and disks',
  `The warnings are ${warning('chassis/not-working')}, ${warning('tunnel/down')} and ${warning('replica/low-on-disk')}. The times are for a watched lab; \`quorate inspect\` reports an existing fault after at most 7 s. A node gets 15 s after its start for its daemons.`,
  table(
    ['fault', 'reported after', 'repair'],
    [
      [
        '`ovn-controller` is paused, or a daemon is frozen',
        'the next check, or one missed answer',
        '`debug/resume`, SIGCONT',
      ],
      ['`ovn-controller`, `ovs-vswitchd` or its database is stopped', '15 s', '`sv up`, or `snap start` in `microovn`'],
      [
        '`ovn-match-northd-version` is set, and `ovn-controller` has another version than northd',
        '5 s',
        'finish the upgrade, or remove the setting',
      ],
      ['`ovn-encap-ip` or `ovn-encap-type` is missing', '15 s', 'set it'],
      [
        'the chassis is not connected to the Southbound',
        '25 s',
        'set `ovn-remote`, if it lacks addresses of the Southbound',
      ],
      ['it is not registered under its `system-id`', '25 s', 'set the name that the Southbound has for this node'],
      ['its `nb_cfg` stays behind that of the Southbound', '25 s', 'not known'],
      ['packets do not cross a tunnel', '7 s', "set `ovn-encap-ip`, if it is not the node's address on *Underlay*"],
      [
        'the disk of a server is full. A Raft leader commits until the last block of its file is full, but its vote no longer counts',
        '10 s',
        'make room',
      ],
    ],
  ),
];

const pacemaker = ({ warning }: Names): readonly string[] => [
  '## Pacemaker',
  `The simulation raises ${warning('failover/blocked')}, ${warning('failover/stuck')} and ${warning('replica/blocked')}, with the commands of the repair. \`crm_simulate -LS --node-fail node-1\` shows the same by hand. Quorate checks these itself:`,
  table(
    ['what', 'how it counts'],
    [
      [
        'fencing',
        'It works if `stonith_admin` on a remaining node lists a device for the failed node, and that device reports a good status. With a topology, all devices of one level have to. `meatware`, `suicide` and `ssh` do not count.',
      ],
      ['the quorum', "Corosync's votes. A node on which only Pacemaker is stopped still votes."],
      [
        'replication',
        'Pacemaker does not notice a backup that replicates nothing, does not catch up, or cannot write. If it would promote that one, or if the scores are equal, the lab cannot lose its active node.',
      ],
    ],
  ),
];

const lxd = ({ action, warning }: Names): readonly string[] => [
  '## LXD and Incus',
  'The vote of a member whose daemon responds does not count for these causes. A voter that clients cannot use only gets a warning, since every member passes writes on to the leader.',
  table(
    ['cause', 'repair'],
    [
      [
        'the disk of `database/global` has less than 8 MiB or no inodes left, or the folder is not writable',
        'make room, or allow writes. The daemon needs no restart',
      ],
      ["the trust store, or one member's copy of it, lacks its `server.crt`", action('lxd', 'trust-members')],
      ['its `server.crt` has expired', action('lxd', 'renew-certificate')],
      ['its `cluster.crt` is not that of the others', action('lxd', 'copy-certificate')],
      ['its node no longer has its cluster address', '`quorate restart`, which gives the address back'],
      ['`cluster.https_address` was edited in its local database only', action('lxd', 'restore-address')],
      ['it has an older version than another member, and its daemon has ended', action('lxd', 'upgrade')],
      ['it does not respond to the leader', 'check routes, firewall rules and delays'],
      [
        'it receives nothing from the leader, LXD calls it `Offline`, or its daemon ends at each start',
        'one of the above, if the error shows that cause',
      ],
    ],
  ),
  table(
    ['other warning', 'repair'],
    [
      [
        warning('member/no-link'),
        'Repair the link. Each follower tries the others every 20 s. With three voters, the lab cannot lose its leader meanwhile.',
      ],
      [warning('member/clock'), 'Set the clock. Only virtual machines have clocks of their own.'],
      [
        warning('node/api-silent'),
        'It still waits for the old leader: resume or kill that one, or use another member.',
      ],
      [warning('database/leftover'), action('lxd', 'remove-raft-node')],
      [
        warning('node/removed'),
        '`quorate finish` erases its old database and lets it join again, unless it has instances or volumes.',
      ],
      [warning('database/one-domain'), 'Use three failure domains. Of two, one always has the majority.'],
    ],
  ),
];

const postgres = ({ action, warning }: Names): readonly string[] => [
  '## PostgreSQL',
  '### Clients of PostgreSQL',
  `The warnings are ${warning('client/refused')} and ${warning('client/unreachable')}. A role that owns tables or may insert into some must be able to insert into one of them, and any other must be able to create one. Quorate uses TLS if \`pg_hba.conf\` demands it, and in \`openattic\` the password of \`database.ini\`.`,
  table(
    ['the client gets', 'repair'],
    [
      [
        '`cannot execute … in a read-only transaction`',
        'reset `default_transaction_read_only` where it is set: server, role or database',
      ],
      ['`no pg_hba.conf entry`, `pg_hba.conf rejects connection`', 'a line at the top of that file'],
      ['`password authentication failed`', 'set the old password again, or extend an expired one'],
      ['`not permitted to log in`, `not currently accepting connections`', '`LOGIN`, `ALLOW_CONNECTIONS`'],
      ['`too many connections`, `remaining connection slots are reserved`', 'end sessions, or lift the limit'],
      ['`permission denied` for the database, the schema or a table', '`GRANT`'],
      ['the role or the database does not exist', '`quorate finish`, which creates them without their tables'],
      ['`No space left on device`', 'make room'],
      ['`Connection refused`', 'correct `listen_addresses` or `port`, if that is the cause'],
    ],
  ),
  '### Standbys that do not replicate',
  `The warning is ${warning('replica/not-in-sync')}.`,
  table(
    ['cause', 'repair'],
    [
      ['it follows a server that is gone, or a timeline that has ended', action('postgres', 'rejoin')],
      ['its replay is paused, so it does not connect again', '`pg_wal_replay_resume()`'],
      ['its replication slot does not exist', '`rejoin`, which creates the slot'],
      ['the primary has removed the write-ahead log that it needs', '`rejoin --set how=copy`'],
      ['its password is wrong, or `pg_hba.conf` has no line for it', 'correct that file'],
      ['the role `replicator` has expired, or may not log in or replicate', '`ALTER ROLE`'],
      [
        'the primary does not listen at that address or port',
        'correct `listen_addresses` or `port`; `rejoin` if the standby has the wrong port',
      ],
      ['its disk is full', 'make room'],
    ],
  ),
  '### Servers that are stopped',
  `The warning is ${warning('replica/stopped')}. Errors in the settings never reach the log, so Quorate asks \`postgres -C\` for them.`,
  table(
    ['cause', 'repair'],
    [
      [
        'it was shut down or killed',
        `${action('postgres', 'start-server')}; \`rejoin\` for a primary that was replaced`,
      ],
      ['a mistake in the settings or in `pg_hba.conf`, or a missing library', 'correct the line, then start it'],
      [
        'a limit such as `max_connections` is lower than on the primary. A standby that runs pauses its replay instead',
        'raise it, then start it',
      ],
      ['its disk is full', 'make room, then start it'],
      ['others may write to its data folder', '`chmod`, then start it'],
      ['its last checkpoint is gone', '`rejoin --set how=copy`, if there is a primary'],
      ['it waits for its last sessions in a smart shutdown', 'restart it'],
    ],
  ),
];

const engines = (): readonly string[] => [
  '## What an engine may lack',
  '`quorate doctor` has a note for each of these.',
  table(
    ['engine', 'effect', 'repair'],
    [
      [
        'rootless',
        'no LXD or Incus lab with `instances=true`: instances need loop devices, and more user ids than a user has',
        'an engine that runs as root, or `--on vm`',
      ],
      [
        'rootless on cgroup v1',
        'nodes cannot be paused, so there is no snapshot of a running lab, no proof, and no jump in a walkthrough. Nodes have no limits, and their usage is not shown',
        'cgroup v2',
      ],
      [
        'without the cgroup controller `memory` or `pids`',
        'nodes run without that limit. Without `memory`, their usage is not shown',
        "for a rootless engine, `Delegate=` in systemd's `user@.service`",
      ],
      ['rootless, and you may not open `/dev/net/tun`', 'no labs', '`sudo chmod 666 /dev/net/tun`, as udev sets it'],
      [
        'Podman as root on a machine where Docker has run',
        "Docker's rules stay in the packet filter, and drop the traffic of internal networks: no OVN tunnels, and no LXD, Incus or recipe folder with several nodes. If Podman uses nftables, it cannot build images either",
        'start Docker, or add the rules that `doctor` prints. Only root can read the filter, so other users get a note and no refusal',
      ],
      [
        'with SELinux enforcing',
        'no lab with Open vSwitch, and no delay or loss on links',
        '`sudo setsebool -P container_use_devices=true`',
      ],
      [
        'an Incus project without networks, or in which Quorate may not choose hosts',
        'no labs',
        '[its settings](../engines.md#for-the-administrator)',
      ],
      [
        'Podman with runc 1.3 or later',
        "no LXD or Incus lab: runc fails because Quorate hides the host's `/proc/sys/kernel` from these nodes",
        "crun, which is Podman's default",
      ],
    ],
  ),
];
