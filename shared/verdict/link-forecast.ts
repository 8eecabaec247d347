import { listFailoverReadyNodes, listPromotableReplicas, listReplicatingStandbys } from './activity.ts';
import { canWrite } from './can-write.ts';
import { forecastFencing } from './fencing-forecast.ts';
import { getRolePhrases } from './role-phrases.ts';
import { KnownLinks } from './known-links.ts';
import { mayRegroup, describeClientReach } from './link-requirements.ts';
import { viewWithLinks, applyLinkFaults, applyPartition } from '../links/change.ts';
import { listLabLinks } from '../links/reach.ts';
import { getClientTraffic, withLinkFaultEffects, getPeerTraffic } from './mark-links.ts';
import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import { isCutFrom, type Replica } from '../model/replica.ts';
import type { LabView } from '../model/lab.ts';
import type { LabLink, LinkInput } from '../model/link.ts';
import { describeCommitPause, hasSynchronousStandby } from './commit-forecast.ts';
import { getTally } from './quorum.ts';
import { formatNodeList } from '../text/link-summary.ts';
import { formatList } from '../text/sentences.ts';
import { computeVerdict } from './verdict.ts';
import { omitKeys } from '../omit-keys.ts';

/**
 * A placeholder for the names of the databases, so that a sentence that applies to several appears only once, with all
 * their names.
 */
const namesPlaceholder = '{databases}';

const noForecast = 'The state of the databases is not known, so there is no forecast';
const isStateUnknown = (database: DatabaseView) => getTally(database).state === 'unknown';

/**
 * Predicts the effect of link faults without applying them: who can still write, which side has the majority, whether
 * split brain can follow, and what the lab can lose afterwards. It builds the view that the lab would have with the
 * faults, and describes each database in that view.
 * @param requestedLinks the faults to predict. One without a network applies to all networks.
 * @param mode with `partition`, the faults replace the lab's present cuts. With `link`, they are added.
 * @returns at least one sentence, each without a full stop
 */
export function forecastLinkFaults(
  view: LabView,
  requestedLinks: readonly LinkInput[],
  mode: 'link' | 'partition' = 'link',
): readonly string[] {
  if (view.databases.every(isStateUnknown)) return [noForecast];
  const applyFaults = mode === 'link' ? applyLinkFaults : applyPartition;
  const addedLinks = requestedLinks.flatMap((link) => expandToNetworks(link, view));
  const viewWithFaults = viewWithLinks(view, applyFaults(listLabLinks(view), addedLinks));
  const links = new KnownLinks(viewWithFaults);
  const forecastView = {
    ...viewWithFaults,
    databases: view.databases.map((database) => withLinkFaultEffects(clearLinkEffects(database), links)),
  };
  const sentences = forecastAllDatabases(forecastView, links);
  if (sentences.length === 0 && view.databases.some(isStateUnknown)) return [noForecast];
  // The end of the headline, e.g. `can lose any 1 node`. It does not depend on the time.
  const marginClause = canWrite(forecastView, /* lostNodes */ []).canWrite
    ? computeVerdict({ ...forecastView, warnings: [] }, /* now */ 0).clause
    : undefined;
  return [
    ...(sentences.length === 0 ? ['The databases are not affected'] : sentences),
    ...(marginClause === undefined ? [] : [`Afterwards, the lab ${marginClause}`]),
  ];
}

/**
 * Returns one fault for each network that a requested fault applies to. A network is named by its role, e.g. `mgmt`.
 */
function expandToNetworks(link: LinkInput, { networks }: LabView): LabLink[] {
  return networks
    .filter(({ role }) => link.network === undefined || link.network === role)
    .map(({ role }) => ({ ...link, network: role }) as LabLink);
}

/** Forecasts each database, merges equal sentences, and fills in the names of the databases that each is about. */
function forecastAllDatabases(view: LabView, links: KnownLinks): readonly string[] {
  const databasesBySentence = new Map<string, string[]>();
  for (const database of view.databases)
    for (const sentence of forecastDatabase(database, view, links))
      databasesBySentence.set(sentence, [...(databasesBySentence.get(sentence) ?? []), database.short]);
  return [...databasesBySentence].map(([sentence, databaseNames]) =>
    sentence.replace(namesPlaceholder, formatList(databaseNames)),
  );
}

/**
 * Returns a database as it would be without the present link faults, so that the forecast can start afresh.
 * `withLinkFaultEffects` records their effects in three fields of a replica, each of which is missing if there is none:
 * - `cutFrom`: the peers to which its link is cut.
 * - `farFrom`: the voters to which its link is too slow or lossy for an election.
 * - `reachedBy`: the other nodes whose clients still reach it, if some do not.
 */
