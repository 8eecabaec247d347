import { raftRoleNames } from '../../../../shared/model/replication.ts';
import { noFinishOffered } from '../../../core/recipes/troubles/claims.ts';
import { clientTimeoutExpression, nodeTroubles, serviceTroubles } from '../../../core/recipes/troubles/common.ts';
import type {
  ClientScripts,
  RecipeTroubles,
  ExpectedWarning,
  Trouble,
} from '../../../core/recipes/troubles/trouble.ts';
import type { LxdDialect } from '../dialect.ts';
import { buildLxdFaultScripts } from './fault-scripts.ts';
import { lxdLinkTroubles } from './links.ts';
import { lxdMarginTroubles } from './margins.ts';
import { advisesWithoutButton } from '../../../core/recipes/troubles/claims.ts';
import { buildLxdVariants } from './variants.ts';

/**
 * Returns all troubles of the LXD and Incus recipes: the faults that `quorate recipe test` injects. In a trouble:
 * - `stage` causes the fault, and `mend` repairs it by hand;
 * - `says` is the warning that Quorate must show, and `claims` are further checks of the view;
 * - `expect` is the number of nodes that the lab can still lose, the role of those that it can lose, or `no-writes`;
 * - `leavesNoTrace` means that the repair restores the lab completely, so that the next case can reuse the lab;
 * - `challenge` offers the trouble as an exercise, with a `report` of the symptom and a hint where to `look`.
 */
export function buildLxdTroubles(dialect: LxdDialect): RecipeTroubles {
  const { service, daemonProcessName } = dialect;
  return {
    client: buildClientScripts(dialect),
    settings: { offlineThreshold: 11 },
    troubles: [
      ...nodeTroubles(raftRoleNames),
      ...serviceTroubles({
        name: 'daemon',
        stopScript: `systemctl stop ${service}.service ${service}.socket`,
        freezeScript: `pkill -STOP -x ${daemonProcessName}`,
      }),
      ...memberTroubles(dialect),
      ...resourceTroubles(dialect),
      ...certificateTroubles(dialect),
      ...networkTroubles(dialect),
      ...mountTroubles(dialect),
      ...lxdMarginTroubles(dialect),
      ...lxdLinkTroubles(dialect),
    ],
    variants: buildLxdVariants(dialect),
  };
}

/**
 * Returns the shell scripts of the test client. Each write creates a profile whose name has the series (`$drill`) and
 * the number of the write (`$n`). `list` prints both for each write. No command reads a member's own replica, so `has`
 * searches the member's Raft log, which contains the name verbatim.
 */
const buildClientScripts = ({ client, dataFolder }: LxdDialect): ClientScripts => ({
  database: 'dqlite',
  // In seconds. It is long, because a daemon keeps its connection to a vanished leader for up to 40 s.
  failover: 60,
  write: `timeout ${clientTimeoutExpression(8)} ${client} profile create "q.$drill.$n.row"`,
  has: `grep -RqaF "q.$drill.$n.row" ${dataFolder}/database/global/`,
  list: `timeout ${clientTimeoutExpression(8)} ${client} query /1.0/profiles | sed -n 's|.*/q[.]\\(.*\\)[.]\\([0-9]*\\)[.]row".*|\\1 \\2|p'`,
});

/**
 * Declares a trouble that runs one script on a follower.
 * @param expectedWarning the warning about the follower. `texts` must occur in its message or advice, and `quote` in
 *   the log line that it quotes
 * @param repairScript does what the warning's advice describes, if Quorate cannot do that itself
 */
const followerTrouble = (
  name: string,
  title: string,
  faultScript: string,
  expectedWarning: ExpectedWarning,
  repairScript?: string,
): Trouble => ({
  name,
  title,
  stage: [{ on: 'follower', run: faultScript }],
  says: { about: 'follower', ...expectedWarning },
  ...(repairScript === undefined ? {} : { mend: [{ on: 'follower', run: repairScript }] }),
});

const anyWarning: ExpectedWarning = {};

