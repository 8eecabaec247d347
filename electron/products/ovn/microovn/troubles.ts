import { noFinishOffered } from '../../../core/recipes/troubles/claims.ts';
import type { RecipeTroubles, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { chassisClient } from '../troubles/client.ts';
import { daemonTroubles } from '../troubles/daemons.ts';
import { expiredCertificateOptions, replaceCertificateScript, type OvnLayout } from '../troubles/layout.ts';
import { ovsdbRaftTroubles } from '../troubles/raft.ts';
import { getDatabaseFile, microovnCommonFolder } from './commands.ts';
import { microovnVariants } from './variants.ts';

/**
 * The troubles of MicroOVN, for `quorate recipe test`. The keys of a trouble are:
 * - `stage`: the steps that cause it. `on` selects nodes by their roles before the first step, and `other` is the
 *   second follower. `save: 'key'` passes a script's output to later steps as `$key`.
 * - `says`: the warning that Quorate must show, with the node that it is `about`, and patterns for its `texts` and for
 *   the log line that it must `quote`.
 * - `expect`: the headline that Quorate must show: `no-writes`, or the number of nodes that the lab can still lose.
 * - `mend`: the repair by hand, for a warning that only gives advice in words.
 * - `challenge`: makes it an exercise, with the users' `report` and a hint on where to `look`.
 * - `leavesNoTrace`: the repair restores the lab completely, so the next case can reuse it.
 */

/** The paths of OVN in a MicroOVN node, and the commands that stop and start the Northbound server. */
export const microovnLayout: OvnLayout = {
  runDir: `${microovnCommonFolder}/run/ovn`,
  dataDir: `${microovnCommonFolder}/data/central/db`,
  remote: 'db:OVN_Northbound,NB_Global,connections',
  stopCommand: 'snap stop microovn.ovn-ovsdb-server-nb',
  startCommand: 'snap start microovn.ovn-ovsdb-server-nb',
};

const stopCommands = {
  northd: 'snap stop microovn.ovn-northd',
  controller: 'systemctl stop snap.microovn.chassis',
  vswitchd: 'snap stop microovn.switch',
  // Both daemons of Open vSwitch are one service of the snap, so only runit can stop one alone.
  switchDatabase: 'sv down switch-database',
};

const pkiFolder = `${microovnCommonFolder}/data/pki`;
const localCtlCommand = (id: 'nb' | 'sb') =>
  `ovn-${id}ctl --db=unix:${microovnLayout.runDir}/ovn${id}_db.sock --no-leader-only`;

/**
 * Returns a script that recreates the Southbound's connection with these options, because a server only applies the
 * options of a connection when it opens it.
 */
const reopenConnectionScript = (options: string) =>
  `${localCtlCommand('sb')} del-connection && sleep 2 && ${localCtlCommand('sb')} set-connection ${options} pssl:6642`;

/** Troubles with the table `Connection`, which tells the servers where and how to listen. */
const connectionTroubles: readonly Trouble[] = [
  {
    name: 'southbound-read-only',
    title: 'The Southbound is read-only',
    stage: [{ on: 'leader', run: reopenConnectionScript('read-only') }],
    says: { code: 'client/refused', texts: ['read_only=false'], quote: 'read only mode' },
    challenge: {
      level: 'medium',
      report: 'New switches are stored, but never take effect.',
      look: 'Read the log of the active ovn-northd, and then `ovn-sbctl list Connection`.',
    },
    expect: 'no-writes',
  },
  {
    name: 'no-connection',
    title: 'The Northbound has no connection',
    stage: [{ on: 'leader', run: `${localCtlCommand('nb')} del-connection` }],
    says: { code: 'client/unreachable', texts: ['set-connection'] },
    challenge: {
      level: 'easy',
      report: '`ovn-nbctl` cannot connect, although `microovn status` lists all services.',
      look: `See what listens on port 6641, and ask a server by its socket: \`${localCtlCommand('nb')} get-connection\``,
    },
    expect: 'no-writes',
    leavesNoTrace: true,
  },
  {
    name: 'northd-as-chassis',
    title: 'northd has the role of a chassis',
    stage: [
      { on: 'leader', run: `${reopenConnectionScript('role=ovn-controller')} && sleep 1 && ovn-nbctl ls-add stuck` },
    ],
    says: { code: 'northd/not-working', texts: ['not known', 'transaction error'] },
    expect: 'no-writes',
    mend: [{ on: 'leader', run: reopenConnectionScript('') }],
  },
];

/**
 * A script that gives the cluster a new certificate authority, and prints its key so that a later step can sign with
 * it.
 */
const installTestAuthorityScript = `openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:prime256v1 -out /tmp/ca-privkey.pem
${replaceCertificateScript('/tmp/ca')}
microovn certificates set-ca --cert /tmp/ca-cert.pem --key /tmp/ca-privkey.pem >&2
cat /tmp/ca-privkey.pem`;

/** A script that gives a node's client an expired certificate, signed with the authority's key in `/tmp/authority`. */
const expireClientCertificateScript = replaceCertificateScript(
  `${pkiFolder}/client`,
  expiredCertificateOptions(`${pkiFolder}/cacert.pem`, '/tmp/authority'),
);

const certificateTroubles: readonly Trouble[] = [
  {
    name: 'foreign-certificate',
    title: "The leader's certificate is not signed by the cluster",
    stage: [{ on: 'leader', run: replaceCertificateScript(`${pkiFolder}/ovnnb`) }],
    says: { about: 'leader', code: 'client/refused', texts: ['reissue ovnnb'] },
    expect: 'no-writes',
  },
  {
    name: 'client-certificates-expired',
    title: "The clients' certificates have expired",
    stage: [
      { on: 'leader', run: installTestAuthorityScript, save: 'key' },
      { on: 'all', run: `echo "$key" >/tmp/authority && ${expireClientCertificateScript}` },
    ],
    says: { code: 'client/refused', texts: ['reissue client'] },
    expect: 'no-writes',
  },
  {
    name: 'client-certificate-expired',
    title: "One client's certificate has expired",
    stage: [
      { on: 'leader', run: installTestAuthorityScript, save: 'key' },
      { on: 'other', run: `echo "$key" >/tmp/authority && ${expireClientCertificateScript}` },
    ],
    says: { about: 'other', code: 'client/refused', texts: ['reissue client'] },
    expect: 1,
  },
];

const forceRemoved: Trouble = {
  name: 'force-removed',
  title: 'A lost member was removed by force',
  stage: [
    { on: 'follower', act: 'kill' },
    { on: 'leader', run: 'until microovn cluster remove "$follower" --force; do sleep 1; done' },
  ],
  says: { about: 'follower', code: 'replica/leftover', texts: ['member remove'] },
  claims: [noFinishOffered],
  expect: 0,
};

/** Troubles with the services of the snap. A member's vote in MicroOVN's own database stops with its daemon. */
const snapTroubles: readonly Trouble[] = [
  {
    name: 'daemon-stopped',
    title: 'The daemon is stopped on one node',
    stage: [{ on: 'follower', run: 'systemctl stop snap.microovn.daemon' }],
    says: { about: 'follower', code: 'daemon/stopped', texts: ['vote in * is missing'] },
    expect: 0,
    leavesNoTrace: true,
  },
  {
    name: 'daemons-stopped',
    title: 'The daemon is stopped on all nodes',
    stage: [{ on: 'all', run: 'snap stop microovn.daemon' }],
    says: { about: 'all', code: 'daemon/stopped' },
    beforeEachWrite: 'timeout 4 microovn cluster list >/dev/null',
    expect: 'no-writes',
    leavesNoTrace: true,
  },
  {
    name: 'snap-disabled',
    title: 'The snap is disabled on one node',
    stage: [{ on: 'follower', run: 'snap disable microovn' }],
    says: { about: 'follower', code: 'daemon/stopped', texts: ['snap enable microovn'] },
    expect: 0,
    leavesNoTrace: true,
  },
];

const northboundFile = getDatabaseFile('nb');

const fileLost: Trouble = {
  name: 'file-lost',
  title: 'A server has lost its file, and joins again by itself',
  stage: [
    { on: 'follower', run: `${microovnLayout.stopCommand}\nrm ${northboundFile}\n${microovnLayout.startCommand}` },
  ],
  says: { about: 'follower', code: 'replica/leftover', texts: ['cluster/kick'] },
  expect: 0,
};

/** The texts of the shared troubles whose warnings `observe/product-advice.ts` adapts, by the trouble's name. */
const adaptedTexts: Readonly<Record<string, readonly string[]>> = {
  kicked: ['it joins again'],
  'controller-stopped': ['ovn-controller on * is not running', 'removes its chassis'],
};

function expectAdaptedWarning(trouble: Trouble): Trouble {
  const texts = adaptedTexts[trouble.name];
  return texts === undefined ? trouble : { ...trouble, says: { ...trouble.says, texts } };
}

/** All troubles of the MicroOVN recipe: those that it shares with other OVN recipes, and its own. */
export const microovnTroubles: RecipeTroubles = {
  client: chassisClient(microovnLayout.runDir, /* failoverSeconds */ 30),
  settings: { electionTimer: 3000 },
  troubles: [
    ...ovsdbRaftTroubles(microovnLayout).map(expectAdaptedWarning),
    ...daemonTroubles(microovnLayout.runDir, stopCommands).map(expectAdaptedWarning),
    ...connectionTroubles,
    ...certificateTroubles,
    forceRemoved,
    ...snapTroubles,
    fileLost,
  ],
  variants: microovnVariants,
};