function clearLinkEffects(database: DatabaseView): DatabaseView {
  const replicas = database.replicas.map((replica): Replica => {
    const withoutEffects = omitKeys(replica, 'cutFrom', 'farFrom', 'reachedBy');
    if (!isCutFromPeers(replica)) return withoutEffects;
    // A failover manager passes over a standby that is cut off. In synchronous mode, it still does after the cut.
    const staysPassedOver = hasElections(database) || hasSynchronousStandby(database);
    return clearSymptomsOfCut(staysPassedOver ? withoutEffects : omitKeys(withoutEffects, 'passedOver'));
  });
  // A present outage, and what the failover manager predicts now, may be due to the present cuts too.
  const hasCuts = database.replicas.some((replica) => isCutFromPeers(replica) || isCutFromSomeClients(replica));
  return { ...(hasCuts ? omitKeys(database, 'outage', 'predictions') : database), replicas };
}

/**
 * Forgets what is reported about a server only because it is cut off: that it has lost its peers, is impaired, asks for
 * votes, has an old log index, or is disconnected from its primary (`sync`).
 */
function clearSymptomsOfCut(replica: Replica): Replica {
  const { role, sync } = replica;
  return {
    ...omitKeys(replica, 'peers', 'impaired'),
    role: role === 'candidate' ? null : role,
    index: null,
    ...(sync === undefined ? {} : { sync: { ...sync, connected: true } }),
  };
}

/**
 * Whether a database stands for the membership of a failover manager, such as Corosync for Pacemaker. It has votes, but
 * no clients that write. The manager promotes the standbys of the other databases.
 */
function isManagerDatabase({ traits }: DatabaseView): boolean {
  return traits.manager !== undefined;
}

function isCutFromPeers(replica: Replica): boolean {
  return replica.cutFrom !== undefined;
}

function isCutFromSomeClients(replica: Replica): boolean {
  return replica.reachedBy !== undefined;
}

/** Whether no client on another node reaches the replica. */
function isCutFromAllRemoteClients(replica: Replica): boolean {
  return replica.reachedBy?.length === 0;
}

/** Predicts the effect on one database: of the cuts, on its clients, and of slow links. */
function forecastDatabase(database: DatabaseView, view: LabView, links: KnownLinks): readonly string[] {
  if (isStateUnknown(database))
    return isManagerDatabase(database)
      ? []
      : [`There is no forecast for ${namesPlaceholder}, whose state is not known`];
  return [...forecastPeerCuts(database, view), ...forecastClientCuts(database), ...forecastSlowLinks(database, links)];
}

/** Predicts the effect of cuts between the servers of a database. */
function forecastPeerCuts(database: DatabaseView, view: LabView): readonly string[] {
  if (!database.replicas.some(isCutFromPeers)) return [];
  const fencingSentences = forecastFencing(database, view, namesPlaceholder);
  if (fencingSentences !== null) return fencingSentences;
  return hasElections(database) ? forecastQuorum(database) : forecastReplication(database, view);
}

/**
 * Predicts the effect of cuts that only separate the leader from clients. If it is also cut from its peers,
 * `forecastPeerCuts` already names the sides.
 */
function forecastClientCuts(database: DatabaseView): readonly string[] {
  const leader = findLeaderReplica(database);
  if (leader === undefined || !isCutFromSomeClients(leader) || isCutFromPeers(leader)) return [];
  // If the other servers forward writes to the leader, clients need not reach it themselves.
  if (database.traits.forwardsWrites === true) return [];
  return [`${describeClientReach(database, leader)}, so other clients cannot write to ${namesPlaceholder}`];
}

/** Finds the replica of the leader or primary. */
function findLeaderReplica(database: DatabaseView): Replica | undefined {
  const { leader } = getTally(database);
  return database.replicas.find(({ node }) => node === leader);
}

