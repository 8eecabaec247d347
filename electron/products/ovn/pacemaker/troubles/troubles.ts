import { headlineHas } from '../../../../core/recipes/troubles/claims.ts';
import { nodeTroubles } from '../../../../core/recipes/troubles/common.ts';
import type {
  ExpectedVerdict,
  RecipeTroubles,
  ExpectedWarning,
  Trouble,
} from '../../../../core/recipes/troubles/trouble.ts';
import { chassisClient } from '../../troubles/client.ts';
import { appctlScript, debianOvnFolders, signalNorthboundScript } from '../../troubles/layout.ts';
import { pacemakerFencingTroubles } from './fencing.ts';
import { pacemakerNetworkTroubles } from './network.ts';
import { pacemakerQuorumTroubles, pacemakerPromotionTroubles } from './margins.ts';
import { databaseClone, buildConfigurationStep, databaseResource, waitUntilIdleScript } from './scripts.ts';
import { pacemakerVariants } from './variants.ts';

/**
 * Declares a trouble that an administrator causes with a command on the promoted node. Nodes are named by role:
 * `leader` is the promoted node, and `follower` and `other` are the two backups. Scripts get these roles as variables.
 * @param expectedWarning the warning that Quorate must give. Its `about` is the role of the node that the warning must
 *   name
 * @param expectedHeadline the number of nodes that the lab can lose, `followers` if it can only lose backups, or
 *   `no-writes`. Null accepts any headline
 */
const commandTrouble = (
  name: string,
  title: string,
  script: string,
  expectedWarning: ExpectedWarning,
  expectedHeadline: ExpectedVerdict | null = null,
): Trouble => ({
  name,
  title,
  stage: [buildConfigurationStep(script)],
  says: expectedWarning,
  expect: expectedHeadline,
  // Following the warning's advice reverts the setting, so the next test case can reuse the lab.
  leavesNoTrace: true,
});

/**
 * Also offers a trouble as a challenge. Its level is `medium`, since Pacemaker's configuration, and thus the fault,
 * survives a restart.
 */
const asChallenge = (trouble: Trouble, symptom: string, hint: string): Trouble => ({
  ...trouble,
  challenge: { level: 'medium', report: symptom, look: hint },
});

const noFailoverSymptom = 'Writes work, but they would stop for good if the promoted node failed.';

const blockedBackupWarning = (text: string): ExpectedWarning => ({
  about: 'follower',
  code: 'replica/blocked',
  texts: [text],
});

/** Troubles that prevent a failover. Nothing looks wrong in `pcs status` until a node fails. */
const failoverTroubles: readonly Trouble[] = [
  asChallenge(
    commandTrouble(
      'no-fencing-device',
      'Fencing is on without a device',
      'pcs property set stonith-enabled=true',
      { code: 'failover/blocked' },
      'followers',
    ),
    noFailoverSymptom,
    'Let Pacemaker check its configuration: `crm_verify -LV`',
  ),
  commandTrouble(
    'address-unmanaged',
    'The address is unmanaged',
    'pcs resource unmanage VirtualIP',
    { code: 'failover/blocked', texts: ['pcs resource manage VirtualIP'] },
    'followers',
  ),
  asChallenge(
    commandTrouble(
      'address-pinned',
      'The address avoids both backups',
      'pcs constraint location VirtualIP avoids "$follower" "$other"',
      { ...blockedBackupWarning('pcs constraint delete'), about: 'followers' },
      'followers',
    ),
    noFailoverSymptom,
    'See where the address may run: `pcs constraint --full`',
  ),
  commandTrouble(
    'maintenance',
    'The cluster was left in maintenance',
    'pcs property set maintenance-mode=true',
    { code: 'resource/unmanaged', texts: ['maintenance-mode=false'] },
    'followers',
  ),
  commandTrouble(
    'unmanaged-by-default',
    'No resource is managed by default',
    'pcs resource defaults update is-managed=false',
    { code: 'resource/unmanaged', texts: ['pcs resource defaults set update'] },
    'followers',
  ),
  commandTrouble(
    'unhealthy',
    'A backup is marked as unhealthy',
    `pcs property set node-health-strategy=migrate-on-red && attrd_updater -N "$follower" -n '#health-disk' -U red`,
    blockedBackupWarning('health'),
    1,
  ),
  commandTrouble('too-few-clones', 'Only two servers may run', `pcs resource meta ${databaseClone} clone-max=2`, {
    code: 'replica/blocked',
    texts: ['clone-max='],
  }),
  commandTrouble(
    'standby',
    'A backup was left in standby',
    'pcs node standby "$follower"',
    blockedBackupWarning('pcs node unstandby'),
    1,
  ),
  commandTrouble('ban-forgotten', 'A ban of the address was forgotten', 'pcs resource ban VirtualIP "$follower"', {
    code: 'resource/moved',
    texts: ['pcs resource clear VirtualIP'],
  }),
  commandTrouble(
    'fail-count',
    'The backups have reached their fail count',
    `for one in $follower $other; do crm_attribute -t status -N "$one" -n 'fail-count-${databaseResource}#start_0' -v INFINITY; done`,
    { about: 'followers', code: 'replica/blocked' },
    'followers',
  ),
];

