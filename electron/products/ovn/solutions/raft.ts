import { buildStartSolution, type Solutions } from '../../../core/recipes/troubles/solution.ts';
import { buildAddRemoteStep, buildChassisSolutions, buildResumeNorthdStep } from './common.ts';

const file = '/var/lib/ovn/ovnnb_db.db';

/** The model repairs of the challenges of `ovn-raft`. */
export const ovnRaftSolutions: Solutions = {
  ...buildChassisSolutions('tcp'),
  'northbound-stopped': buildStartSolution('The Northbound server', 'systemctl start ovn-ovsdb-server-nb'),
  'controller-stopped': buildStartSolution('The daemon ovn-controller', 'systemctl start ovn-controller'),
  'leader-without-remote': [buildAddRemoteStep('/var/run/ovn', 'ptcp:6641:0.0.0.0')],
  'northd-paused': [buildResumeNorthdStep('all')],
  kicked: [
    {
      on: 'follower',
      why: 'A server that has left a Raft cluster can never return under its old server ID, which is stored in its database file. Stop it, and set the file aside. The two others have all the data.',
      run: `systemctl stop ovn-ovsdb-server-nb && mv ${file} ${file}.removed`,
    },
    {
      on: 'follower',
      why: 'This creates an empty file with a new server ID, and the addresses of the members to ask.',
      run: `ovsdb-tool join-cluster ${file} OVN_Northbound tcp:$address:6643 tcp:$leaderAddress:6643 tcp:$otherAddress:6643`,
    },
    {
      on: 'follower',
      why: 'The server joins when it starts, and gets the data from the leader.',
      run: 'systemctl start ovn-ovsdb-server-nb',
    },
  ],
};
