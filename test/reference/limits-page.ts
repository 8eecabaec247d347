import { connectionLimit } from '../../electron/cli/nodes/port-pipe.ts';
import { recordLimit } from '../../electron/core/labs/recorder.ts';
import { captureLimits } from '../../shared/model/capture.ts';
import { largestFile } from '../../shared/model/checked-file.ts';
import { drillLimit } from '../../shared/model/drill.ts';
import { maxResults } from '../../shared/model/result.ts';
import { maxHistoryEntries } from '../../shared/model/history.ts';
import { mostLogLines } from '../../shared/model/logs.ts';
import { page, size, table } from './markdown.ts';

/** For each topic, what is limited and how. A number that the code exports is taken from there. */
const limits: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'The app': {
    'flight recorder': `It keeps the newest ${recordLimit} events of a lab, and has lanes for the three gateways that moved last.`,
    'command history': `It keeps the deploy and the newest ${maxHistoryEntries} changes, without the snapshots of walkthroughs.`,
    walkthroughs:
      'If a terminal is busy for 8 s, **Do it for me** runs the command without it. A command that fails on its second run keeps its tick and its saved value.',
    'search in a terminal': 'It highlights up to 1000 matches.',
    'Network view':
      'A network with more than 600 switches and routers, or more than 800 connections, is shown as a list. A switch with more than 6 ports only has rows for those that are traced, selected, found or down.',
  },
  'Files of users': {
    size: `Lab files, experiments and walkthroughs have up to ${size(largestFile)}, with 40 levels of YAML. Markdown has up to 16 levels, and 1000 brackets, stars and the like in one paragraph.`,
    encoding:
      'UTF-8 and UTF-16, with any line ends. Windows-1252 and Latin-1 are read with a note, because they can only be guessed.',
    'pasted text': 'Non-breaking spaces, and curly quotes around a value, count as normal ones.',
    mistakes: 'Up to 50 are listed.',
  },
  'The headline': {
    '`list`, `inspect`, `wait`':
      'They wait up to 10 s for all checks, and longer in a large lab. If some have not ended, the headline is "Checking…".',
    'status scripts':
      'That of a working server runs every 2 s. After a change, it runs up to five times a second at first, and once a second for 15 s. So a new leader can show a second late, and a stopped server 2 s. Each run is a subshell of one shell that stays in the node, so `$$` does not change.',
    'firewalls in nodes':
      "In OVN's Raft, and in recipe folders with `net-admin`, each follower sends a SYN to the other followers' port for elections every 5 s. A rule that answers with a TCP reset looks like a closed port, and is not reported.",
    'time limits of clients':
      'The headline does not know them. With a delay of 700 ms on all links, OVN commits and the headline stays green, but `ovn-nbctl` often fails to connect.',
    'slow links':
      "For OVSDB, a candidate is taken to wait its election timer and 500 ms. dqlite does not report its timer. Quorate's test write is small, so at a few kbit/s it succeeds while `ovn-nbctl`, which first loads the database, times out.",
    quotes:
      'While a server repeats an error, its warning keeps the same line for 10 minutes, or for 30 s if the wording changes.',
    'failed repairs':
      'An action, a change of members or `finish` that has failed is not offered for 3 minutes, or until another change has worked. A command that you type in a node is not followed.',
    PostgreSQL:
      'Each server is tried by a client on one other node, so a mistake in the password file of a third node is not seen.',
    snapshots:
      'The headline keeps its last value for at most 15 s after the nodes resume. The snapshot of a process on another machine looks like paused nodes.',
    'recipe folders':
      'While a node has a problem, the last 24 KiB of each of its logs are read every 2 s. A line explains the problem if it is from the last 2 minutes, and from after the last start of the service. A service keeps crashing if it has ended twice within 30 s, each time after less than 8 s.',
    etcd: 'A slow disk is only seen after two writes, by the log, and for at most 3 minutes after the last one. With `auth enable`, Quorate only tries a read, and each login is an entry in the Raft log. Members whose data differs are only reported once etcd raises its CORRUPT alarm.',
    Valkey:
      'An ACL that keeps Sentinel from promoting a replica is not seen. The scripts use the `requirepass` in `valkey.conf` of their own node, and no other user.',
  },
  'The guard': {
    'OVSDB without Raft':
      'It has no log positions. If two backups differ in a row, the one whose file was written later counts as newer. After a compaction that is unknown, so each needs `force`. A row that the newer backup has deleted counts as a loss, too.',
    'what is not checked':
      "The faults that you ask for (`kill`, `pause`, `cut`, and the stop of a database with votes), and what the product then does by itself: a manager's choice of a side, or a supervisor's restart of a server.",
    'a server without a disk':
      'Once it is down, only the `onDisk` of its recipe folder can tell that it would start empty. Without that key, `finish` does not start a primary that others still follow. Your own `start` does, as a reboot would. Trials, `stop` and `restart` find it by a write.',
    "Pacemaker's constraints":
      'A fault with `--for` is judged when it begins, and by a background process during its last 20 s. If its end would lose data, it stays until `heal`. A constraint that you add just as a node returns acts as in production.',
    'unlogged tables':
      'They do not count after a crash, since PostgreSQL empties them anyway. A second primary that is stopped or paused is searched by its files. If it has a tablespace, or is a paused virtual machine, `rejoin` needs it running, or `force`.',
    'equal copies':
      'In trials and recipe folders, a copy with the same digest as the primary can be erased, also if both sides of a split have made the same change.',
    'recipe folders':
      "In a hand-over, the steps of the recipe have to stop the writes, which `recipe test` checks. Without `holdWrites`, an old primary only follows if its data equals the new primary's, so that no client is known to write. A client's first write in the moment after that comparison is still erased, so stop all clients first.",
    trials:
      'Under a manager, what you write in the last moment before a fault, or to a primary that is cut off, is lost as in production.',
  },
  Trials: {
    '`--limit`': `From ${drillLimit.min} to ${drillLimit.max} s.`,
    results: `The last ${maxResults} of each kind are kept with their reports, and the last ${maxResults} runs that ended early. The last ${captureLimits.files} captures keep their packets. Earlier versions kept only the figures of drills and proofs.`,
    'a write': 'It is unknown after 2 s, or longer on slow links. A slow script of a recipe folder gets up to 8 s.',
    'clients of an experiment':
      "Each writes with pauses of 200 ms, and reads all rows every 400 ms, less often as they grow. In a recipe folder, the pauses are 500 ms and 1 s, and a failed write is only refused if its output has one of the recipe's `refused` texts. Such a client cannot choose its server, so the result is unknown if the lab stays split.",
    digest:
      "For PostgreSQL, the roles and `pg_dump` of every database; a node that takes more than a minute counts as changed. For `ovn-active-backup`, the Northbound without northd's status columns. For a recipe folder, `canary.digest`; without it, a split is only repaired with `--force`.",
    'other databases':
      'The client writes to one database. For the others, a proof relies on the headline after the kill.',
    'time of a proof':
      'Writes only count from 4 s after a kill, and from 15 s under a manager such as Pacemaker. If they are predicted to stop, it waits 6 s where a person promotes, 40 s under a manager, and otherwise three election timers but at least 10 s, or 20 s if the timer is unknown.',
    'your own faults':
      'A node that you kill or start during a trial is not in its result, and can make it meaningless.',
    'LXD and Incus':
      'On a machine where the daemon cannot commit five writes a second, a drill does not start, or ends at its limit. The time of a new leader can be a quarter of a second late.',
    'recipe tests': 'They try no partitions apart from a blocked port, and run actions with their default settings.',
  },
  Challenges: {
    'what is hidden':
      'The guard still says why it refuses a command, and the steps of a change say what they wait for. The Network view, `trace` and captures work. The answer is in a file of your state folder.',
    seeds:
      'A seed gives the same trouble with the same version of Quorate and of the recipe. Which node it hits depends on who leads.',
    'your commands':
      'The last 500 are kept, each with at most 200 characters. Those of a shell are read from its history, so they are missing if you clear that, or remove its node without Quorate.',
  },
  Disks: {
    'the filter':
      'It needs Linux 5.8, on x86-64 or 64-bit Arm. It only sees the database server, and not its `mmap` or asynchronous writes.',
    '`--full`': 'Only writes that make a file grow fail. etcd reserves 64 MB for its log, so it can go on for long.',
    '`kill --power`':
      'A write counts as synced after 30 s, as Linux would have written it back. Creating, renaming, truncating and deleting a file count at once. Writes are taken back when the server starts, so its files show them until then. A server that does not sync can be left unable to start, as on a real disk.',
  },
  'Upgrades and replacements': {
    'Open vSwitch': '`ovs-vswitchd` keeps its older version until its node restarts.',
    'etcd with authentication': 'etcd supports no rolling upgrade from 3.4 to 3.5 then, so `upgrade` needs `force`.',
    downgrades: 'There are none. Take a snapshot first.',
    '`member replace`': 'With TLS, node-1 of `ovn-raft` has the certificate authority, and cannot be replaced.',
  },
  'Saving and loading data': {
    size: "Files are streamed, so the nodes' disks and memory set the limit. Containers share the engine's disk, which needs room for the unpacked files, the scratch server, and the old and new data of every node. The replaced data also needs room in the state folder.",
    time: 'Each phase may take two hours. Checked files are discarded if the question has no answer within 30 minutes.',
    archives:
      '7z, rar and encrypted archives must be unpacked first. Nodes with older images unpack only gzip and tar.',
    cancel:
      'It takes effect at once, except during the switch itself. Quorate then waits for the switch, and restores the earlier data. That loses what clients have written meanwhile, and the command says so.',
    'temporary files':
      'A node removes them even if Quorate is killed. If the node itself is killed, they stay in `/var/tmp` until its next save or load.',
    undo: 'The file with the earlier data is written just before the switch. It lacks what clients write in between.',
    'PostgreSQL, size':
      'Each node needs twice the size of the loaded databases on its disk, and the primary three times. A single statement must fit into the memory of the node.',
    'PostgreSQL, replacing':
      'A database with a subscription, an active replication slot or a prepared transaction cannot be replaced.',
    'PostgreSQL, network':
      'The scratch server has none. Constraints and materialized views are evaluated again in the primary, with dblink, foreign data wrappers and `COPY PROGRAM` disabled. That prevents accidents, but does not confine a deliberately hostile function.',
    'Valkey, memory':
      'A node needs 32 MiB, and 1.25 times the memory of the old and the new keys together. That allows about 180 MiB in a node of 256 MiB. With `--add`, the old keys count twice. Data above `maxmemory` is refused.',
    'Valkey, newer files':
      'Files of Redis 7.4, Valkey 9 and later load unless they use a type that Valkey 8 lacks, such as hash fields that expire. Data of modules is refused.',
    'Valkey, during the switch':
      "Clients get `LOADING` or `READONLY`. If the switch takes more than a few seconds, the Sentinels' `down-after-milliseconds` is raised meanwhile. If the primary's node is killed then, it stays raised until the next save or load on that node.",
    etcd: "The database must be smaller than the setting `quota`, and all members must run, since they are restarted. If the file's revision is below the lab's, etcd 3.5 compacts it and continues above the lab's. Authentication is turned off unless the lab has the file's password.",
    OVN: 'A Northbound can have up to 256 MiB. It is the only kind of file that Quorate holds in memory, to remove the addresses of the real site.',
    '`data save`': 'The files of etcd and Valkey include the keys of Keep writing, if that is on.',
  },
  'Faults of links': {
    'cuts and loss': 'They need Linux 5.13 with nftables.',
    'delay, rate, faults of an underlay':
      "They need Linux 5.16 with nftables' egress hook, `tun`, `clsact`, `cls_bpf` and `act_mirred`, and carry about 100 Mbit/s. If only cuts work, partition an OVN lab with `--network mgmt`.",
    'rootless engines':
      'They may not load modules. `sudo modprobe -a nf_tables sch_ingress cls_bpf act_mirred` does it.',
    'a start or restore':
      'The faults that a container applies itself begin a moment after it; meanwhile a cut holds in one direction. Those with `--for` are not in a snapshot.',
    'a failed change':
      'It is taken back on the other nodes. One that was killed has reached some nodes, and is listed that way.',
  },
  Captures: {
    containers: `Up to ${captureLimits.interfaces} interfaces at once. Quorate keeps at most 4 MiB for each, and drops the rest.`,
    'virtual machines': 'There are no filters. Use `quorate capture LAB NODE | tcpdump -r - FILTER`.',
    'a node that stops': 'The capture does not return to it, but the others see what they exchange with it.',
    'an existing file':
      'It is replaced at the end. After a failure or `kill -9`, the new packets are in `FILE.….part` beside it.',
    'in the app': `One capture for each lab, of up to ${captureLimits.kept.bytes / 1e6} MB or ${captureLimits.kept.packets} packets.`,
  },
  Logs: {
    'what is read': `The app reads the last 256 KiB of each file, and keeps ${mostLogLines} lines. The command line reads 4 MiB. With more than 32 files in a lab, both read less.`,
    'a stopped or paused node': 'It sends the whole file, so a large one takes longer.',
    rotation: 'Rotated files are not read, so up to a second of lines can be missing.',
    order:
      'LXD, Incus and Corosync log whole seconds, within which their lines are in the order of the nodes. The lines of `openattic` have no times.',
    'an old load balancer': 'One that an earlier Quorate deployed has no log file. Use `docker logs`.',
  },
  'Forwarded ports': {
    connections: `Only TCP, and at most ${connectionLimit} to one node. One more is reset, with a message.`,
    '`all`': 'Nodes that are added later are not forwarded.',
    'a node that is down': 'Another program can take its local port meanwhile, which `forward` reports.',
  },
  'Copying files': {
    'a file at the target':
      'It keeps its mode, owner and hard links. A program that has it open keeps the old contents. On your computer, it loses ACLs and extended attributes.',
    'a symbolic link at the target': 'It is written through. A dangling one is refused.',
    'a device or pipe at the target': 'It is written to at once, and never replaced.',
    'a file that cannot be renamed':
      'One with hard links, a mounted one like `/etc/hosts`, or one in a read-only folder is written in place after all files have arrived. If that is interrupted, it is completed, except on Windows.',
    drafts:
      "They are in a folder `.quorate-cp-…` beside the target. A killed node removes it with Quorate's first command after its start. A folder in memory takes no more than the node can spare.",
    'the source':
      'A link that you name is followed. A file that grows is copied as long as it was, and one that shrinks fails the copy. Sockets and devices in a folder are left out.',
    'large files':
      'As with `docker cp`, other commands for the node wait while Docker writes one, in parts of up to 1 GiB.',
    'in the app':
      'Up to 10000 files. It cannot see modes or links, so new files are not executable, and belong to root.',
  },
  OVN: {
    northd:
      'Only switches and their ordinary ports are compared, and its log is read for failed commits for 12 s after a change. A northd that may not write is reported after the next change. A proof only writes to the Northbound, so it calls a warning about northd too careful.',
    'a bridge or ring':
      'The active northd may reach the leader of only one database, and keeps its lock. Changes then stop taking effect, also after a loss that the headline allowed.',
    TLS: "Handshakes are expensive, so the Northbound's leader is checked every 10 s, the Southbound's every 20, and a follower every 60. In MicroOVN, a node's client certificate is tried within 20 s of a change, and otherwise every 10 minutes.",
    '`renew-certificate`':
      'It issues an RSA key. A server that has loaded another kind of key offers that one until it is restarted.',
    Pacemaker:
      'The simulation does not find a fence device that reports a good status and then fails, or fencing levels that select nodes by pattern or attribute. While Pacemaker tries to start a failed server, a failover waits for up to 90 s. Quorate waits up to 15 s for its tools.',
    workloads:
      'They only get IPv4, and an interface `tap-…` if Linux does not allow their name. The router of the switch gives the subnet, which is otherwise a /24. Nodes with the image of an earlier Quorate can only have them on switches without a router.',
    'a trace through a load balancer': '`ovn-trace` picks a backend, so two traces and the real packet can differ.',
    'a trace through a gateway':
      'It gives no verdict at a next hop outside whose MAC address the router has not learned; `--send` makes it ask. At a NAT address, Quorate runs `ovn-trace` again with the translated destination.',
    'the answer in a trace':
      '`ovn-trace` has no connection tracker, so Quorate tells it that the answer belongs to a connection, and undoes source NAT. There is no verdict where a stateless ACL and a stateful one meet. `--send` only sends the way there.',
    'rules in a trace':
      '`ovn-trace` ignores an ACL or policy that it cannot parse, and Quorate prints its error. Without a trace, matches are not checked.',
    '`trace --send`': 'It needs internal ports of Open vSwitch, and sends 15 packets in 1.5 s.',
  },
  PostgreSQL: {
    'the check as a client':
      'It does not see a locked table, a trigger, a missing right on a sequence, or a `synchronous_commit` for one session. Labs with `form=false` are not checked.',
    disks:
      'Free space is read every 5 s. Below 64 KiB for `base`, or 16 MiB for `pg_wal`, a standby cannot take over and a primary gets a warning. Other tablespaces are not checked.',
    quotes: "They need Debian's log file with Debian's `log_line_prefix`, so there are none with `logging_collector`.",
  },
  'Incus clusters': {
    '`quorate script`': 'It prints the commands for Docker.',
    'faults of links, captures':
      'Their first use copies about 100 MB of programs into the node, and they count for its memory. `quorate doctor --links` does not check the kernels of the hosts.',
    'faults of a paused node':
      'A change takes effect when Quorate resumes it. A fault whose program you kill in a node is listed until it is healed.',
    'a capture on several hosts': 'Packets are merged by the clocks of their hosts, so they can be out of order.',
    'exit codes of nodes': 'Incus does not record them.',
    'virtual machines':
      'Incus only reaches the files of a machine that runs. Start all nodes before you end the recording of a walkthrough.',
  },
  'What is read from a node': {
    'a message of OVSDB': '64 MiB and 100 levels. Above that, the connection is closed.',
    'a response of `crm_mon` or HAProxy': '4 MiB. Above that, the connection is closed.',
    "a frame of Quorate's programs": '16 MiB. Above that, the connection is closed.',
    'the collected output of a command': '16 MiB each for stdout and stderr. The rest is dropped.',
  },
};

/** Sizes, times, and what Quorate does not see. */
export const limitsPage = (): string =>
  page(
    'Limits',
    Object.entries(limits).flatMap(([topic, rows]) => [`## ${topic}`, table(['what', 'limit'], Object.entries(rows))]),
  );
