import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import { setsOf, withFollowersApart } from '../../../../core/observers/followers-apart.ts';

/**
 * Adds what follows if the disk of the leader is full. It still leads and commits, until the last block of its file is
 * full, too. Then it steps down, and the others need a majority without it.
 */
export function withFullLeader(database: DatabaseView, node: string): DatabaseView {
  const { voting, needed } = quorumOf(database);
  const others = voting.filter((one) => one !== node);
  const why = `${node} is about to lose its vote in ${database.short}: disk full`;
  if (others.length < needed) return { ...database, outage: { why } };
  const predictions = setsOf(others, others.length - needed + 1).map((without) => ({ without, fails: why }));
  return { ...database, predictions: [...(database.predictions ?? []), ...predictions] };
}

/** Adds what follows from the connections that followers report. */
export const withBrokenLinks = (database: DatabaseView): DatabaseView => withFollowersApart(database, areApart);

/** A connection in either direction is enough. Servers that have just joined have not tried one yet. */
function areApart(a: Replica, b: Replica): boolean {
  const reaches = (one: Replica, other: Replica) => one.peers?.includes(other.serverId ?? '') !== false;
  const hasFailed = (one: Replica, other: Replica) => one.connections.includes(`(->${other.serverId})`);
  return !reaches(a, b) && !reaches(b, a) && (hasFailed(a, b) || hasFailed(b, a));
}
