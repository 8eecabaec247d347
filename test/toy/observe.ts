import { askSocket } from '../../electron/engines/nodes/ask-socket.ts';
import { observeNodes } from '../../electron/core/observers/observe-nodes.ts';
import { observedBy, type Seen } from '../../electron/core/observers/poll-nodes.ts';
import { raftWords, replicaWith, type DatabaseInfo, type Replica } from '../../shared/model/database.ts';

export const database: DatabaseInfo = {
  id: 'keys',
  title: 'Toy keys',
  short: 'Keys',
  protocol: 'toy-gossip',
  traits: { decides: 'majority', label: 'gossip', words: raftWords },
};

/** Asks each server for its leader. */
export const observeToy = observeNodes({
  service: 'toyd',
  every: 250,
  probe: ({ node, sockets }) =>
    askSocket(sockets, { node, socket: 'tcp:127.0.0.1:7000', line: 'leader', timeout: 2000 }),
  view: (nodes) => ({ databases: [{ ...database, electionTimer: null, replicas: nodes.map(replicaOf) }] }),
});

function replicaOf(seen: Seen<string>): Replica {
  const { name, state, answers, report, detached } = seen;
  const leads = report === name;
  const away = state === 'paused' ? 'frozen' : state === 'running' ? 'unknown' : 'gone';
  return replicaWith({
    ...observedBy('toyd', seen),
    node: name,
    kind: answers ? (leads ? 'leader' : 'voter') : away,
    votes: true,
    ...(report === null ? {} : { leads, role: leads ? 'leader' : 'follower' }),
    leader: report === 'none' ? null : report,
    ...(detached.length > 0 ? { cut: true } : {}),
  });
}
