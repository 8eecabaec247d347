import { buildStartSolution, type Solutions } from '../../../core/recipes/troubles/solution.ts';
import { buildAddRemoteStep, buildChassisSolutions, buildResumeNorthdStep } from './common.ts';

const commonFolder = '/var/snap/microovn/common';
const runDir = `${commonFolder}/run/ovn`;
const file = `${commonFolder}/data/central/db/ovnnb_db.db`;
const northboundService = 'microovn.ovn-ovsdb-server-nb';

/** The model repairs of the challenges of `microovn`. */
export const microovnSolutions: Solutions = {
  ...buildChassisSolutions('ssl'),
  'northbound-stopped': buildStartSolution('The Northbound server', `snap start ${northboundService}`),
  'controller-stopped': buildStartSolution('The daemon ovn-controller', 'snap start microovn.chassis'),
  'leader-without-remote': [buildAddRemoteStep(runDir, 'db:OVN_Northbound,NB_Global,connections')],
  'northd-paused': [buildResumeNorthdStep('all')],
  'no-connection': [
    {
      on: 'leader',
      why: 'The servers listen on what the table Connection lists, and that table is replicated, so one deletion has closed all three. Only the local socket is left to put the row back.',
      run: `ovn-nbctl --db=unix:${runDir}/ovnnb_db.sock --no-leader-only set-connection pssl:6641`,
    },
  ],
  'southbound-read-only': [
    {
      on: 'leader',
      why: 'The row in the table Connection makes every client of port 6642 read-only, including ovn-northd, so change it through the local socket. A server only applies the change together with a new target, so write the same target in another form.',
      run: `ovn-sbctl --db=unix:${runDir}/ovnsb_db.sock --no-leader-only set Connection . read_only=false 'target="pssl:6642:0.0.0.0"'`,
    },
  ],
  kicked: [
    {
      on: 'follower',
      why: 'A server that has left a Raft cluster can never return under its old server ID, which is stored in its database file. Stop it, and set the file aside. The two others have all the data.',
      run: `snap stop ${northboundService} && mv ${file} ${file}.removed`,
    },
    {
      on: 'follower',
      why: 'Without a file, MicroOVN lets the server join under a new ID, and the leader sends it the data.',
      run: `snap start ${northboundService}`,
    },
  ],
};
