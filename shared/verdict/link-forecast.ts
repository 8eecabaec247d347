import { listFailoverReadyNodes, listReplicatingBackups } from './activity.ts';
import { canWrite } from './can-write.ts';
import { getRolePhrases } from './role-phrases.ts';
import { KnownLinks } from './known-links.ts';
import { mayRegroup, describeClientReach } from './link-requirements.ts';
import { viewWithLinks, applyLinkFaults, applyPartition } from '../links/change.ts';
import { listLabLinks } from '../links/reach.ts';
import { getClientTraffic, markLinks, getPeerTraffic } from './mark-links.ts';
import { hasVotes, type DatabaseView, type Replica } from '../model/database.ts';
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
 * Predicts the effect of link faults without applying them, in sentences without a full stop: who can still write,
 * which side has the majority, whether split brain can follow, and what the lab can lose afterwards. Never empty.
 * It adds the faults to a copy of the view, lets `markLinks` mark their effect on each replica, and describes each
 * database. The marks are `cutFrom` (the peers that a replica cannot reach), `farFrom` (the voters that are too slow to
 * reach for an election) and `reachedBy` (the nodes whose clients reach the replica; missing if all do).
 * In a database's tally, `voters` is the number of nodes with a vote, `needed` is the size of a majority, and `voting`
 * lists the nodes whose votes count now.
 * @param requestedLinks the faults to predict. One without a network applies to all networks.
 * @param mode with `partition`, the faults replace the lab's present cuts
 */
export function forecastLinkFaults(
  view: LabView,
  requestedLinks: readonly LinkInput[],
  mode: 'link' | 'partition' = 'link',
): readonly string[] {
  if (view.databases.every((one) => getTally(one).state === 'unknown'))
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
    databases: view.databases.map((one) => markLinks(clearLinkEffects(one), links)),
  };
  const databasesBySentence = new Map<string, string[]>();
  for (const database of forecastView.databases)
    for (const sentence of forecastDatabase(database, forecastView, links))
      databasesBySentence.set(sentence, [...(databasesBySentence.get(sentence) ?? []), database.short]);
  const sentences = [...databasesBySentence].map(([sentence, databaseNames]) =>
    sentence.replace(namesPlaceholder, formatList(databaseNames)),
  );
  // The headline's clause, e.g. `can lose any 1 node`. The `0` is a placeholder for the current time.
  const marginClause = canWrite(forecastView, []).can
    ? computeVerdict({ ...forecastView, warnings: [] }, 0).clause
    : undefined;
  return [
    ...(sentences.length === 0 ? ['The databases are not affected'] : sentences),
    ...(marginClause === undefined ? [] : [`Afterwards, the lab ${marginClause}`]),
  ];
}

/**
 * Returns a database as it would be without the present link faults. Removes the fields that `markLinks` has added, and
 * resets what the servers report because of the cuts.
 */
function clearLinkEffects(database: DatabaseView): DatabaseView {
  const replicas = database.replicas.map((markedReplica): Replica => {
    const replica = omitKeys(markedReplica, 'cutFrom', 'farFrom', 'reachedBy');
    if (markedReplica.cutFrom === undefined) return replica;
    const { role, sync } = replica;
    return {
      ...omitKeys(replica, 'peers', 'impaired'),
      role: role === 'candidate' ? null : role,
      index: null,
      ...(sync === undefined ? {} : { sync: { ...sync, connected: true } }),
    };
  });
  const hasCuts = database.replicas.some(({ cutFrom, reachedBy }) => (cutFrom ?? reachedBy) !== undefined);
  return { ...(hasCuts ? omitKeys(database, 'outage', 'predictions') : database), replicas };
}

/** Predicts the effect on one database: of the cuts, on its clients, and of slow links. */
function forecastDatabase(database: DatabaseView, lab: LabView, links: KnownLinks): readonly string[] {
  const { state, leader } = getTally(database);
  if (state === 'unknown') return [];
  const hasCuts = database.replicas.some(({ cutFrom }) => cutFrom !== undefined);
  const forecastCuts = () => (hasVotes(database) ? forecastQuorum(database) : forecastReplication(database, lab));
  const cutSentences = hasCuts ? forecastCuts() : [];
  const leaderReplica = database.replicas.find(({ node }) => node === leader);
  // This is only reported for a leader that still reaches its peers. Otherwise, the sentence about the cut already
  // names the sides.
  const isUnreachableForClients =
    leaderReplica?.reachedBy !== undefined &&
    leaderReplica.cutFrom === undefined &&
    database.traits.forwardsWrites !== true;
  const clientsText = isUnreachableForClients
    ? [`${describeClientReach(database, leaderReplica)}, so other clients cannot write to ${namesPlaceholder}`]
    : [];
  return [...cutSentences, ...clientsText, ...forecastSlowLinks(database, links)];
}

