import { hasVotes, type DatabaseView, type Replica } from '../model/database.ts';

/**
 * Lists the voters that respond, but belong to another cluster than the rest of the lab, e.g. after a start with empty
 * data. Such *foreign* replicas acknowledge writes that the others never see. The lab's own cluster is the one whose
 * member list has most of the lab's nodes.
 */
export function listForeignReplicas(database: DatabaseView): readonly Replica[] {
  if (!hasVotes(database)) return [];
  const marked = database.replicas.filter(({ foreign }) => foreign === true);
  if (marked.length > 0) return marked;
  // A joining server accepts no writes, and may not know its cluster yet.
  const running = database.replicas.filter(({ answers, kind }) => answers && kind !== 'none' && kind !== 'joining');
  const listInOtherClusters = (one: Replica) =>
    running.filter((other) => other !== one && areInDifferentClusters(database, one, other));
  const countListedNodes = ({ servers }: Replica) => servers.filter(({ node }) => node !== null).length;
  // The reference server stands for the lab's own cluster: the server that lists most nodes, or in a tie, the one with
  // the fewest servers in other clusters.
  const [referenceServer] = running.toSorted(
    (a, b) =>
      countListedNodes(b) - countListedNodes(a) || listInOtherClusters(a).length - listInOtherClusters(b).length,
  );
  return referenceServer === undefined ? [] : listInOtherClusters(referenceServer);
}

/**
 * Returns the database with the servers of other clusters marked as `foreign` non-voters, whatever their role in their
 * own cluster.
 * @param nodes the foreign nodes, if the recipe knows them better than {@link listForeignReplicas}
 */
export function markForeignReplicas(
  view: DatabaseView,
  nodes: readonly string[] = listForeignReplicas(view).map(({ node }) => node),
): DatabaseView {
  if (nodes.length === 0) return view;
  const foreignFields = {
    kind: 'spare',
    votes: false,
    leads: false,
    leader: null,
    status: 'in another cluster',
    foreign: true,
  } as const;
  return {
    ...view,
    replicas: view.replicas.map((one) => (nodes.includes(one.node) ? { ...one, ...foreignFields } : one)),
  };
}

/**
 * Whether two servers belong to different clusters. Their cluster ids decide if both are known. Otherwise the clusters
 * differ if each server is connected to a majority, and neither lists the other.
 */
function areInDifferentClusters({ traits }: DatabaseView, a: Replica, b: Replica): boolean {
  if (a.clusterId !== null && b.clusterId !== null) return a.clusterId !== b.clusterId;
  // In a leaderless database, a server may only list the peers that it has met so far, so an omission proves nothing.
  if (traits.leaderless === true) return false;
  // Whether the first server is connected to its cluster, and its list of servers lacks the second server.
  const omits = ({ servers, connected }: Replica, { serverId, node }: Replica) =>
    connected === true &&
    servers.length > 0 &&
    servers.every((server) => (serverId === null ? server.node !== node : server.id !== serverId));
  return omits(a, b) && omits(b, a);
}
