import { raftWords, type Replication } from '../../../shared/model/database.ts';

/** The database of LXD and Incus, which give each member the role of voter, stand-by or spare. */
export const dqlite: Replication = {
  protocol: 'dqlite',
  traits: {
    decides: 'majority',
    label: 'dqlite',
    words: { ...raftWords, id: 'Raft ID' },
    assignsVotes: true,
    forwardsWrites: true,
  },
};
