import { buildStartSolution, type Solutions } from '../../../core/recipes/troubles/solution.ts';
import { buildAddRemoteStep, buildResumeNorthdStep } from './common.ts';

const runDir = '/var/run/ovn';
const appctl = `ovs-appctl -t ${runDir}/ovnnb_db.ctl`;

/** The model repairs of the challenges of `ovn-active-backup`. */
export const activeBackupSolutions: Solutions = {
  'backup-stopped': buildStartSolution('The backup of the Northbound', 'systemctl start ovn-ovsdb-server-nb'),
  'active-without-remote': [buildAddRemoteStep(runDir, 'ptcp:6641:0.0.0.0')],
  'northd-paused': [buildResumeNorthdStep('leader')],
  'wrong-source': [
    {
      on: 'follower',
      why: 'The backup copies from an address that no server has, as `ovsdb-server/sync-status` shows. Point it at the active server.',
      run: `${appctl} ovsdb-server/set-active-ovsdb-server tcp:$leaderAddress:6641`,
    },
    {
      on: 'follower',
      why: 'A server that is a backup already only takes up a new address when its replication is configured again. An empty list of excluded tables does that, and never makes it active in between.',
      run: `${appctl} ovsdb-server/set-sync-exclude-tables ''`,
    },
  ],
};
