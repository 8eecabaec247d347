import { raftWords } from '../../../../shared/model/database.ts';
import { clientTimeout, nodeTroubles, serviceTroubles } from '../../../core/recipes/troubles/common.ts';
import type { ClientScripts, RecipeTroubles, Says, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import type { Dialect } from '../dialect.ts';
import { breaksOf } from './breaks.ts';
import { linkTroubles } from './links.ts';
import { marginTroubles } from './margins.ts';
import { advisesInWords } from '../../../core/recipes/troubles/claims.ts';

/** For `quorate recipe test`. */
export function troublesOf(dialect: Dialect): RecipeTroubles {
  const { service, daemon } = dialect;
  return {
    client: clientOf(dialect),
    settings: { offlineThreshold: 11 },
    troubles: [
      ...nodeTroubles(raftWords),
      ...serviceTroubles({ name: 'daemon', stop: `sv -w 30 stop ${service}`, freeze: `pkill -STOP -x ${daemon}` }),
      ...memberTroubles(dialect),
      ...certificateTroubles(dialect),
      ...wayTroubles(dialect),
      ...mountTroubles(dialect),
      ...marginTroubles(dialect),
      ...linkTroubles(dialect),
    ],
  };
}

/** Each write is a profile. No command reads a member's own copy, but its Raft log has the name as it is. */
const clientOf = ({ client, folder }: Dialect): ClientScripts => ({
  database: 'dqlite',
  // After the machine of a leader has vanished, a daemon keeps its connection for up to 40 s.
  failover: 60,
  write: `timeout ${clientTimeout(8)} ${client} profile create "q.$drill.$n.row"`,
  has: `grep -RqaF "q.$drill.$n.row" ${folder}/database/global/`,
  list: `timeout ${clientTimeout(8)} ${client} query /1.0/profiles | sed -n 's|.*/q[.]\\(.*\\)[.]\\([0-9]*\\)[.]row".*|\\1 \\2|p'`,
});

/** One command on a follower. @param mend what the advice says in words */
const onFollower = (name: string, title: string, run: string, says: Says, mend?: string): Trouble => ({
  name,
  title,
  stage: [{ on: 'follower', run }],
  says: { about: 'follower', ...says },
  ...(mend === undefined ? {} : { mend: [{ on: 'follower', run: mend }] }),
});

function memberTroubles(dialect: Dialect): readonly Trouble[] {
  const breaks = breaksOf(dialect);
  const full = { code: 'replica/cannot-write', texts: ['its disk is full', 'Free at least'] } as const;
  return [
    { ...onFollower('disk-full', 'The disk of a follower is full', breaks.fullDisk, full, breaks.freeDisk), expect: 0 },
    {
      ...onFollower('log-damaged', 'The Raft log of a follower is damaged', breaks.damaged, {
        code: 'replica/damaged',
        texts: ['Raft log is damaged'],
        quote: 'raft_start',
      }),
      challenge: {
        level: 'medium',
        report: 'After a reboot, one member no longer answers.',
        look: `Find the member with \`${dialect.client} cluster list\`, and read the log of its daemon.`,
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
      name: 'only-voter-lost',
      title: 'Of two members, the only voter is lost',
      nodes: 2,
      stage: [{ on: 'leader', act: 'kill' }],
      says: { code: 'database/no-quorum', texts: ['Start node-', 'recover-quorum'] },
      expect: 'no-writes',
    },
  ];
}

/** Only a lab for instances may mount file systems. */
function mountTroubles(dialect: Dialect): readonly Trouble[] {
  const { readOnly, writable, noInodes, freeInodes } = breaksOf(dialect);
  return [
    {
      ...onFollower('folder-read-only', 'The database folder of a follower is read-only', readOnly, {}, writable),
      claims: [advisesInWords('follower', 'Read-only file system', 'Allow writes')],
    },
    onFollower(
      'no-inodes',
      'The disk of a follower has no free inodes',
      noInodes,
      { texts: ['no free inodes', 'Delete files'] },
      freeInodes,
    ),
  ].map((trouble) => ({ ...trouble, settings: { instances: true } }));
}

function certificateTroubles(dialect: Dialect): readonly Trouble[] {
  const breaks = breaksOf(dialect);
  const on = (name: string, title: string, run: string, text: string) =>
    onFollower(name, title, run, { texts: [text] });
  return [
    on('new-certificate', 'A member has a new server certificate', breaks.otherServerCertificate, 'does not trust'),
    on(
      'certificate-expired',
      'The certificate of a member has expired',
      breaks.expiredServerCertificate,
      'is only valid from',
    ),
    on(
      'other-cluster-certificate',
      'A member has another cluster certificate',
      breaks.otherClusterCertificate,
      'another cluster certificate',
    ),
    {
      name: 'trust-emptied',
      title: "The members' certificates were removed from the trust store",
      stage: [{ on: 'leader', run: breaks.allUntrusted }],
      says: { about: 'all', texts: ['does not trust the certificates of'] },
    },
    {
      name: 'trust-emptied-restarted',
      title: 'All daemons have restarted with an empty trust store',
      stage: [
        { on: 'leader', run: breaks.allUntrusted },
        { on: 'all', run: breaks.crash },
      ],
      says: { texts: ['does not trust'] },
    },
  ];
}

function wayTroubles(dialect: Dialect): readonly Trouble[] {
  const breaks = breaksOf(dialect);
  const route = (verb: string) => `ip route ${verb} blackhole "$otherAddress"`;
  return [
    {
      // A daemon that had one listener for both addresses only opens that of the cluster again at its next start.
      ...onFollower(
        'client-port-blocked',
        "A follower's port for clients is blocked",
        `${breaks.clientPortBlocked} && ${breaks.crash}`,
        {},
        breaks.openPorts,
      ),
      claims: [advisesInWords('follower', 'cannot reach', 'firewall')],
    },
    onFollower('other-address', 'A member has another address', breaks.otherAddress, {
      texts: ['does not have its cluster address'],
    }),
    {
      ...onFollower('address-setting', 'The address setting of a member was edited', breaks.otherAddressSetting, {
        texts: ['has the setting cluster.https_address'],
      }),
      challenge: {
        level: 'medium',
        report: 'One member has not come back since its daemon was restarted.',
        look: `Compare the address of $follower in \`${dialect.client} cluster list\` with its own settings: \`sqlite3 ${dialect.localDatabase} 'SELECT * FROM config'\``,
      },
    },
    {
      ...onFollower(
        'followers-apart',
        'The followers cannot reach each other',
        route('add'),
        { code: 'member/no-link' },
        route('del'),
      ),
      expect: 'followers',
      leavesNoTrace: true,
    },
    {
      ...onFollower(
        'port-blocked',
        "A member's cluster port is blocked",
        breaks.clusterPortBlocked,
        { texts: ['firewall'] },
        breaks.openPorts,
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
