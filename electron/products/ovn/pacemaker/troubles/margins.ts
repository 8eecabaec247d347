import type { FaultStep, Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import {
  survivesAnyNode,
  dropRoutes,
  marginTrouble,
  dependsOnNodes,
  survivesOnlyFollowerLoss,
  expectsOutage,
} from '../../../../core/recipes/troubles/verdict-troubles.ts';
import { appctlScript, debianOvnFolders, signalNorthboundScript, bulkWriteScript } from '../../troubles/layout.ts';
import { databaseClone, buildConfigurationStep, databaseResource } from './scripts.ts';

const killBackup: FaultStep = { on: 'follower', act: 'kill' };
const killBackups: FaultStep = { on: 'followers', act: 'kill' };
const setNoQuorumPolicy = (policy: string) => buildConfigurationStep(`pcs property set no-quorum-policy=${policy}`);

/**
 * Troubles that check the headline's fault tolerance where it depends on Corosync's votes, and on what Pacemaker does
 * without a quorum. In each, `stage` causes the fault, and `margin` is the expected tolerance. Nodes are named by role,
 * also as variables in scripts: `leader` is the promoted node, `follower` and `other` are the two backups, and
 * `followers` means both.
 */
export const pacemakerQuorumTroubles: readonly Trouble[] = [
  marginTrouble({
    name: 'backup-node-killed',
    title: "A backup's node is killed",
    stage: [killBackup],
    margin: dependsOnNodes('leader', 'other'),
  }),
  marginTrouble({
    name: 'peers-unreachable',
    title: 'A backup has no route to the others',
    stage: [dropRoutes],
    margin: dependsOnNodes('leader', 'other'),
    warning: 'replica/offline',
  }),
  marginTrouble({
    name: 'majority-killed',
    title: 'Both backups are killed',
    stage: [killBackups],
    margin: expectsOutage,
    warning: 'database/no-quorum',
  }),
  marginTrouble({
    name: 'backup-killed-ignore',
    title: 'A backup is killed, with no-quorum-policy=ignore',
    stage: [setNoQuorumPolicy('ignore'), killBackup],
    margin: survivesAnyNode,
  }),
  ...['ignore', 'freeze'].map((policy) =>
    marginTrouble({
      name: `majority-killed-${policy}`,
      title: `Both backups are killed, with no-quorum-policy=${policy}`,
      stage: [setNoQuorumPolicy(policy), killBackups],
      margin: dependsOnNodes('leader'),
      warning: 'database/no-quorum',
    }),
  ),
  marginTrouble({
    name: 'backups-in-standby',
    title: 'Both backups are in standby',
    stage: [buildConfigurationStep('pcs node standby "$follower" "$other"')],
    margin: survivesOnlyFollowerLoss,
    warning: 'replica/blocked',
  }),
];

const northboundFile = `${debianOvnFolders.dataDir}/ovnnb_db.db`;
const serverCommandPrefix = `${appctlScript(debianOvnFolders)} ovsdb-server`;

/**
 * A script that fills the disk of the Northbound. It puts the node in standby, moves the database file to the small
 * file system /run, brings the node back, and fills /run.
 */
const fillDiskScript = `pcs node standby "$node" --wait=60
mkdir /run/small && mv ${northboundFile} /run/small/ && ln -s /run/small/ovnnb_db.db ${northboundFile}
pcs node unstandby "$node" --wait=60
head -c 70M /dev/zero >/run/small/fill || df --output=avail /run | grep -x " *0"`;

/**
 * Waits until Pacemaker has blocked the backup from starting, which happens once a start has timed out. Until then, a
 * promotion would wait for that start.
 */
const waitUntilFollowerBlocked: FaultStep = {
  on: 'leader',
  run: `until crm_failcount --query --resource ${databaseResource} --node "$follower" | grep INFINITY; do sleep 1; done`,
};

const buildPromotionScoreCommand = (score: string, node: string) =>
  `pcs constraint location ${databaseClone} rule role=Promoted score=${score} '#uname' eq ${node}`;
const enableFencingFor = (hosts: string) =>
  buildConfigurationStep(`pcs stonith create fence null hostlist="${hosts}"\npcs property set stonith-enabled=true`);

/** Troubles that check the headline's fault tolerance where it depends on which nodes Pacemaker could promote. */
export const pacemakerPromotionTroubles: readonly Trouble[] = [
  marginTrouble({
    name: 'promoted-killed',
    title: 'The promoted server was killed',
    stage: [{ on: 'leader', run: signalNorthboundScript(debianOvnFolders, 'KILL') }],
    margin: survivesAnyNode,
    warning: 'resource/failed',
  }),
  marginTrouble({
    name: 'unmonitored-backup-hangs',
    title: 'The server of a backup hangs, and nothing monitors it',
    stage: [
      buildConfigurationStep('pcs node maintenance "$follower"'),
      { on: 'follower', run: signalNorthboundScript(debianOvnFolders, 'STOP') },
    ],
    margin: survivesAnyNode,
  }),
  marginTrouble({
    name: 'backup-blocked',
    title: 'A backup cannot start after a failure',
    stage: [
      {
        on: 'follower',
        run: `chmod -x /usr/share/ovn/scripts/ovn-ctl; ${signalNorthboundScript(debianOvnFolders, 'KILL')}`,
      },
      waitUntilFollowerBlocked,
    ],
    margin: survivesAnyNode,
    warning: 'resource/failed',
  }),
  marginTrouble({
    name: 'backups-unpromotable',
    title: 'No backup may be promoted',
    stage: [
      buildConfigurationStep(
        `for one in $follower $other; do ${buildPromotionScoreCommand('-INFINITY', '$one')}; done`,
      ),
    ],
    margin: survivesOnlyFollowerLoss,
    warning: 'replica/blocked',
  }),
  marginTrouble({
    name: 'wrong-source',
    title: 'The preferred backup follows nobody',
    stage: [
      // Make this backup the preferred one. Both backups have a promotion score of 5, and the promoted server has 10,
      // so adding 3 prefers this backup without causing a switchover.
      buildConfigurationStep(buildPromotionScoreCommand('3', '$follower')),
      {
        on: 'follower',
        run: `${serverCommandPrefix}/set-active-ovsdb-server tcp:192.0.2.254:6641\n${serverCommandPrefix}/connect-active-ovsdb-server\n${serverCommandPrefix}/set-sync-exclude-tables ''`,
      },
    ],
    margin: survivesOnlyFollowerLoss,
    warning: 'replica/not-in-sync',
  }),
  // A backup that cannot write reports itself as active, so Pacemaker restarts it, which fails.
  marginTrouble({
    name: 'disk-full',
    title: 'The disk of a backup is full',
    stage: [{ on: 'follower', run: fillDiskScript }, { on: 'leader', run: bulkWriteScript }, waitUntilFollowerBlocked],
    margin: survivesAnyNode,
    warning: 'resource/failed',
    allowedWarnings: ['replica/cannot-write'],
  }),
  marginTrouble({
    name: 'databases-disabled',
    title: 'The databases are disabled',
    stage: [buildConfigurationStep(`pcs resource disable ${databaseResource}`)],
    margin: expectsOutage,
    warning: 'resource/disabled',
  }),
  marginTrouble({
    name: 'fencing-incomplete',
    title: 'The fencing device lacks the promoted node',
    stage: [enableFencingFor('$follower $other')],
    margin: survivesOnlyFollowerLoss,
    warning: 'failover/blocked',
  }),
  marginTrouble({
    name: 'fencing-works',
    title: 'Fencing is on with a device that works',
    stage: [enableFencingFor('$leader $follower $other')],
    margin: survivesAnyNode,
  }),
  marginTrouble({
    name: 'no-capacity',
    title: 'Only the promoted node has capacity',
    stage: [
      buildConfigurationStep(
        `pcs node utilization "$leader" cpu=2\npcs resource utilization ${databaseResource} cpu=1\npcs property set placement-strategy=utilization`,
      ),
    ],
    margin: survivesOnlyFollowerLoss,
    warning: 'failover/blocked',
  }),
  marginTrouble({
    name: 'opt-in-forgotten',
    title: 'The cluster is opt-in, and one backup was forgotten',
    stage: [
      buildConfigurationStep(`for id in $(crm_resource --list-raw | grep -v :) ${databaseClone}; do pcs constraint location "$id" prefers "$leader=0" "$follower=0"; done
pcs property set symmetric-cluster=false`),
    ],
    margin: survivesAnyNode,
    warning: 'replica/blocked',
  }),
];