/** Predicts the effect of cuts on a quorum-based database. */
function forecastQuorum(database: DatabaseView): readonly string[] {
  const tally = getTally(database);
  const { state, voting: votingNodes, voters: voterCount, needed: majoritySize, leader, members } = tally;
  if (state === 'lost') {
    // `withoutQuorum` is only set for a failover manager that leaves the servers running when it loses this quorum.
    const effect = database.withoutQuorum === undefined ? ', so writes stop' : '';
    return [`No side has the ${majoritySize} of ${voterCount} votes for ${namesPlaceholder}${effect}`];
  }
  // In a product such as Corosync, each member of the group must reach every other. If the cuts allow several such
  // groups (`mayRegroup`), the product chooses one itself, so the forecast cannot name its members.
  if (mayRegroup(database, tally))
    return [
      `${namesPlaceholder} needs all links within its group, and chooses ${votingNodes.length} of ${voterCount} members for it`,
    ];
  const majoritySentence = `${formatNodeList(votingNodes)} keep the quorum of ${namesPlaceholder} (${votingNodes.length} of ${voterCount})`;
  if (isManagerDatabase(database)) return [majoritySentence];
  const minorityNodes = database.replicas
    .filter(({ node, answers }) => answers && members.includes(node) && !votingNodes.includes(node))
    .map(({ node }) => node);
  return [
    `${majoritySentence}, and ${leader === null ? 'elect a new leader' : 'writes go on without an election'}`,
    ...(minorityNodes.length === 0 ? [] : [`Writes fail on ${formatNodeList(minorityNodes)}`]),
  ];
}

/** Predicts the effect of cuts on a primary/standby database. */
function forecastReplication(database: DatabaseView, view: LabView): readonly string[] {
  // Without elections, the state `quorum` means that there is exactly one primary.
  const hasOnePrimary = getTally(database).state === 'quorum';
  const primary = findLeaderReplica(database);
  if (!hasOnePrimary || primary === undefined) return [];
  const managerSentences = forecastManager(database, view, primary.node);
  if (managerSentences !== null) return managerSentences;
  // With a load balancer, even the clients on the primary's own node connect through it.
  const hasLoadBalancer = view.nodes.some(({ entry }) => entry === true);
  if (isCutFromAllRemoteClients(primary) && hasLoadBalancer) {
    const { thePrimary } = getRolePhrases(database);
    return [`Clients no longer reach ${thePrimary}, ${primary.node}, so writes to ${namesPlaceholder} stop`];
  }
  const cutOffStandbys = database.replicas.filter(
    (replica) => replica.kind === 'standby' && replica.answers && !listReplicatingStandbys(database).includes(replica),
  );
  if (cutOffStandbys.length === 0) return [`Replication of ${namesPlaceholder} goes on`];
  const cutOffNodes = cutOffStandbys.map(({ node }) => node);
  return forecastCutOffStandbys(database, primary, cutOffNodes);
}

/** Says what happens to writes once the standbys on these nodes no longer replicate, and what promoting one risks. */
function forecastCutOffStandbys(
  database: DatabaseView,
  primary: Replica,
  cutOffNodes: readonly string[],
): readonly string[] {
  const commitsWait = lacksConfirmations(database, primary, cutOffNodes);
  const clientsText = isCutFromAllRemoteClients(primary) ? ', but only from its own clients' : '';
  const sentences = [
    commitsWait
      ? `Commits to ${namesPlaceholder} on ${primary.node} wait, because too few ${getRolePhrases(database).backupNoun}s confirm them`
      : (describeCommitPause(database, cutOffNodes) ??
        `${primary.node} goes on taking writes to ${namesPlaceholder}${clientsText}`),
    `${formatNodeList(cutOffNodes)} ${cutOffNodes.length === 1 ? 'gets' : 'get'} no more writes`,
  ];
  const hasFailoverManager = database.promotedBy !== undefined;
  if (hasFailoverManager) return sentences;
  const lossText = commitsWait ? '' : `, and loses what ${primary.node} acknowledges meanwhile`;
  return [...sentences, `Promoting ${formatNodeList(cutOffNodes, 'or')} can cause split brain${lossText}`];
}

/** Whether too few standbys remain for synchronous replication, in which some must confirm each commit. */
function lacksConfirmations(database: DatabaseView, primary: Replica, cutOffNodes: readonly string[]): boolean {
  const requiredCount = database.needsFollowers?.count ?? 0;
  const eligibleNodes = database.needsFollowers?.among ?? listFailoverReadyNodes(database);
  const confirmingNodes = eligibleNodes.filter(
    (node) => !cutOffNodes.includes(node) && primary.cutFrom?.includes(node) !== true,
  );
  return confirmingNodes.length < requiredCount;
}

/**
 * Predicts how the failover manager reacts if the primary's node is cut from other members of the manager's own quorum.
 * Null if it leaves the primary as it is and promotes no other, or if there is no manager.
 *
 * `withoutQuorum` says what the manager does on a side that has no quorum:
 * - `continues`: it acts as usual, so it even promotes there.
 * - `freezes`: it leaves the servers running, but promotes none.
 * - Missing: it stops the servers.
 */
