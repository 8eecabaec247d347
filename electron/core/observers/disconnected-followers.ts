import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/**
 * Predicts the elections that would fail because followers reach the leader but not each other, and adds the
 * predictions to the database.
 * @param areDisconnected whether two followers cannot reach each other
 */
export function withDisconnectedFollowers(
  database: DatabaseView,
  areDisconnected: (a: Replica, b: Replica) => boolean,
): DatabaseView {
  const { leader, voting: workingVoters, needed: votesNeeded } = getQuorum(database);
  const followers = database.replicas.filter(({ node }) => node !== leader && workingVoters.includes(node));
  const [firstPairNames] = followers.flatMap((a) =>
    followers.filter((b) => areDisconnected(a, b)).map((b) => `${a.node} and ${b.node}`),
  );
  if (leader === null || firstPairNames === undefined) return database;
  const failureReason = `${firstPairNames} cannot reach each other, so they could not elect a leader of ${database.short}`;
  const followerNames = followers.map(({ node }) => node);
  // Losing more followers than this breaks the quorum anyway, which needs no prediction.
  const maxLostFollowers = followers.length - votesNeeded;
  const lostFollowerCounts = Array.from({ length: Math.max(0, maxLostFollowers + 1) }, (_, count) => count);
  const lostFollowerSets = lostFollowerCounts.flatMap((count) => listNodeCombinations(followerNames, count));
  const wouldElectionFail = (lostFollowers: readonly string[]) => {
    const survivors = followers.filter(({ node }) => !lostFollowers.includes(node));
    const countVotes = (candidate: Replica) => survivors.filter((voter) => !areDisconnected(candidate, voter)).length;
    return survivors.every((candidate) => countVotes(candidate) < votesNeeded);
  };
  // Each prediction says that writes fail without the leader and these followers.
  const predictions = lostFollowerSets
    .filter(wouldElectionFail)
    .map((lostFollowers) => ({ without: [leader, ...lostFollowers], fails: failureReason }));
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
