import { raftWords, type Replication } from '../../../shared/model/database.ts';

/** A clustered OVSDB (ovsdb(7)). */
export const ovsdbRaft: Replication = {
  protocol: 'ovsdb-raft',
  traits: { decides: 'majority', label: 'ovsdb raft', words: raftWords, listsVoters: true },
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

/** The membership of a Pacemaker cluster. It is no database, but it has votes. */
export const corosync: Replication = {
  protocol: 'corosync',
  traits: {
    decides: 'majority',
    label: 'corosync',
    words: { ...raftWords, id: 'Node ID' },
    startsWithAllVoters: true,
    manager: 'Pacemaker',
  },
};