function forecastManager(database: DatabaseView, view: LabView, primaryNode: string): readonly string[] | null {
  const { promotedBy: failoverManager } = database;
  const managerDatabase = view.databases.find(isManagerDatabase);
  if (failoverManager === undefined || managerDatabase === undefined) return null;
  const tally = getTally(managerDatabase);
  const isPrimaryCut = managerDatabase.replicas.some((member) => member.node === primaryNode && isCutFromPeers(member));
  if (!isPrimaryCut || tally.state === 'unknown') return null;
  const { withoutQuorum } = managerDatabase;
  const splitSentence = `${primaryNode} stays active, and ${failoverManager} promotes another copy of ${namesPlaceholder} beyond the cut: split brain`;
  if (withoutQuorum === 'continues') return [splitSentence];
  const isQuorumLostEverywhere = tally.state === 'lost';
  if (isQuorumLostEverywhere)
    return withoutQuorum === undefined ? [`${failoverManager} stops ${namesPlaceholder} on all nodes`] : null;
  if (mayRegroup(managerDatabase, tally))
    return [`If ${primaryNode} is left out, ${failoverManager} promotes another copy of ${namesPlaceholder}`];
  if (tally.voting.includes(primaryNode)) return null;
  // The other side has the quorum, so the manager tries to promote a standby there.
  const failoverObstacle = findFailoverObstacle(database, primaryNode);
  if (failoverObstacle !== undefined) return [`${primaryNode} is left out. ${failoverObstacle}`];
  const candidates = listCandidatesWithQuorum(database, managerDatabase);
  const canPromote = candidates.length >= (database.successorsNeeded ?? 1);
  if (withoutQuorum === 'freezes') return canPromote ? [splitSentence] : null;
  const demotion = `${failoverManager} stops ${namesPlaceholder} on ${primaryNode}`;
  const { backupNoun } = getRolePhrases(database);
  if (!canPromote) return [`${demotion}, and can promote no ${backupNoun} on the other side, so writes stop`];
  const candidateNodes = candidates.map(({ node }) => node);
  return [
    `${demotion}, and promotes ${formatNodeList(candidateNodes, 'or')}`,
    candidates.every(({ sync }) => sync?.synchronous === true)
      ? `No acknowledged write is lost, because commits on ${primaryNode} wait for a synchronous ${backupNoun}`
      : `What ${primaryNode} acknowledges until then is lost`,
  ];
}

/** Lists the standbys that the failover manager could promote on the side that has its quorum. */
function listCandidatesWithQuorum(database: DatabaseView, managerDatabase: DatabaseView): readonly Replica[] {
  const { voting } = getTally(managerDatabase);
  // A manager that is only a client of the voters also works on a node whose own voter is down.
  const reachesQuorum = (replica: Replica) =>
    managerDatabase.traits.needsAllLinks !== true &&
    replica.cutFrom !== undefined &&
    voting.some((voter) => !isCutFrom(replica, voter));
  return listPromotableReplicas(database).filter((replica) => voting.includes(replica.node) || reachesQuorum(replica));
}

/**
 * Returns why the failover manager, by its own prediction, could not fail over after the loss of exactly this node,
 * e.g. `Pacemaker would promote no copy: fencing is not configured`.
 */
function findFailoverObstacle({ predictions = [] }: DatabaseView, node: string): string | undefined {
  return predictions.find(({ without: lostNodes }) => lostNodes.join() === node)?.fails;
}

/** Predicts the effect of delayed or lossy links between the nodes that have a replica. */
function forecastSlowLinks(database: DatabaseView, links: KnownLinks): readonly string[] {
  const servers = database.replicas.filter(({ kind }) => kind !== 'none');
  const isSlowToReach = (server: Replica) => {
    const trafficKinds = [getPeerTraffic(database, server), getClientTraffic(database, links)];
    return servers.some(({ node }) => trafficKinds.some((traffic) => links.isSlow(node, server.node, traffic)));
  };
  if (!servers.some(isSlowToReach)) return [];
  const isTooSlowForElections = servers.some(({ farFrom }) => farFrom !== undefined);
  return [
    isManagerDatabase(database) || isTooSlowForElections
      ? `The voters of ${namesPlaceholder} may lose each other over these links`
      : `Requests to ${namesPlaceholder} can take longer, and so can replication`,
  ];
}
