import { raftRoleNames, type Replication } from '../../../shared/model/replication.ts';
import type { DatabasePorts } from '../../../shared/model/database.ts';
import { apiPort } from './commands.ts';

/** The ports of LXD and Incus. Members and clients both use the API port; clients may use a separate network. */
export const lxdPorts: DatabasePorts = { peers: apiPort, clients: apiPort, clientNetwork: 'api' };

/**
 * The replication traits of dqlite, the database of LXD and Incus. The product itself gives each member the role of
 * voter, stand-by or spare.
 */
export const dqliteReplication: Replication = {
  protocol: 'dqlite',
  traits: {
    decides: 'majority',
    label: 'dqlite',
    words: { ...raftRoleNames, id: 'Raft ID' },
    assignsVotes: true,
    forwardsWrites: true,
    forecast: { handsOverOnStop: true, afterWipe: 'replace' },
  },
};