/** Returns the troubles with a member's disk, its Raft log and its membership. */
function memberTroubles(dialect: LxdDialect): readonly Trouble[] {
  const scripts = buildLxdFaultScripts(dialect);
  const diskFullWarning = { code: 'replica/cannot-write', texts: ['its disk is full', 'Free at least'] } as const;
  return [
    {
      ...followerTrouble(
        'disk-full',
        'The disk of a follower is full',
        scripts.fillDisk,
        diskFullWarning,
        scripts.freeDisk,
      ),
      expect: 0,
    },
    {
      ...followerTrouble('log-damaged', 'The Raft log of a follower is damaged', scripts.damageRaftLog, {
        code: 'replica/damaged',
        texts: ['Raft log is damaged'],
        quote: 'raft_start',
      }),
      challenge: {
        level: 'medium',
        report: 'After a reboot, one member no longer answers.',
        look: `Find the member with \`${dialect.client} cluster list\`, and read the log of its daemon: \`journalctl -u ${dialect.service}\``,
      },
      expect: 0,
    },
    {
      name: 'force-removed',
      title: 'A member was removed while it was off, and has started again',
      stage: [
        { on: 'follower', act: 'kill' },
        { on: 'leader', run: `${dialect.client} cluster remove "$follower" --force --yes` },
        { on: 'follower', act: 'start' },
      ],
      says: { about: 'follower', code: 'node/removed' },
      expect: 'followers',
    },
    {
      name: 'removed-while-dead',
      title: 'A dead member was removed by force',
      stage: [
        { on: 'follower', act: 'kill' },
        { on: 'leader', run: `${dialect.client} cluster remove "$follower" --force --yes` },
      ],
      says: { about: 'follower', code: 'node/not-a-member', texts: ['member replace'] },
      claims: [noFinishOffered],
    },
    {
      name: 'all-daemons-stopped',
      title: 'The daemons of all members are stopped',
      stage: [{ on: 'all', run: scripts.stop }],
      says: { code: 'database/no-quorum' },
      expect: 'no-writes',
    },
    {
      name: 'only-voter-lost',
      title: 'Of two members, the only voter is lost',
      nodes: 2,
      stage: [{ on: 'leader', act: 'kill' }],
      says: { code: 'database/no-quorum', texts: ['Start node-', 'recover-quorum'] },
      expect: 'no-writes',
    },
  ];
}

/** Returns the troubles with networks and other objects, which only the product's own diagnosis reveals. */
function resourceTroubles(dialect: LxdDialect): readonly Trouble[] {
  const { client } = dialect;
  const { crash, start, waitUntilReady } = buildLxdFaultScripts(dialect);
  const addParent = 'ip link add uplink0 type bridge';
  const restart = `${crash}; sleep 1; ${start}; ${waitUntilReady}`;
  return [
    {
      name: 'network-unavailable',
      title: 'The parent interface of a network is missing on a member that has restarted',
      stage: [
        { on: 'all', run: addParent },
        {
          on: 'leader',
          run: `for name in $leader $follower $other; do ${client} network create UPLINK --type physical parent=uplink0 --target $name; done
${client} network create UPLINK --type physical`,
        },
        { on: 'follower', run: `ip link delete uplink0; ${restart}` },
      ],
      says: {
        about: 'follower',
        code: 'product/diagnosis',
        texts: ['UPLINK', 'Network unavailable'],
        quote: 'uplink0',
      },
      mend: [{ on: 'follower', run: `${addParent}; ${restart}` }],
      expect: 1,
    },
  ];
}

/** Returns the troubles that mount file systems, which needs a lab with the setting `instances`. */
function mountTroubles(dialect: LxdDialect): readonly Trouble[] {
  const { makeReadOnly, makeWritable, exhaustInodes, freeInodes } = buildLxdFaultScripts(dialect);
  return [
    {
      ...followerTrouble(
        'folder-read-only',
        'The database folder of a follower is read-only',
        makeReadOnly,
        anyWarning,
        makeWritable,
      ),
      claims: [advisesWithoutButton('follower', 'Read-only file system', 'Allow writes')],
    },
    followerTrouble(
      'no-inodes',
      'The disk of a follower has no free inodes',
      exhaustInodes,
      { texts: ['no free inodes', 'Delete files'] },
      freeInodes,
    ),
  ].map((trouble) => ({ ...trouble, settings: { instances: true } }));
}

