import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';

/**
 * Adds what follows if the disk of the leader is full. It still leads and commits, until the last block of its file is full, too. Then it
 * steps down, and the others need a majority without it.
 */
export function withFullLeader(database: DatabaseView, node: string): DatabaseView {
  const { voting, needed } = quorumOf(database);
  const others = voting.filter((one) => one !== node);
  const why = `${node} is about to lose its vote in ${database.short}: disk full`;
  if (others.length < needed) return { ...database, outage: { why } };
  const predictions = setsOf(others, others.length - needed + 1).map((without) => ({ without, fails: why }));
  return { ...database, predictions: [...(database.predictions ?? []), ...predictions] };
}

/** Adds the losses after which no server could be elected, because followers that only talk to the leader cannot reach each other. */
export function withBrokenLinks(database: DatabaseView): DatabaseView {
  const { leader, voting, needed } = quorumOf(database);
  const followers = database.replicas.filter(({ node }) => node !== leader && voting.includes(node));
  const [pair] = followers.flatMap((a) =>
    followers.filter((b) => areApart(a, b)).map((b) => `${a.node} and ${b.node}`),
  );
  if (leader === null || pair === undefined) return database;
  const fails = `${pair} cannot reach each other, so they could not elect a leader of ${database.short}`;
  const names = followers.map(({ node }) => node);
  const predictions = Array.from({ length: Math.max(0, followers.length - needed + 1) }, (_, size) =>
    setsOf(names, size),
  )
    .flat()
    .filter((lost) => {
      const left = followers.filter(({ node }) => !lost.includes(node));
      return left.every((candidate) => left.filter((voter) => !areApart(candidate, voter)).length < needed);
    })
    .map((lost) => ({ without: [leader, ...lost], fails }));
  return predictions.length === 0 ? database : { ...database, predictions };
}

/** A connection in either direction is enough. Servers that have just joined have not tried one yet. */
function areApart(a: Replica, b: Replica): boolean {
  const reaches = (one: Replica, other: Replica) => one.peers?.includes(other.serverId ?? '') !== false;
  const hasFailed = (one: Replica, other: Replica) => one.connections.includes(`(->${other.serverId})`);
  return !reaches(a, b) && !reaches(b, a) && (hasFailed(a, b) || hasFailed(b, a));
}

function setsOf(nodes: readonly string[], size: number): readonly (readonly string[])[] {
  if (size === 0) return [[]];
  return nodes.flatMap((node, at) => setsOf(nodes.slice(at + 1), size - 1).map((rest) => [node, ...rest]));
}
