import type { Move, Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import {
  anyNode,
  dropRoutes,
  marginTrouble,
  needs,
  onlyFollowers,
  outage,
} from '../../../../core/recipes/troubles/verdict-troubles.ts';
import { control, debian, signal, writeMuch } from '../../troubles/layout.ts';
import { clone, configure, resource } from './scripts.ts';

const killBackup: Move = { on: 'follower', act: 'kill' };
const killBackups: Move = { on: 'followers', act: 'kill' };
const quorumPolicy = (policy: string) => configure(`pcs property set no-quorum-policy=${policy}`);

/**
 * Troubles that check the headline's fault tolerance where it depends on Corosync's votes, and on what Pacemaker does
 * without a quorum.
 */
export const nodeMargins: readonly Trouble[] = [
  marginTrouble({
    name: 'backup-node-killed',
    title: "A backup's node is killed",
    stage: [killBackup],
    margin: needs('leader', 'other'),
  }),
  marginTrouble({
    name: 'peers-unreachable',
    title: 'A backup has no route to the others',
    stage: [dropRoutes],
    margin: needs('leader', 'other'),
    warning: 'replica/offline',
  }),
  marginTrouble({
    name: 'majority-killed',
    title: 'Both backups are killed',
    stage: [killBackups],
    margin: outage,
    warning: 'database/no-quorum',
  }),
  marginTrouble({
    name: 'backup-killed-ignore',
    title: 'A backup is killed, with no-quorum-policy=ignore',
    stage: [quorumPolicy('ignore'), killBackup],
    margin: anyNode,
  }),
  ...['ignore', 'freeze'].map((policy) =>
    marginTrouble({
      name: `majority-killed-${policy}`,
      title: `Both backups are killed, with no-quorum-policy=${policy}`,
      stage: [quorumPolicy(policy), killBackups],
      margin: needs('leader'),
      warning: 'database/no-quorum',
    }),
  ),
  marginTrouble({
    name: 'backups-in-standby',
    title: 'Both backups are in standby',
    stage: [configure('pcs node standby "$follower" "$other"')],
    margin: onlyFollowers,
    warning: 'replica/blocked',
  }),
];

const file = `${debian.data}/ovnnb_db.db`;
const server = `${control(debian)} ovsdb-server`;

const fillDisk = `pcs node standby "$node" --wait=60
mkdir /run/small && mv ${file} /run/small/ && ln -s /run/small/ovnnb_db.db ${file}
pcs node unstandby "$node" --wait=60
head -c 70M /dev/zero >/run/small/fill || df --output=avail /run | grep -x " *0"`;

/**
 * Waits until the backup is blocked, which happens when its next start has timed out. Until then, a promotion would
 * wait for that start.
 */
const untilBlocked: Move = {
  on: 'leader',
  run: `until crm_failcount --query --resource ${resource} --node "$follower" | grep INFINITY; do sleep 1; done`,
};

const scoreRule = (score: string, node: string) =>
  `pcs constraint location ${clone} rule role=Promoted score=${score} '#uname' eq ${node}`;
const fencing = (hosts: string) =>
  configure(`pcs stonith create fence null hostlist="${hosts}"\npcs property set stonith-enabled=true`);

/** Troubles that check the headline's fault tolerance where it depends on which nodes Pacemaker could promote. */
export const resourceMargins: readonly Trouble[] = [
  marginTrouble({
    name: 'promoted-killed',
    title: 'The promoted server was killed',
    stage: [{ on: 'leader', run: signal(debian, 'KILL') }],
    margin: anyNode,
    warning: 'resource/failed',
  }),
  marginTrouble({
    name: 'unmonitored-backup-hangs',
    title: 'The server of a backup hangs, and nothing monitors it',
    stage: [configure('pcs node maintenance "$follower"'), { on: 'follower', run: signal(debian, 'STOP') }],
    margin: anyNode,
  }),
  marginTrouble({
    name: 'backup-blocked',
    title: 'A backup cannot start after a failure',
    stage: [
      { on: 'follower', run: `chmod -x /usr/share/ovn/scripts/ovn-ctl; ${signal(debian, 'KILL')}` },
      untilBlocked,
    ],
    margin: anyNode,
    warning: 'resource/failed',
  }),
  marginTrouble({
    name: 'backups-unpromotable',
    title: 'No backup may be promoted',
    stage: [configure(`for one in $follower $other; do ${scoreRule('-INFINITY', '$one')}; done`)],
    margin: onlyFollowers,
    warning: 'replica/blocked',
  }),
  marginTrouble({
    name: 'wrong-source',
    title: 'The preferred backup follows nobody',
    stage: [
      // Both backups have a score of 5 and the promoted server has 10. Without this rule, Pacemaker may choose the
      // healthy backup.
      configure(scoreRule('3', '$follower')),
      {
        on: 'follower',
        run: `${server}/set-active-ovsdb-server tcp:192.0.2.254:6641\n${server}/connect-active-ovsdb-server\n${server}/set-sync-exclude-tables ''`,
      },
    ],
    margin: onlyFollowers,
    warning: 'replica/not-in-sync',
  }),
  // A backup that cannot write reports itself as active, so Pacemaker restarts it, which fails.
  marginTrouble({
    name: 'disk-full',
    title: 'The disk of a backup is full',
    stage: [{ on: 'follower', run: fillDisk }, { on: 'leader', run: writeMuch }, untilBlocked],
    margin: anyNode,
    warning: 'resource/failed',
    also: ['replica/cannot-write'],
  }),
  marginTrouble({
    name: 'databases-disabled',
    title: 'The databases are disabled',
    stage: [configure(`pcs resource disable ${resource}`)],
    margin: outage,
    warning: 'resource/disabled',
  }),
  marginTrouble({
    name: 'fencing-incomplete',
    title: 'The fencing device lacks the promoted node',
    stage: [fencing('$follower $other')],
    margin: onlyFollowers,
    warning: 'failover/blocked',
  }),
  marginTrouble({
    name: 'fencing-works',
    title: 'Fencing is on with a device that works',
    stage: [fencing('$leader $follower $other')],
    margin: anyNode,
  }),
  marginTrouble({
    name: 'no-capacity',
    title: 'Only the promoted node has capacity',
    stage: [
      configure(
        `pcs node utilization "$leader" cpu=2\npcs resource utilization ${resource} cpu=1\npcs property set placement-strategy=utilization`,
      ),
    ],
    margin: onlyFollowers,
    warning: 'failover/blocked',
  }),
  marginTrouble({
    name: 'opt-in-forgotten',
    title: 'The cluster is opt-in, and one backup was forgotten',
    stage: [
      configure(`for id in $(crm_resource --list-raw | grep -v :) ${clone}; do pcs constraint location "$id" prefers "$leader=0" "$follower=0"; done
pcs property set symmetric-cluster=false`),
    ],
    margin: anyNode,
    warning: 'replica/blocked',
  }),
];
