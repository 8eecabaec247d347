import type { KnownLinks } from './known-links.ts';
import { describeClientReach } from './link-requirements.ts';
import type { TrafficSelector } from '../links/reach.ts';
import { hasVotes, type DatabaseView, type Impairment, type Replica } from '../model/database.ts';
import { getTally } from './quorum.ts';

/** From this packet loss upwards, TCP needs many seconds for one exchange. */
const heavyLossPercent = 50;

/** The impairments that a leader reports about a server that it cannot talk to. */
const symptoms: readonly Impairment['cause'][] = ['unreachable', 'offline', 'behind'];

/**
 * Annotates each replica with the effect of the known link faults:
 * - `cutFrom`: the peers that it cannot reach.
 * - `farFrom`: the voters whose link to it is too slow for an election.
 * - `reachedBy`: the nodes whose clients reach it. Missing if all do.
 * The marks are computed rather than observed. Servers need seconds or minutes to notice a cut, and never notice one on
 * a link that only the next election would use. Replicas of the kind `none` have no server, and get no marks. The
 * function is idempotent.
 */
export function markLinks(database: DatabaseView, links: KnownLinks): DatabaseView {
  if (links.all.length === 0) return database;
  const dataReplicas = database.replicas.filter(({ kind }) => kind !== 'none');
  const replicas = database.replicas.map((replica): Replica => {
    if (replica.kind === 'none') return replica;
    const others = dataReplicas.filter((one) => one !== replica);
    const cutFrom = others.filter((one) => areCut(database, links, replica, one));
    const farFrom = others.filter((one) => !cutFrom.includes(one) && areTooSlowToElect(database, links, replica, one));
    const { impaired, ...unimpaired } = replica;
    // A voter that only seems impaired because it is cut from the leader is healthy: it can vote in the next election.
    const isOnlyCut =
      hasVotes(database) &&
      database.traits.needsAllLinks !== true &&
      symptoms.some((cause) => cause === impaired?.cause) &&
      cutFrom.some(({ answers, leads }) => answers && leads === true);
    const reachedBy = listReachingNodes(database, links, replica.node);
    return {
      ...(isOnlyCut ? unimpaired : replica),
      ...(cutFrom.length === 0 ? {} : { cutFrom: cutFrom.map(({ node }) => node) }),
      ...(farFrom.length === 0 ? {} : { farFrom: farFrom.map(({ node }) => node) }),
      ...(reachedBy === null ? {} : { reachedBy }),
    };
  });
  return withOutage({ ...database, replicas });
}

/** Adds an outage if no other node's clients can reach the leader. An existing outage is kept. */
function withOutage(database: DatabaseView): DatabaseView {
  const { state, leader } = getTally(database);
  const leaderReplica = database.replicas.find(({ node }) => node === leader);
  if (state !== 'quorum' || leaderReplica?.reachedBy?.length !== 0 || database.traits.forwardsWrites === true)
    return database;
  return { outage: { why: describeClientReach(database, leaderReplica) }, ...database };
}

/** Returns the port on which a server receives traffic from the other servers of its database. */
export function getPeerTraffic(database: DatabaseView, { address }: Pick<Replica, 'address'>): TrafficSelector {
  // A voter's address has its port, e.g. `ssl:172.28.31.12:6643`.
  const addressPort = hasVotes(database) ? /:(\d+)$/.exec(address ?? '')?.[1] : undefined;
  return { port: addressPort === undefined ? database.ports?.peers : Number(addressPort) };
}

/** Returns the port and network of a database's client traffic. */
export function getClientTraffic({ ports }: DatabaseView, { lab }: KnownLinks): TrafficSelector {
  return { port: ports?.clients, network: lab.networks.find(({ role }) => role === ports?.clientNetwork)?.role };
}

const findEntryNode = ({ lab }: KnownLinks) => lab.nodes.find(({ entry }) => entry === true)?.name;

/** Whether the route between two nodes is cut. @param through the node that relays the connection, if there is one */
function isRouteCut(
  links: KnownLinks,
  [a, b]: readonly [string, string],
  traffic: TrafficSelector,
  through?: string,
): boolean {
  if (through === undefined) return links.isCut(a, b, traffic);
  return links.isCut(a, through, traffic) || links.isCut(through, b, traffic);
}

/**
 * Whether two replicas cannot talk to each other. Backups connect to their source as clients do: through the entry node
 * (load balancer), if the lab has one.
 */
function areCut(database: DatabaseView, links: KnownLinks, a: Replica, b: Replica): boolean {
  const through = hasVotes(database) ? undefined : findEntryNode(links);
  // Either replica can be the one that is connected to, so test the port of each.
  return [a, b].some((one) => isRouteCut(links, [a.node, b.node], getPeerTraffic(database, one), through));
}

/** Whether the link between two voters is too slow or lossy for an election. */
function areTooSlowToElect(database: DatabaseView, links: KnownLinks, a: Replica, b: Replica): boolean {
  if (a.votes !== true || b.votes !== true) return false;
  const { electionTimer, traits } = database;
  const { roundTripMs, loss } = links.getQuality(a.node, b.node, getPeerTraffic(database, b));
  // If a round trip exceeds a candidate's average election timeout, most responses to its vote requests arrive too
  // late.
  const averageElectionTimeoutMs =
    electionTimer === null ? Infinity : electionTimer + (traits.electionSpread ?? electionTimer) / 2;
  return loss >= heavyLossPercent || roundTripMs > averageElectionTimeoutMs;
}

/** Lists the running nodes whose clients reach a server. Null if all do. */
function listReachingNodes(database: DatabaseView, links: KnownLinks, server: string): readonly string[] | null {
  // A database that declares no client port has no clients over the network.
  if (database.ports !== undefined && database.ports.clients === undefined) return null;
  const entry = findEntryNode(links);
  const traffic = getClientTraffic(database, links);
  const clientNodes = links.lab.nodes
    .filter(({ name, state, cut }) => name !== server && name !== entry && state === 'running' && !cut)
    .map(({ name }) => name);
  const reaching = clientNodes.filter((name) => !isRouteCut(links, [name, server], traffic, entry));
  const isCutFromEntry = entry !== undefined && links.isCut(entry, server, traffic);
  return reaching.length === clientNodes.length && !isCutFromEntry ? null : reaching;
}
