import type { KnownLinks } from './known-links.ts';
import { describeClientReach } from './link-requirements.ts';
import type { TrafficSelector } from '../links/reach.ts';
import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Impairment, Replica } from '../model/replica.ts';
import { getTally } from './quorum.ts';

/** From this packet loss upwards, TCP needs many seconds for one exchange. */
const heavyLossPercent = 50;

/** The impairments that a leader reports about a server that it cannot talk to. */
const symptomsOfCutLink: readonly Impairment['cause'][] = ['unreachable', 'offline', 'behind'];

/**
 * Annotates each replica with the effect of the known link faults:
 * - `cutFrom`: the peers to which its link is cut.
 * - `farFrom`: the voters to which its link is too slow or lossy for an election.
 * - `reachedBy`: the nodes whose clients can still reach it, if some cannot.
 *
 * The effect is computed rather than observed: servers need seconds or minutes to notice a cut, and never notice one on
 * a link that only the next election would use. The function is idempotent.
 */
export function withLinkFaultEffects(database: DatabaseView, links: KnownLinks): DatabaseView {
  if (links.faults.length === 0) return database;
  const hasServer = ({ kind }: Replica) => kind !== 'none';
  const servers = database.replicas.filter(hasServer);
  const replicas = database.replicas.map((replica): Replica => {
    if (!hasServer(replica)) return replica;
    const peers = servers.filter((one) => one !== replica);
    const cutPeers = peers.filter((peer) => areCut(database, links, replica, peer));
    const slowPeers = peers.filter(
      (peer) => !cutPeers.includes(peer) && areTooSlowToElect(database, links, replica, peer),
    );
    const { impaired, ...unimpaired } = replica;
    const reachingNodes = listReachingNodes(database, links, replica.node);
    return {
      ...(isImpairedOnlyByCut(database, impaired, cutPeers) ? unimpaired : replica),
      ...(cutPeers.length === 0 ? {} : { cutFrom: cutPeers.map(({ node }) => node) }),
      ...(slowPeers.length === 0 ? {} : { farFrom: slowPeers.map(({ node }) => node) }),
      ...(reachingNodes === null ? {} : { reachedBy: reachingNodes }),
    };
  });
  return withOutage({ ...database, replicas });
}

/**
 * Whether a voter only seems impaired because it is cut from the leader. It is then healthy, since it can vote in the
 * next election. That does not hold for a cluster that only forms if each member reaches every other one
 * (`needsAllLinks`), as with Corosync.
 */
function isImpairedOnlyByCut(
  database: DatabaseView,
  impaired: Impairment | undefined,
  cutPeers: readonly Replica[],
): boolean {
  return (
    hasElections(database) &&
    database.traits.needsAllLinks !== true &&
    symptomsOfCutLink.some((cause) => cause === impaired?.cause) &&
    cutPeers.some(({ answers, leads }) => answers && leads === true)
  );
}

/**
 * Adds an outage if no other node's clients can reach the leader, unless the other servers forward writes to it. An
 * existing outage is kept.
 */
function withOutage(database: DatabaseView): DatabaseView {
  const { state, leader } = getTally(database);
  const leaderReplica = database.replicas.find(({ node }) => node === leader);
  if (state !== 'quorum' || leaderReplica === undefined) return database;
  const isLeaderUnreachable = leaderReplica.reachedBy?.length === 0;
  if (!isLeaderUnreachable || database.traits.forwardsWrites === true) return database;
  // `database` is spread last, so that its own outage wins.
  return { outage: { why: describeClientReach(database, leaderReplica) }, ...database };
}

/** Returns the port on which a server receives traffic from the other servers of its database. */
export function getPeerTraffic(database: DatabaseView, { address }: Pick<Replica, 'address'>): TrafficSelector {
  // In a database with elections, an address includes the peer port, e.g. `ssl:172.28.31.12:6643`.
  const addressPort = hasElections(database) ? /:(\d+)$/.exec(address ?? '')?.[1] : undefined;
  return { port: addressPort === undefined ? database.ports?.peers : Number(addressPort) };
}

/** Returns the port and network of a database's client traffic. */
export function getClientTraffic({ ports }: DatabaseView, { lab }: KnownLinks): TrafficSelector {
  return { port: ports?.clients, network: lab.networks.find(({ role }) => role === ports?.clientNetwork)?.role };
}

/** Returns the node through which all clients connect (`entry`), if the lab has one. */
const findLoadBalancer = ({ lab }: KnownLinks) => lab.nodes.find(({ entry }) => entry === true)?.name;

/** Whether the route between two nodes is cut. @param viaNode the node that forwards the connection, if there is one */
function isRouteCut(
  links: KnownLinks,
  [a, b]: readonly [string, string],
  traffic: TrafficSelector,
  viaNode?: string,
): boolean {
  if (viaNode === undefined) return links.isCut(a, b, traffic);
  return links.isCut(a, viaNode, traffic) || links.isCut(viaNode, b, traffic);
}

/**
 * Whether two replicas cannot talk to each other. In a database without elections, they connect as clients do: through
 * the load balancer, if the lab has one.
 */
function areCut(database: DatabaseView, links: KnownLinks, a: Replica, b: Replica): boolean {
  const viaNode = hasElections(database) ? undefined : findLoadBalancer(links);
  // Either replica can be the one that is connected to, so test the port of each.
  return [a, b].some((one) => isRouteCut(links, [a.node, b.node], getPeerTraffic(database, one), viaNode));
}

/** Whether the link between two voters is too slow or lossy for an election. */
function areTooSlowToElect(database: DatabaseView, links: KnownLinks, a: Replica, b: Replica): boolean {
  if (a.votes !== true || b.votes !== true) return false;
  const { electionTimer, traits } = database;
  const { roundTripMs, loss } = links.getQuality(a.node, b.node, getPeerTraffic(database, b));
  // If a round trip exceeds a candidate's average election timeout, most responses to its vote requests arrive too
  // late. That timeout is the timer plus a random time of up to `electionSpread`, which by default equals the timer.
  const averageElectionTimeoutMs =
    electionTimer === null ? Infinity : electionTimer + (traits.electionSpread ?? electionTimer) / 2;
  return loss >= heavyLossPercent || roundTripMs > averageElectionTimeoutMs;
}

/** Lists the running nodes whose clients can reach a server. Returns null if no link fault restricts its clients. */
function listReachingNodes(database: DatabaseView, links: KnownLinks, server: string): readonly string[] | null {
  // A database that declares no client port has no clients over the network.
  if (database.ports !== undefined && database.ports.clients === undefined) return null;
  const loadBalancer = findLoadBalancer(links);
  const traffic = getClientTraffic(database, links);
  const clientNodes = links.lab.nodes
    .filter(
      ({ name, state, cut: isDisconnected }) =>
        name !== server && name !== loadBalancer && state === 'running' && !isDisconnected,
    )
    .map(({ name }) => name);
  const reaching = clientNodes.filter((name) => !isRouteCut(links, [name, server], traffic, loadBalancer));
  const isCutFromLoadBalancer = loadBalancer !== undefined && links.isCut(loadBalancer, server, traffic);
  return reaching.length === clientNodes.length && !isCutFromLoadBalancer ? null : reaching;
}
