import { hasVotes, type DatabaseView, type Replica } from '../model/database.ts';

/**
 * The voters that respond, but belong to another cluster than the rest of the lab, e.g. after a start with empty data.
 * They acknowledge writes that the others never see. The lab's cluster is the one that lists most of its nodes.
 */
export function foreignIn(database: DatabaseView): readonly Replica[] {
  if (!hasVotes(database)) return [];
  const marked = database.replicas.filter(({ foreign }) => foreign === true);
  if (marked.length > 0) return marked;
  // One that is joining takes no writes, and may not know its cluster yet.
  const running = database.replicas.filter(({ answers, kind }) => answers && kind !== 'none' && kind !== 'joining');
  const apartFrom = (one: Replica) => running.filter((other) => other !== one && areApart(database, one, other));
  const listed = ({ servers }: Replica) => servers.filter(({ node }) => node !== null).length;
  const [anchor] = running.toSorted((a, b) => listed(b) - listed(a) || apartFrom(a).length - apartFrom(b).length);
  return anchor === undefined ? [] : apartFrom(anchor);
}

/**
 * A server of another cluster has no vote in this one, whatever it is there.
 * @param nodes if the product knows them better than {@link foreignIn}
 */
export function withoutForeign(
  view: DatabaseView,
  nodes: readonly string[] = foreignIn(view).map(({ node }) => node),
): DatabaseView {
  if (nodes.length === 0) return view;
  const outside = {
    kind: 'spare',
    votes: false,
    leads: false,
    leader: null,
    status: 'in another cluster',
    foreign: true,
  } as const;
  return { ...view, replicas: view.replicas.map((one) => (nodes.includes(one.node) ? { ...one, ...outside } : one)) };
}

/** Without ids of clusters, two servers are apart if each has a leader, and neither lists the other. */
function areApart({ traits }: DatabaseView, a: Replica, b: Replica): boolean {
  if (a.clusterId !== null && b.clusterId !== null) return a.clusterId !== b.clusterId;
  // A group without a leader may only list those that it has met so far.
  if (traits.leaderless === true) return false;
  const omits = ({ servers, connected }: Replica, { serverId, node }: Replica) =>
    connected === true &&
    servers.length > 0 &&
    servers.every((server) => (serverId === null ? server.node !== node : server.id !== serverId));
  return omits(a, b) && omits(b, a);
}
