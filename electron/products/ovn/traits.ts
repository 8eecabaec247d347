import { raftWords, type Ports, type Replication } from '../../../shared/model/database.ts';

/** A clustered OVSDB (ovsdb(7)). Its spread is `ELECTION_RANGE_MSEC` in ovsdb/raft.c. */
export const ovsdbRaft: Replication = {
  protocol: 'ovsdb-raft',
  traits: { decides: 'majority', label: 'ovsdb raft', words: raftWords, listsVoters: true, electionSpread: 1000 },
};

/** An active OVSDB server and its backups (ovsdb(7)). */
export const ovsdbSync: Replication = {
  protocol: 'ovsdb-sync',
  traits: {
    decides: 'promotion',
    label: 'active-backup',
    words: { leader: 'active', follower: 'backup', term: 'term', inTerm: 'in term', id: 'Server ID' },
    lagSource: 'compared row by row',
  },
};

/** A backup connects to its source as a client. */
export const syncPorts = (port: number): Ports => ({ peers: port, clients: port });

/** The membership of a Pacemaker cluster. It is no database, but it has votes. */
export const corosync: Replication = {
  protocol: 'corosync',
  traits: {
    decides: 'majority',
    label: 'corosync',
    words: { ...raftWords, id: 'Node ID' },
    startsWithAllVoters: true,
    needsAllLinks: true,
    manager: 'Pacemaker',
  },
};
