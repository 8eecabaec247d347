import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { listNodeCombinations, withDisconnectedFollowers } from '../../../../core/observers/disconnected-followers.ts';

/**
 * Adds to a Raft database's view the consequences of a full disk on its leader, `node`. The leader still commits until
 * the last block of its file is full too. Then it steps down, and the others need a majority without it. So this
 * predicts an outage, or the node losses that would cause one.
 */
export function predictFullLeaderDisk(database: DatabaseView, node: string): DatabaseView {
  const { voting, needed } = getQuorum(database);
  const others = voting.filter((one) => one !== node);
  const why = `${node} is about to lose its vote in ${database.short}: disk full`;
  if (others.length < needed) return { ...database, outage: { why } };
  // Every smallest set of further losses that leaves fewer voters than are needed.
  const predictions = listNodeCombinations(others, others.length - needed + 1).map((without) => ({
    without,
    fails: why,
  }));
  return { ...database, predictions: [...(database.predictions ?? []), ...predictions] };
}

/** Adds to a Raft database's view the consequences of broken connections between followers. */
export const predictBrokenRaftLinks = (database: DatabaseView): DatabaseView =>
  withDisconnectedFollowers(database, areDisconnected);

/**
 * Whether two servers are disconnected from each other. A connection in either direction is enough. A failed attempt is
 * also required, because servers that have just joined have not tried to connect yet.
 */
function areDisconnected(a: Replica, b: Replica): boolean {
  // A server that does not report its peers is assumed to reach all of them.
  const reaches = (from: Replica, to: Replica) => from.peers?.includes(to.serverId ?? '') !== false;
  // `cluster/status` prints a broken outgoing connection as `(->03a5)`.
  const hasFailed = (from: Replica, to: Replica) => from.connections.includes(`(->${to.serverId})`);
  return !reaches(a, b) && !reaches(b, a) && (hasFailed(a, b) || hasFailed(b, a));
}