const failoverTimeoutSeconds = 60;

const outageTroubles: readonly Trouble[] = [
  asChallenge(
    commandTrouble(
      'address-disabled',
      'The address is disabled',
      'pcs resource disable VirtualIP',
      { code: 'resource/disabled', texts: ['pcs resource enable VirtualIP'] },
      'no-writes',
    ),
    'No client can connect to the databases.',
    'Read the resources in `pcs status`, word by word.',
  ),
  commandTrouble(
    'none-promotable',
    'No server may be promoted',
    `pcs resource meta ${databaseClone} promoted-max=0`,
    { code: 'failover/stuck', texts: ['promoted-max=0'] },
    'no-writes',
  ),
  {
    ...commandTrouble(
      'northd-paused',
      'The northd that Pacemaker manages is paused',
      'ovn-appctl -t ovn-northd pause',
      { about: 'leader', code: 'northd/not-working', texts: ['is paused'] },
      'no-writes',
    ),
    settings: { manage_northd: true },
  },
  {
    name: 'address-removed',
    title: 'The address was removed from its interface',
    // Wait until Pacemaker is idle. Otherwise its first monitor operation after the lab's start would repair the
    // address.
    stage: [
      {
        on: 'leader',
        run: `${waitUntilIdleScript}\nip address del $(ip -4 -o address show | awk '$4 ~ /[.]100[/]/ { print $4, "dev", $2 }')`,
      },
    ],
    says: { about: 'leader', code: 'address/nowhere', texts: ['pcs resource refresh VirtualIP'] },
    expect: 'no-writes',
    leavesNoTrace: true,
  },
];

const backupTroubles: readonly Trouble[] = [
  {
    name: 'pacemaker-stopped',
    title: 'Only Pacemaker is stopped on a backup',
    stage: [{ on: 'follower', run: 'systemctl stop pacemaker' }],
    says: { about: 'follower', code: 'replica/offline', texts: ['still votes'] },
    challenge: {
      level: 'easy',
      report: 'Corosync counts three votes, but only two database servers run.',
      look: 'Compare `corosync-quorumtool` with `pcs status` on each node.',
    },
    expect: 1,
    leavesNoTrace: true,
  },
  {
    name: 'corosync-hangs',
    title: 'Corosync hangs on a backup',
    stage: [{ on: 'follower', run: 'pkill -STOP -x corosync' }],
    says: { about: 'follower' },
    expect: 0,
    leavesNoTrace: true,
  },
  {
    name: 'backup-killed',
    title: 'The server of a backup was killed',
    stage: [{ on: 'follower', run: signalNorthboundScript(debianOvnFolders, 'KILL') }],
    says: { about: 'follower', code: 'resource/failed', quote: 'not running' },
    leavesNoTrace: true,
  },
  {
    name: 'two-active',
    title: 'A backup was made active by hand',
    stage: [
      {
        on: 'follower',
        run: `${waitUntilIdleScript}\n${appctlScript(debianOvnFolders)} ovsdb-server/disconnect-active-ovsdb-server`,
      },
    ],
    // The warning's code is left open, because either Pacemaker's next monitor operation or Quorate finds the fault
    // first.
    says: { about: 'follower', texts: ['pcs resource'] },
  },
];

