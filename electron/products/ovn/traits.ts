import { raftRoleNames, type Replication } from '../../../shared/model/replication.ts';
import type { DatabasePorts } from '../../../shared/model/database.ts';

/** The replication protocol of a clustered OVSDB (ovsdb(7)). */
export const ovsdbRaft: Replication = {
  protocol: 'ovsdb-raft',
  traits: {
    decides: 'majority',
    label: 'ovsdb raft',
    words: raftRoleNames,
    listsVoters: true,
    // The random part of the election timeout in milliseconds: `ELECTION_RANGE_MSEC` in ovsdb/raft.c.
    electionSpread: 1000,
    forecast: { timeoutName: 'election timer', handsOverOnStop: true, afterWipe: 'replace' },
  },
};

/** The replication protocol of an active OVSDB server and its backups (ovsdb(7)). */
export const ovsdbSync: Replication = {
  protocol: 'ovsdb-sync',
  traits: {
    decides: 'promotion',
    label: 'active-backup',
    words: { leader: 'active', follower: 'backup', term: 'term', inTerm: 'in term', id: 'Server ID' },
    lagSource: 'compared row by row',
  },
};

/**
 * Returns the ports of an active-backup database. Peers and clients share one port, because a backup connects to the
 * server that it replicates from as a client.
 */
export const getActiveBackupPorts = (port: number): DatabasePorts => ({ peers: port, clients: port });

/**
 * The membership protocol of a Pacemaker cluster. Corosync is not a database, but it is modelled as one because its
 * nodes vote and need a quorum.
 */
export const corosync: Replication = {
  protocol: 'corosync',
  traits: {
    decides: 'majority',
    label: 'corosync',
    words: { ...raftRoleNames, id: 'Node ID' },
    startsWithAllVoters: true,
    needsAllLinks: true,
    manager: 'Pacemaker',
  },
};