/** Predicts the effect of cuts on a quorum-based database. */
function forecastQuorum(database: DatabaseView): readonly string[] {
  const { state, voting, voters, needed, leader, members } = getTally(database);
  const { manager } = database.traits;
  if (state === 'lost') {
    const effect = database.withoutQuorum === undefined ? ', so writes stop' : '';
    return [`No side has the ${needed} of ${voters} votes for ${namesPlaceholder}${effect}`];
  }
  const excludedVoters = database.replicas.filter(
    ({ node, answers }) => answers && members.includes(node) && !voting.includes(node),
  );
  // If a product needs all links within its group to work, it chooses the group's members itself, so the forecast
  // cannot name them.
  if (mayRegroup(database, getTally(database)))
    return [
      `${namesPlaceholder} needs all links within its group, and chooses ${voting.length} of ${voters} members for it`,
    ];
  const majoritySentence = `${formatNodeList(voting)} keep the quorum of ${namesPlaceholder} (${voting.length} of ${voters})`;
  // A failover manager's own quorum database has no clients that write.
  if (manager !== undefined) return [majoritySentence];
  const failingSideSentences =
    excludedVoters.length === 0 ? [] : [`Writes fail on ${formatNodeList(excludedVoters.map(({ node }) => node))}`];
  return [
    `${majoritySentence}, and ${leader === null ? 'elect a new leader' : 'writes go on without an election'}`,
    ...failingSideSentences,
  ];
}

/** Predicts the effect of cuts on a primary/standby database. */
function forecastReplication(database: DatabaseView, lab: LabView): readonly string[] {
  const { state, leader } = getTally(database);
  const primary = database.replicas.find(({ node }) => node === leader);
  if (state !== 'quorum' || primary === undefined) return [];
  const phrases = getRolePhrases(database);
  const cutOffStandbys = database.replicas.filter(
    (one) => one.kind === 'standby' && one.answers && !listReplicatingBackups(database).includes(one),
  );
  const cutOffNodes = cutOffStandbys.map(({ node }) => node);
  const managerSentences = forecastManager(database, lab, primary.node);
  if (managerSentences !== null) return managerSentences;
  // With an entry node (load balancer), even the clients on the primary's own node connect through it.
  if (primary.reachedBy?.length === 0 && lab.nodes.some(({ entry }) => entry === true))
    return [`Clients no longer reach ${phrases.theActive}, ${primary.node}, so writes to ${namesPlaceholder} stop`];
  if (cutOffStandbys.length === 0) return [`Replication of ${namesPlaceholder} goes on`];
  // With synchronous replication, `count` of the standbys in `among` must confirm each commit.
  const { count = 0, among = listFailoverReadyNodes(database) } = database.needsFollowers ?? {};
  const confirmingNodes = among.filter(
    (node) => !cutOffNodes.includes(node) && primary.cutFrom?.includes(node) !== true,
  );
  const commitsBlock = confirmingNodes.length < count;
  const clientsText = primary.reachedBy?.length === 0 ? ', but only from its own clients' : '';
  return [
    commitsBlock
      ? `Commits to ${namesPlaceholder} on ${primary.node} wait, because too few ${phrases.backup}s confirm them`
      : `${primary.node} goes on taking writes to ${namesPlaceholder}${clientsText}`,
    `${formatNodeList(cutOffNodes)} ${cutOffNodes.length === 1 ? 'gets' : 'get'} no more writes`,
    ...(database.promotedBy === undefined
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
function forecastManager(database: DatabaseView, lab: LabView, activeNode: string): readonly string[] | null {
  const { promotedBy, predictions = [] } = database;
  const managerDatabase = lab.databases.find(({ traits }) => traits.manager !== undefined);
  if (promotedBy === undefined || managerDatabase === undefined) return null;
  const { state, voting } = getTally(managerDatabase);
  const cutFrom = managerDatabase.replicas.find(({ node }) => node === activeNode)?.cutFrom;
  if (cutFrom === undefined || state === 'unknown') return null;
  // `withoutQuorum` says what the manager does without its quorum: it `continues` as usual, or `freezes` the servers in
  // their roles. If the field is missing, the manager stops the servers.
  const { withoutQuorum } = managerDatabase;
  const splitSentence = `${activeNode} stays active, and ${promotedBy} promotes another copy of ${namesPlaceholder} beyond the cut: split brain`;
  if (withoutQuorum === 'continues') return [splitSentence];
  if (state === 'lost')
    return withoutQuorum === undefined ? [`${promotedBy} stops ${namesPlaceholder} on all nodes`] : null;
  if (mayRegroup(managerDatabase, getTally(managerDatabase)))
    return [`If ${activeNode} is left out, ${promotedBy} promotes another copy of ${namesPlaceholder}`];
  if (voting.includes(activeNode)) return null;
  // The active replica is outside the manager's quorum. Each of the manager's `predictions` is for the loss of the
  // nodes in `without`, and has a sentence in `fails` if the failover would then fail.
  const predictedFailure = predictions.find((one) => one.without.join() === activeNode)?.fails;
  if (predictedFailure !== undefined) return [`${activeNode} is left out. ${predictedFailure}`];
  if (withoutQuorum === 'freezes') return [splitSentence];
  return [
    `${promotedBy} stops ${namesPlaceholder} on ${activeNode}, and promotes ${formatNodeList(voting, 'or')}`,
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
  const isUnsafe = database.traits.manager !== undefined || dataReplicas.some(({ farFrom }) => farFrom !== undefined);
  return [
    isUnsafe
      ? `The voters of ${namesPlaceholder} may lose each other over these links`
      : `Requests to ${namesPlaceholder} can take longer, and so can replication`,
  ];
}
