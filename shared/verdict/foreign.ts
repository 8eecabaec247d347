import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';

/**
 * Lists the *foreign* replicas: those that respond, but belong to another cluster than the rest of the lab, e.g. after
 * a start with empty data. They acknowledge writes that the others never see. Only a database with elections can have
 * them.
 */
export function listForeignReplicas(database: DatabaseView): readonly Replica[] {
  if (!hasElections(database)) return [];
  const alreadyMarked = database.replicas.filter(({ foreign }) => foreign === true);
  if (alreadyMarked.length > 0) return alreadyMarked;
  // A joining replica accepts no writes, and may not know its cluster yet.
  const clusteredReplicas = database.replicas.filter(
    ({ answers, kind }) => answers && kind !== 'none' && kind !== 'joining',
  );
  const listInOtherClusters = (replica: Replica) =>
    clusteredReplicas.filter((other) => other !== replica && areInDifferentClusters(database, replica, other));
  const countLabNodesInMemberList = ({ servers: memberList }: Replica) =>
    memberList.filter(({ node }) => node !== null).length;
  // The lab's own cluster is that of the replica whose member list has the most nodes of the lab. In a tie, it is that
  // of the replica from which the fewest others differ.
  const [replicaOfOwnCluster] = clusteredReplicas.toSorted(
    (a, b) =>
      countLabNodesInMemberList(b) - countLabNodesInMemberList(a) ||
      listInOtherClusters(a).length - listInOtherClusters(b).length,
  );
  return replicaOfOwnCluster === undefined ? [] : listInOtherClusters(replicaOfOwnCluster);
}

/**
 * Returns the database with the foreign replicas marked as non-voters, whatever their role in their own cluster.
 * @param foreignNodes their nodes, if the recipe knows them better than {@link listForeignReplicas}
 */
export function markForeignReplicas(
  database: DatabaseView,
  foreignNodes: readonly string[] = listForeignReplicas(database).map(({ node }) => node),
): DatabaseView {
  if (foreignNodes.length === 0) return database;
  const foreignFields = {
    kind: 'spare',
    votes: false,
    leads: false,
    leader: null,
    status: 'in another cluster',
    foreign: true,
  } as const;
  return {
    ...database,
    replicas: database.replicas.map((replica) =>
      foreignNodes.includes(replica.node) ? { ...replica, ...foreignFields } : replica,
    ),
  };
}

/**
 * Whether two replicas belong to different clusters. Their cluster ids decide if both are known. Otherwise the clusters
 * differ if each replica is connected to a majority, and neither has the other in its member list.
 */
function areInDifferentClusters({ traits }: DatabaseView, a: Replica, b: Replica): boolean {
  if (a.clusterId !== null && b.clusterId !== null) return a.clusterId !== b.clusterId;
  // In a leaderless database, a replica may only list the peers that it has met so far, so an omission proves nothing.
  if (traits.leaderless === true) return false;
  return isConnectedWithout(a, b) && isConnectedWithout(b, a);
}

/** Whether `replica` is connected to a majority of a cluster that does not have `other` as a member. */
function isConnectedWithout(replica: Replica, other: Replica): boolean {
  const { servers: memberList, connected } = replica;
  return (
    connected === true &&
    memberList.length > 0 &&
    memberList.every((member) => (other.serverId === null ? member.node !== other.node : member.id !== other.serverId))
  );
}
