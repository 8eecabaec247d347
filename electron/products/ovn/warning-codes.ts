import { declareWarnings, type WarningCodes } from '../../../shared/model/warning-codes.ts';

/** The warning codes, each with its explanation, of labs whose nodes are OVN chassis. */
export const chassisWarnings: WarningCodes = declareWarnings(['cause'], {
  'chassis/not-working': 'ovn-controller or Open vSwitch does not work on a node, or changes do not reach it.',
  'port/unbound': 'The workload port of a member is not connected.',
  'tunnel/down': 'Packets do not cross a tunnel, although both nodes run.',
  'tunnel/mtu': "Small packets cross a tunnel, but those of the workloads' MTU are lost.",
});

const centralWarnings: WarningCodes = declareWarnings(['cause'], {
  'client/untested':
    'Quorate knows no certificate with which to test a database as a client, or does not know where the remotes or the tunnel addresses of a chassis lead.',
  'database/old-schema': 'A database has an older schema than the programs expect.',
  'northd/absent': 'ovn-northd runs on no node.',
  'northd/none-active': 'Every ovn-northd that works is a standby, so changes do not reach the Southbound.',
  'northd/not-working':
    'ovn-northd on a node is stopped, paused, frozen or not connected, or does not pass on changes.',
  'replica/no-socket': 'A database server runs, but the file of one of its Unix sockets was deleted.',
});

/** The warning codes of labs with clustered (Raft) OVN databases. */
export const raftWarnings: WarningCodes = {
  ...centralWarnings,
  ...declareWarnings(['cause', 'removed'], {
    'replica/leftover': 'The cluster still counts the vote of a server that no longer exists.',
  }),
  ...declareWarnings(['cause'], {
    'client/few-addresses':
      'The clients on a node know too few servers or relays to survive a loss that the database survives.',
    'replica/lost-entries': 'A database file is incomplete because the disk was full. Its server cannot start again.',
  }),
};

/** The warning codes of labs with active-backup OVN databases. */
export const syncWarnings: WarningCodes = {
  ...centralWarnings,
  ...declareWarnings(['cause'], {
    'database/active-silent': 'The active server does not respond, although its node runs.',
    'replica/backup-of-backup': 'A backup replicates from another backup.',
  }),
};

/** The warning codes of MicroOVN. */
export const microovnWarnings: WarningCodes = {
  ...raftWarnings,
  ...chassisWarnings,
  ...declareWarnings(['cause'], {
    'daemon/stopped': 'The MicroOVN daemon of a running node was stopped, or its snap is disabled.',
  }),
};
