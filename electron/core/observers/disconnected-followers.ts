import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/**
 * Adds predictions of failed elections to a database whose followers reach the leader but not each other. Each
 * prediction is a set of nodes, including the leader, after whose loss no remaining follower could gather a majority.
 * @param areDisconnected whether two followers cannot reach each other
 */
export function withDisconnectedFollowers(
  database: DatabaseView,
  areDisconnected: (a: Replica, b: Replica) => boolean,
): DatabaseView {
  const { leader, voting, needed: votesNeeded } = getQuorum(database);
  const followers = database.replicas.filter(({ node }) => node !== leader && voting.includes(node));
  const [examplePair] = followers.flatMap((a) =>
    followers.filter((b) => areDisconnected(a, b)).map((b) => `${a.node} and ${b.node}`),
  );
  if (leader === null || examplePair === undefined) return database;
  const failureReason = `${examplePair} cannot reach each other, so they could not elect a leader of ${database.short}`;
  const followerNames = followers.map(({ node }) => node);
  // Losing more followers than this breaks the quorum anyway, which needs no prediction.
  const maxLostFollowers = followers.length - votesNeeded;
  // Every set of 0 to `maxLostFollowers` followers that could be lost together with the leader.
  const lostSets = Array.from({ length: Math.max(0, maxLostFollowers + 1) }, (_, size) =>
    listNodeCombinations(followerNames, size),
  ).flat();
  const predictions = lostSets
    .filter((lost) => {
      const survivors = followers.filter(({ node }) => !lost.includes(node));
      const countVotes = (candidate: Replica) => survivors.filter((voter) => !areDisconnected(candidate, voter)).length;
      return survivors.every((candidate) => countVotes(candidate) < votesNeeded);
    })
    .map((lost) => ({ without: [leader, ...lost], fails: failureReason }));
  return predictions.length === 0
    ? database
    : { ...database, predictions: [...(database.predictions ?? []), ...predictions] };
}

/** Lists all combinations of `size` of these nodes. */
export function listNodeCombinations(nodes: readonly string[], size: number): readonly (readonly string[])[] {
  if (size === 0) return [[]];
  return nodes.flatMap((node, index) =>
    listNodeCombinations(nodes.slice(index + 1), size - 1).map((rest) => [node, ...rest]),
  );
}
