import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';

/**
 * Adds the losses after which no server could be elected, because followers that only talk to the leader cannot reach
 * each other.
 */
export function withFollowersApart(
  database: DatabaseView,
  areApart: (a: Replica, b: Replica) => boolean,
): DatabaseView {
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
  return predictions.length === 0
    ? database
    : { ...database, predictions: [...(database.predictions ?? []), ...predictions] };
}

/** All ways to choose so many of these nodes. */
export function setsOf(nodes: readonly string[], size: number): readonly (readonly string[])[] {
  if (size === 0) return [[]];
  return nodes.flatMap((node, at) => setsOf(nodes.slice(at + 1), size - 1).map((rest) => [node, ...rest]));
}
