import { querySocket } from '../../electron/engines/nodes/query-socket.ts';
import { observeNodes } from '../../electron/core/observers/observe-nodes.ts';
import { toObserved, type NodePollResult } from '../../electron/core/observers/poll-nodes.ts';
import { raftRoleNames } from '../../shared/model/replication.ts';
import { createReplica, type Replica } from '../../shared/model/replica.ts';
import type { DatabaseInfo } from '../../shared/model/database.ts';

/** The only database of the toy product, a minimal recipe that exists for tests. */
export const toyDatabase: DatabaseInfo = {
  id: 'keys',
  title: 'Toy keys',
  short: 'Keys',
  protocol: 'toy-gossip',
  traits: { decides: 'majority', label: 'gossip', words: raftRoleNames },
};

/**
 * The toy product's observer. It polls each node's `toyd` server every 250 ms for the name of its leader, and reports
 * one replica per node.
 */
export const observeToy = observeNodes({
  service: 'toyd',
  intervalMs: 250,
  query: ({ node, sockets }) =>
    querySocket(sockets, { node, socketPath: 'tcp:127.0.0.1:7000', line: 'leader', timeoutMs: 2000 }),
  buildView: (nodes) => ({ databases: [{ ...toyDatabase, electionTimer: null, replicas: nodes.map(buildReplica) }] }),
});

function buildReplica(observation: NodePollResult<string>): Replica {
  const { name, state, answers, report, disconnectedAddresses } = observation;
  const leads = report === name;
  const unresponsiveKind = state === 'paused' ? 'frozen' : state === 'running' ? 'unknown' : 'gone';
  return createReplica({
    ...toObserved('toyd', observation),
    node: name,
    kind: answers ? (leads ? 'leader' : 'voter') : unresponsiveKind,
    votes: true,
    ...(report === null ? {} : { leads, role: leads ? 'leader' : 'follower' }),
    leader: report === 'none' ? null : report,
    ...(disconnectedAddresses.length > 0 ? { cut: true } : {}),
  });
}
