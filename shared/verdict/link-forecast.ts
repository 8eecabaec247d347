import { listFailoverReadyNodes, listReplicatingStandbys } from './activity.ts';
import { canWrite } from './can-write.ts';
import { getRolePhrases } from './role-phrases.ts';
import { KnownLinks } from './known-links.ts';
import { mayRegroup, describeClientReach } from './link-requirements.ts';
import { viewWithLinks, applyLinkFaults, applyPartition } from '../links/change.ts';
import { listLabLinks } from '../links/reach.ts';
import { getClientTraffic, withLinkFaultEffects, getPeerTraffic } from './mark-links.ts';
import { hasElections, type DatabaseView, type Replica } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import type { LabLink, LinkInput } from '../model/link.ts';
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

/**
 * Predicts the effect of link faults without applying them: who can still write, which side has the majority, whether
 * split brain can follow, and what the lab can lose afterwards.
 * @param requestedLinks the faults to predict. One without a network applies to all networks.
 * @param mode with `partition`, the faults replace the lab's present cuts
 * @returns at least one sentence, each without a full stop
 */
export function forecastLinkFaults(
  view: LabView,
  requestedLinks: readonly LinkInput[],
  mode: 'link' | 'partition' = 'link',
): readonly string[] {
  if (view.databases.every((database) => getTally(database).state === 'unknown'))
    return ['The state of the databases is not known, so there is no forecast'];
  const addedLinks = requestedLinks.flatMap((link) =>
    view.networks
      .filter(({ role }) => (link.network ?? role) === role)
      .map(({ role }) => ({ ...link, network: role }) as LabLink),
  );
  const applyFaults = mode === 'link' ? applyLinkFaults : applyPartition;
  const viewWithFaults = viewWithLinks(view, applyFaults(listLabLinks(view), addedLinks));
  const links = new KnownLinks(viewWithFaults);
  const forecastView = {
    ...viewWithFaults,
    databases: view.databases.map((database) => withLinkFaultEffects(clearLinkEffects(database), links)),
  };
  const databasesBySentence = new Map<string, string[]>();
  for (const database of forecastView.databases)
    for (const sentence of forecastDatabase(database, forecastView, links))
      databasesBySentence.set(sentence, [...(databasesBySentence.get(sentence) ?? []), database.short]);
  const sentences = [...databasesBySentence].map(([sentence, databaseNames]) =>
    sentence.replace(namesPlaceholder, formatList(databaseNames)),
  );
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
 * Returns a database as it would be without the present link faults. Removes the effects that `withLinkFaultEffects`
 * has recorded, and resets what the servers report because of the cuts.
 */
function clearLinkEffects(database: DatabaseView): DatabaseView {
  const replicas = database.replicas.map((markedReplica): Replica => {
    const replica = omitKeys(markedReplica, 'cutFrom', 'farFrom', 'reachedBy');
    if (!isCutFromPeers(markedReplica)) return replica;
    const { role, sync } = replica;
    return {
      ...omitKeys(replica, 'peers', 'impaired'),
      role: role === 'candidate' ? null : role,
      index: null,
      ...(sync === undefined ? {} : { sync: { ...sync, connected: true } }),
    };
  });
  const hasCuts = database.replicas.some((replica) => isCutFromPeers(replica) || isCutFromSomeClients(replica));
  return { ...(hasCuts ? omitKeys(database, 'outage', 'predictions') : database), replicas };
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
  const { state, leader } = getTally(database);
  if (state === 'unknown') return [];
  const hasCuts = database.replicas.some(isCutFromPeers);
  const forecastCuts = () => (hasElections(database) ? forecastQuorum(database) : forecastReplication(database, view));
  const cutSentences = hasCuts ? forecastCuts() : [];
  const leaderReplica = database.replicas.find(({ node }) => node === leader);
  // If the leader is also cut from its peers, `cutSentences` already names the sides.
  const isOnlyCutFromClients =
    leaderReplica !== undefined && isCutFromSomeClients(leaderReplica) && !isCutFromPeers(leaderReplica);
  const clientSentences =
    isOnlyCutFromClients && database.traits.forwardsWrites !== true
      ? [`${describeClientReach(database, leaderReplica)}, so other clients cannot write to ${namesPlaceholder}`]
      : [];
  return [...cutSentences, ...clientSentences, ...forecastSlowLinks(database, links)];
}

/** Predicts the effect of cuts on a quorum-based database. */
function forecastQuorum(database: DatabaseView): readonly string[] {
  const { state, voting: votingNodes, voters: voterCount, needed: majoritySize, leader, members } = getTally(database);
  const isManagerDatabase = database.traits.manager !== undefined;
  if (state === 'lost') {
    const writesNeedQuorum = database.withoutQuorum === undefined;
    const effect = writesNeedQuorum ? ', so writes stop' : '';
    return [`No side has the ${majoritySize} of ${voterCount} votes for ${namesPlaceholder}${effect}`];
  }
  const excludedVoters = database.replicas.filter(
    ({ node, answers }) => answers && members.includes(node) && !votingNodes.includes(node),
  );
  // If a product needs all links within its group to work, it chooses the group's members itself, so the forecast
  // cannot name them.
  if (mayRegroup(database, getTally(database)))
    return [
      `${namesPlaceholder} needs all links within its group, and chooses ${votingNodes.length} of ${voterCount} members for it`,
    ];
  const majoritySentence = `${formatNodeList(votingNodes)} keep the quorum of ${namesPlaceholder} (${votingNodes.length} of ${voterCount})`;
  // A failover manager's own quorum database has no clients that write.
  if (isManagerDatabase) return [majoritySentence];
  const failingSideSentences =
    excludedVoters.length === 0 ? [] : [`Writes fail on ${formatNodeList(excludedVoters.map(({ node }) => node))}`];
  return [
    `${majoritySentence}, and ${leader === null ? 'elect a new leader' : 'writes go on without an election'}`,
    ...failingSideSentences,
  ];
}

/** Predicts the effect of cuts on a primary/standby database. */
function forecastReplication(database: DatabaseView, view: LabView): readonly string[] {
  const { state, leader } = getTally(database);
  const primary = database.replicas.find(({ node }) => node === leader);
  if (state !== 'quorum' || primary === undefined) return [];
  const phrases = getRolePhrases(database);
  const cutOffStandbys = database.replicas.filter(
    (replica) => replica.kind === 'standby' && replica.answers && !listReplicatingStandbys(database).includes(replica),
  );
  const cutOffNodes = cutOffStandbys.map(({ node }) => node);
  const managerSentences = forecastManager(database, view, primary.node);
  if (managerSentences !== null) return managerSentences;
  // With an entry node (load balancer), even the clients on the primary's own node connect through it.
  if (isCutFromAllRemoteClients(primary) && view.nodes.some(({ entry }) => entry === true))
    return [`Clients no longer reach ${phrases.thePrimary}, ${primary.node}, so writes to ${namesPlaceholder} stop`];
  if (cutOffStandbys.length === 0) return [`Replication of ${namesPlaceholder} goes on`];
  // With synchronous replication, some standbys must confirm each commit.
  const { count: requiredConfirmations = 0, among: eligibleNodes = listFailoverReadyNodes(database) } =
    database.needsFollowers ?? {};
  const confirmingNodes = eligibleNodes.filter(
    (node) => !cutOffNodes.includes(node) && primary.cutFrom?.includes(node) !== true,
  );
  const commitsBlock = confirmingNodes.length < requiredConfirmations;
  const clientsText = isCutFromAllRemoteClients(primary) ? ', but only from its own clients' : '';
  const isPromotedByHand = database.promotedBy === undefined;
  return [
    commitsBlock
      ? `Commits to ${namesPlaceholder} on ${primary.node} wait, because too few ${phrases.backupNoun}s confirm them`
      : `${primary.node} goes on taking writes to ${namesPlaceholder}${clientsText}`,
    `${formatNodeList(cutOffNodes)} ${cutOffNodes.length === 1 ? 'gets' : 'get'} no more writes`,
    ...(isPromotedByHand
      ? [
          `Promoting ${formatNodeList(cutOffNodes, 'or')} can cause split brain${commitsBlock ? '' : `, and loses what ${primary.node} acknowledges meanwhile`}`,
        ]
      : []),
  ];
}

/**
 * Predicts what the failover manager does with the active replica. Null if the manager leaves that replica active, and
 * promotes no other.
 */
function forecastManager(database: DatabaseView, view: LabView, activeNode: string): readonly string[] | null {
  const { promotedBy: failoverManager, predictions = [] } = database;
  const managerDatabase = view.databases.find(({ traits }) => traits.manager !== undefined);
  if (failoverManager === undefined || managerDatabase === undefined) return null;
  const { state, voting: votingNodes } = getTally(managerDatabase);
  const cutFrom = managerDatabase.replicas.find(({ node }) => node === activeNode)?.cutFrom;
  if (cutFrom === undefined || state === 'unknown') return null;
  // Without its quorum, a manager `continues` as usual, `freezes` the servers in their roles, or by default stops them.
  const { withoutQuorum } = managerDatabase;
  const splitSentence = `${activeNode} stays active, and ${failoverManager} promotes another copy of ${namesPlaceholder} beyond the cut: split brain`;
  if (withoutQuorum === 'continues') return [splitSentence];
  if (state === 'lost')
    return withoutQuorum === undefined ? [`${failoverManager} stops ${namesPlaceholder} on all nodes`] : null;
  if (mayRegroup(managerDatabase, getTally(managerDatabase)))
    return [`If ${activeNode} is left out, ${failoverManager} promotes another copy of ${namesPlaceholder}`];
  if (votingNodes.includes(activeNode)) return null;
  // The active replica is outside the manager's quorum.
  const failoverFailureSentence = predictions.find(({ without: lostNodes }) => lostNodes.join() === activeNode)?.fails;
  if (failoverFailureSentence !== undefined) return [`${activeNode} is left out. ${failoverFailureSentence}`];
  if (withoutQuorum === 'freezes') return [splitSentence];
  return [
    `${failoverManager} stops ${namesPlaceholder} on ${activeNode}, and promotes ${formatNodeList(votingNodes, 'or')}`,
    `What ${activeNode} acknowledges until then is lost`,
  ];
}

/** Predicts the effect of delayed or lossy links. */
function forecastSlowLinks(database: DatabaseView, links: KnownLinks): readonly string[] {
  const dataReplicas = database.replicas.filter(({ kind }) => kind !== 'none');
  // A route is the peer traffic or the client traffic from one node with a replica to one server.
  const routes = dataReplicas.flatMap((server) =>
    dataReplicas.flatMap(({ node }) =>
      [getPeerTraffic(database, server), getClientTraffic(database, links)].map((traffic) => ({
        node,
        server,
        traffic,
      })),
    ),
  );
  const isSlow = routes.some(({ node, server, traffic }) => links.isSlow(node, server.node, traffic));
  if (!isSlow) return [];
  const isManagerDatabase = database.traits.manager !== undefined;
  const votersMayTimeOut =
    isManagerDatabase || dataReplicas.some(({ farFrom: slowVoters }) => slowVoters !== undefined);
  return [
    votersMayTimeOut
      ? `The voters of ${namesPlaceholder} may lose each other over these links`
      : `Requests to ${namesPlaceholder} can take longer, and so can replication`,
  ];
}