/** A node's address on the second link ends in 1 and the last byte of its first address, e.g. `.112` for `.12`. */
const changeLinkRoutesScript = (verb: 'add' | 'delete') =>
  `for peer in $leaderAddress $otherAddress; do ip route ${verb} blackhole "\${peer%.*}.1\${peer##*.}"; done`;

/** Troubles of the cluster's own programs, during which clients can still write. */
const clusterTroubles: readonly Trouble[] = [
  {
    name: 'detached',
    title: 'The cluster software is stopped on all nodes, and has left the databases running',
    stage: [
      buildConfigurationStep('pcs property set maintenance-mode=true'),
      { on: 'all', run: 'systemctl stop pacemaker corosync' },
    ],
    says: { about: 'all', code: 'replica/stopped', texts: ['Corosync'] },
    claims: [headlineHas('Clients can write')],
  },
  {
    name: 'second-link-blocked',
    title: 'One node cannot reach the others on the second link of Corosync',
    stage: [
      { on: 'all', run: 'ip address add "${address%.*}.1${address##*.}/24" dev eth0' },
      buildConfigurationStep(`linkAddress() { echo "\${1%.*}.1\${1##*.}"; }
pcs cluster link add "$leader=$(linkAddress $leaderAddress)" "$follower=$(linkAddress $followerAddress)" "$other=$(linkAddress $otherAddress)"`),
      { on: 'follower', run: changeLinkRoutesScript('add') },
    ],
    says: { about: 'follower', code: 'product/diagnosis', texts: ['link 1 disconnected'] },
    mend: [{ on: 'follower', run: changeLinkRoutesScript('delete') }],
    expect: 1,
  },
];

/** Declares a trouble that a command on the load balancer (the role `entry`) causes, and that stops all writes. */
const balancerTrouble = (name: string, title: string, script: string, expectedWarning: ExpectedWarning): Trouble => ({
  name,
  title,
  settings: { address: 'haproxy' },
  stage: [{ on: 'entry', run: script }],
  says: expectedWarning,
  expect: 'no-writes',
  leavesNoTrace: true,
});

const balancerTroubles: readonly Trouble[] = [
  balancerTrouble('haproxy-stopped', 'HAProxy is stopped', 'systemctl stop haproxy', {
    about: 'entry',
    code: 'balancer/away',
  }),
  balancerTrouble(
    'haproxy-server-disabled',
    'HAProxy does not use the active server',
    'echo "disable server nb/$leader" | socat - /var/lib/haproxy/stats.sock',
    { about: 'leader', code: 'balancer/no-server', texts: ['enable server'] },
  ),
];

/** The troubles of the Pacemaker recipe, for `quorate recipe test`. */
export const pacemakerTroubles: RecipeTroubles = {
  client: chassisClient(debianOvnFolders.runDir, failoverTimeoutSeconds),
  // `token` is Corosync's token timeout in ms. The address is monitored only every 600 seconds, so that Pacemaker does
  // not repair a fault before the test has inspected it.
  settings: { token: 3000, monitorAddress: 600 },
  troubles: [
    ...nodeTroubles({ leader: 'promoted server' }),
    ...failoverTroubles,
    ...outageTroubles,
    ...backupTroubles,
    ...clusterTroubles,
    ...balancerTroubles,
    ...pacemakerQuorumTroubles,
    ...pacemakerPromotionTroubles,
    ...pacemakerNetworkTroubles,
    ...pacemakerFencingTroubles,
  ],
  variants: pacemakerVariants,
};
