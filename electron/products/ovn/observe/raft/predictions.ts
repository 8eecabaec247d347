import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { listNodeCombinations, withDisconnectedFollowers } from '../../../../core/observers/disconnected-followers.ts';

/**
 * Adds to a Raft database's view the consequences of a full disk on its leader. The leader still commits until the last
 * block of its file is full too. Then it steps down, and the other voters need a majority without it. If they are too
 * few, this predicts an outage. Otherwise it predicts which node losses would cause one.
 */
export function predictFullLeaderDisk(database: DatabaseView, leader: string): DatabaseView {
  const { voting, needed } = getQuorum(database);
  const otherVoters = voting.filter((one) => one !== leader);
  const why = `${leader} is about to lose its vote in ${database.short}: disk full`;
  if (otherVoters.length < needed) return { ...database, outage: { why } };
  // Writes fail after this many further losses, since fewer voters than `needed` are then left.
  const fatalLossCount = otherVoters.length - needed + 1;
  const predictions = listNodeCombinations(otherVoters, fatalLossCount).map((lostNodes) => ({
    without: lostNodes,
    fails: why,
  }));
  return { ...database, predictions: [...(database.predictions ?? []), ...predictions] };
}

/** Adds to a Raft database's view the consequences of broken connections between followers. */
export const predictBrokenRaftLinks = (database: DatabaseView): DatabaseView =>
  withDisconnectedFollowers(database, areDisconnected);

/**
 * Whether neither of two servers has a connection to the other, and at least one has tried and failed. The failed
 * attempt is required because servers that have just joined have not tried to connect yet.
 */
function areDisconnected(a: Replica, b: Replica): boolean {
  // A server that does not report its peers is assumed to reach all of them.
  const reaches = (from: Replica, to: Replica) => from.peers?.includes(to.serverId ?? '') !== false;
  // `cluster/status` prints a broken outgoing connection as `(->03a5)`.
  const hasFailed = (from: Replica, to: Replica) => from.connections.includes(`(->${to.serverId})`);
  return !reaches(a, b) && !reaches(b, a) && (hasFailed(a, b) || hasFailed(b, a));
}