/** Returns the troubles with replaced, expired and untrusted certificates. */
function certificateTroubles(dialect: LxdDialect): readonly Trouble[] {
  const scripts = buildLxdFaultScripts(dialect);
  const certificateTrouble = (name: string, title: string, faultScript: string, warningText: string) =>
    followerTrouble(name, title, faultScript, { texts: [warningText] });
  return [
    certificateTrouble(
      'new-certificate',
      'A member has a new server certificate',
      scripts.replaceServerCertificate,
      'does not trust',
    ),
    certificateTrouble(
      'certificate-expired',
      'The certificate of a member has expired',
      scripts.expireServerCertificate,
      'is only valid from',
    ),
    certificateTrouble(
      'other-cluster-certificate',
      'A member has another cluster certificate',
      scripts.replaceClusterCertificate,
      'another cluster certificate',
    ),
    {
      name: 'trust-emptied',
      title: "The members' certificates were removed from the trust store",
      stage: [{ on: 'leader', run: scripts.emptyTrustStore }],
      says: { about: 'all', texts: ['does not trust the certificates of'] },
    },
    {
      name: 'trust-emptied-restarted',
      title: 'All daemons have restarted with an empty trust store',
      stage: [
        { on: 'leader', run: scripts.emptyTrustStore },
        { on: 'all', run: scripts.crash },
      ],
      says: { texts: ['does not trust'] },
    },
  ];
}

/** Returns the troubles with blocked ports, missing routes and changed addresses. */
function networkTroubles(dialect: LxdDialect): readonly Trouble[] {
  const scripts = buildLxdFaultScripts(dialect);
  const blackholeRouteCommand = (verb: string) => `ip route ${verb} blackhole "$otherAddress"`;
  return [
    {
      // Until the client port changes, clients and members share one listener. After the change, the daemon must
      // restart to listen for members again, so the script ends with a crash.
      ...followerTrouble(
        'client-port-blocked',
        "A follower's port for clients is blocked",
        `${scripts.blockClientPort} && ${scripts.crash}`,
        anyWarning,
        scripts.openPorts,
      ),
      claims: [advisesWithoutButton('follower', 'cannot reach', 'firewall')],
    },
    followerTrouble('other-address', 'A member has another address', scripts.changeAddress, {
      texts: ['does not have its cluster address'],
    }),
    {
      ...followerTrouble(
        'address-setting',
        'The address setting of a member was edited',
        scripts.changeAddressSetting,
        {
          texts: ['has the setting cluster.https_address'],
        },
      ),
      challenge: {
        level: 'medium',
        report: 'One member has not come back since its daemon was restarted.',
        look: `Compare the address of $follower in \`${dialect.client} cluster list\` with its own settings: \`sqlite3 ${dialect.localDatabase} 'SELECT * FROM config'\``,
      },
    },
    {
      ...followerTrouble(
        'followers-apart',
        'The followers cannot reach each other',
        blackholeRouteCommand('add'),
        { code: 'member/no-link' },
        blackholeRouteCommand('del'),
      ),
      expect: 'followers',
      leavesNoTrace: true,
    },
    {
      ...followerTrouble(
        'port-blocked',
        "A member's cluster port is blocked",
        scripts.blockClusterPort,
        { texts: ['firewall'] },
        scripts.openPorts,
      ),
      challenge: {
        level: 'easy',
        report: 'All daemons run, but the cluster has lost contact with one member.',
        look: 'Connect to port 8443 of $follower from another node, and follow the packets: `iptables -S`',
      },
      leavesNoTrace: true,
    },
  ];
}
