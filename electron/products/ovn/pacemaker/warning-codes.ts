import { declareWarnings, type WarningCodes } from '../../../../shared/model/warning-codes.ts';

/** The warning codes, each with its explanation, of Pacemaker and of the load balancer. */
export const pacemakerWarnings: WarningCodes = {
  ...declareWarnings(['cause', 'absence', 'node-fault'], {
    'fencing/failed': 'Pacemaker could not fence a node that it has lost, so it promotes no server.',
    'fencing/pending': 'Pacemaker is waiting for the fencing of a node that it has lost.',
  }),
  ...declareWarnings(['cause', 'absence'], {
    'balancer/away': 'The load balancer is stopped, paused or disconnected, or does not respond.',
    'node/fenced': 'A node is off, and Pacemaker has fenced it.',
  }),
  ...declareWarnings(['cause', 'duplicate'], {
    'address/twice': 'Several nodes have the virtual IP address.',
    'resource/two-promoted': 'A resource is promoted on several nodes.',
  }),
  ...declareWarnings(['cause'], {
    'cluster/silent': 'Pacemaker runs, but does not respond.',
    'address/nowhere': 'No node has the virtual IP address.',
    'balancer/differs': 'The load balancer sends clients to another server than the promoted one.',
    'balancer/no-server': 'The load balancer has no server for a database.',
    'balancer/several-servers': 'The load balancer sends clients to several servers in turn.',
    'failover/blocked': "Pacemaker's simulation shows that clients could not write after a node has failed.",
    'failover/stuck': 'Clients cannot write, and Pacemaker is not going to change that.',
    'failover/unknown': 'Pacemaker could not simulate a failover.',
    'resource/disabled': 'A resource is disabled, so it runs on no node.',
    'resource/failed': 'An operation of a resource has failed.',
    'resource/moved': 'A constraint from a move, ban or restart is still in effect.',
    'resource/role-differs': 'A server has another role than the one that Pacemaker lists.',
    'resource/silent-notify': 'The clone lacks notify=true, so backups do not replicate.',
    'resource/unmanaged': 'Pacemaker does not manage a resource, so it would not repair it.',
  }),
};
