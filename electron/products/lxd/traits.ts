import { raftWords, type Ports, type Replication } from '../../../shared/model/database.ts';
import { apiPort } from './commands.ts';

/** Members and clients use the port of the API, clients also on a network of their own. */
export const ports: Ports = { peers: apiPort, clients: apiPort, clientNetwork: 'api' };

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
