import { hasStaleStandby } from './activity.ts';
import { describeManualPromotion } from './activity-text.ts';
import { describeFirstFault, describeLinkFault } from './health.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';
import { describeLeftoverServers } from './leftovers.ts';
import {
  computeMargin,
  listObstacles,
  type ObstacleCause,
  type WriteRequirement,
  type WriteObstacle,
} from './write-requirements.ts';
import { formatList, plural } from '../text/sentences.ts';
import { describeImpairedServers, isCellHealthy, hasAllMembers, type StripCell } from './strip-cell.ts';
import { describeUnavailableNodes } from './unavailable-nodes.ts';
import { advisePlacement } from './placement.ts';
import { getGroupMargin } from './zones.ts';
import { describeInstanceCaveat } from './workload-headline.ts';
import { isUplinkHost } from '../model/workloads.ts';

// The status icon and the background colour of a headline.
const green = { mark: 'ok', background: 'none' } as const;
const amber = { mark: 'warn', background: 'warn' } as const;

/**
 * Builds the headline of a lab whose clients can currently write: which nodes and zones it can lose. The *margin* is
 * the number of arbitrary members that can fail at once. A node is *expendable* if writes survive the loss of that node
 * alone. Otherwise its *obstacles* say why they would not. The first case that applies decides:
 * 1. "Clients can write": only the client's result shows that, so no loss can be forecast.
 * 2. "No redundancy": each database has one replica, and the lab has one node or is still forming.
 * 3. "Can lose any N nodes": the margin is at least 1.
 * 4. "Cannot lose a node": no expendable node is worth naming.
 * 5. "Can lose only" certain nodes, or "any node but" a few. If the expendable nodes are all cut off from the remaining
 *    voters, it "Needs" those voters.
 * @param cells the status summary of each database, in the order of `lab.databases`
 * @param requirements the conditions that writes depend on
 */
export function buildMarginVerdict(
  lab: VerdictInput,
  cells: readonly StripCell[],
  requirements: readonly WriteRequirement[],
): Omit<Verdict, 'databaseCells' | 'healthy'> {
  // A node is `outside` if it has not joined the cluster yet, or was removed from it.
  const members = lab.nodes.filter(({ auxiliary, outside }) => auxiliary === undefined && outside !== true);
  const runningMembers = members.filter(({ state }) => state === 'running').map(({ name }) => name);
  const obstaclesByNode = runningMembers.map((node) => listObstacles(requirements, [node]));
  const expendable = runningMembers.filter((_, index) => obstaclesByNode[index]?.length === 0);
  const auxiliaryNodes = lab.nodes.filter((node) => node.auxiliary !== undefined).map(({ name }) => name);
  const margin = Math.min(computeMargin(requirements, auxiliaryNodes), Math.max(0, members.length - 1));
  const { suffix, zoneLimit, ...zoneFields } = getGroupMargin(lab, requirements);
  const marginFields = { expendable, margin, ...zoneFields };
  const faultText = describeFirstFault(lab);
  const baseColour = faultText === null ? green : amber;
  const obstacles = obstaclesByNode.flat();

  const doubts = new Set(obstacles.filter(({ cause }) => cause === 'unknown').map(({ why }) => why));
  if (doubts.size > 0)
    return {
      text: 'Clients can write',
      detail: `${[...doubts].join('; ')} · a failover may not work`,
      ...amber,
      ...marginFields,
    };
  if (cells.every(({ quorum }) => countReplicas(quorum) === 1)) {
    // During a run, the other nodes may be about to get their replicas.
    if (lab.state === 'forming' && lab.nodes.length - auxiliaryNodes.length > 1)
      return { text: 'One copy, no redundancy', detail: '', mark: 'run', background: 'none', ...marginFields };
    const isSingleNode = lab.nodes.filter((node) => node.outside !== true && !isUplinkHost(node)).length === 1;
    if (isSingleNode)
      return { text: 'Single node, no redundancy', detail: faultText ?? '', ...baseColour, ...marginFields };
  }
  const detail = joinNotes([...describeRefusingMembers(lab), buildDetail(lab, cells, obstacles)]);
  const unavailableNodeNotes = describeUnavailableNodes(lab.nodes).map(({ sentence }) => sentence);
  if (margin > 0) {
    const nodesClause = `can lose any ${margin} ${plural(margin, 'node', 'nodes')}`;
    const clause = `${nodesClause}${suffix}`;
    const caveat = describeInstanceCaveat(lab, expendable, plural(margin, 'its', 'their'));
    // A zone that is needed by design leaves the lab green, but not one that is needed while members are missing.
    const isDegraded = zoneLimit !== undefined && unavailableNodeNotes.length > 0;
    return {
      ...buildHeadlineFields(clause, caveat),
      // After `but not east`, the caveat would seem to be about that zone.
      ...(caveat !== null &&
        zoneLimit !== undefined && { text: buildHeadlineFields(`${nodesClause} (${caveat})${suffix}`).text }),
      ...(zoneLimit !== undefined && { zoneLimit }),
      detail: isDegraded ? joinNotes([...unavailableNodeNotes, detail]) : detail,
      ...(isDegraded || lab.databases.some(hasStaleStandby) ? amber : baseColour),
      ...marginFields,
    };
  }
  // The margin is 0, so at least one node must not be lost. The headline names the nodes that can be.
  const listedNodes = selectNodesToList(expendable, lab, cells);
  if (listedNodes.length === 0)
    return {
      ...buildHeadlineFields(`cannot lose ${cells.every(hasAllMembers) ? 'a' : 'another'} node`),
      detail,
      ...amber,
      ...marginFields,
    };

  const neededNodes = runningMembers.filter((node) => !expendable.includes(node));
  const clause =
    cells.every(({ quorum }) => quorum.votes) &&
    neededNodes.length > 1 &&
    listedNodes.every((node) => isCutOffFrom(neededNodes, node, lab))
      ? `needs ${neededNodes.length === 2 ? 'both' : 'all of'} ${formatList(shortenNames(neededNodes))}`
      : describeExpendableNodes(listedNodes, neededNodes);
  const colour = isLimitedByDesign(lab, cells, obstacles) ? baseColour : amber;
  return {
    ...buildHeadlineFields(clause, describeInstanceCaveat(lab, listedNodes, "a lost node's")),
    detail: joinNotes([...unavailableNodeNotes, detail]),
    ...colour,
    ...marginFields,
  };
}

/** Returns a clause such as `can lose any 1 node`, and the headline's text: its capitalised form, and any caveat. */
const buildHeadlineFields = (clause: string, caveat: string | null = null) => ({
  text: `${clause.charAt(0).toUpperCase()}${clause.slice(1)}${caveat === null ? '' : `; ${caveat}`}`,
  clause,
});

/** Joins the distinct notes. One of them may consist of several already. */
const joinNotes = (notes: readonly string[]) =>
  [...new Set(notes.flatMap((note) => note.split(' · ')))].filter((note) => note !== '').join(' · ');

const maxNamesInFull = 3;

const shortenNames = (nodes: readonly string[]) =>
  nodes.length <= maxNamesInFull ? nodes : [...nodes.slice(0, 2), `${nodes.length - 2} others`];

/** Names the nodes that a lab can lose or, if only those fit in full, the nodes that it cannot. */
const describeExpendableNodes = (expendable: readonly string[], needed: readonly string[]) =>
  expendable.length > maxNamesInFull && needed.length > 0 && needed.length <= maxNamesInFull
    ? `can lose any node but ${formatList(needed, 'or')}`
    : `can lose only ${formatList(shortenNames(expendable), 'or')}`;

/** Names the members through which writes fail, although they work through others. */
const describeRefusingMembers = ({ databases }: VerdictInput): readonly string[] =>
  databases.flatMap(({ traits, replicas }) => {
    const nodes = replicas.filter(({ refusesClients }) => refusesClients !== undefined).map(({ node }) => node);
    const canAnyServerWrite = traits.forwardsWrites === true || traits.leaderless === true;
    return canAnyServerWrite && nodes.length > 0 ? `Writes fail through ${formatList(shortenNames(nodes))}` : [];
  });

/** Whether a node has servers, and a partition separates each of them from all of these other nodes. */
function isCutOffFrom(others: readonly string[], node: string, { databases }: VerdictInput): boolean {
  const servers = databases.flatMap(({ replicas }) =>
    replicas.filter((one) => one.node === node && one.kind !== 'none'),
  );
  return servers.length > 0 && servers.every(({ cutFrom = [] }) => others.every((other) => cutFrom.includes(other)));
}

/** Counts the replicas of a database. If it has elections (`votes`), only its voters count. */
const countReplicas = ({ votes, voters, members }: StripCell['quorum']): number => (votes ? voters : members.length);

/** Selects the expendable nodes that the headline "Can lose only" lists. Empty if none is worth naming. */
function selectNodesToList(expendable: readonly string[], lab: VerdictInput, cells: readonly StripCell[]): string[] {
  const nodesWorthNaming = expendable.filter((node) => isWorthNaming(node, lab, cells));
  if (nodesWorthNaming.length === 0) return [];
  // A partly cut-off voter can count as having lost its vote, but may still help to elect the next leader, e.g. in a
  // ring partition. It is listed too, because users would otherwise think that the lab cannot lose it. So is a node
  // that has lost its vote in one database and still works in another.
  const isWorking = (node: string) => cells.some(({ quorum }) => quorum.voting.includes(node));
  return expendable.filter((node) => nodesWorthNaming.includes(node) || isWorking(node) || isPartlyCutOff(node, lab));
}

/**
 * Whether to name an expendable node in the headline. A node that is still joining is not named. Nor is a voter that
 * has already lost its vote, since losing it changes nothing, unless it is the primary of another database.
 * In a quorum, `votes` says whether the database has elections, `members` lists all its voters, and `voting` those that
 * work.
 */
function isWorthNaming(node: string, { state }: VerdictInput, cells: readonly StripCell[]): boolean {
  const quorums = cells.map(({ quorum }) => quorum);
  const isStillJoining = state === 'forming' && !quorums.some(({ voting }) => voting.includes(node));
  if (isStillJoining) return false;
  const hasLostVote = quorums.some(
    ({ votes, members, voting }) => votes && members.includes(node) && !voting.includes(node),
  );
  const isPrimary = quorums.some(({ votes, leader }) => !votes && leader === node);
  return !hasLostVote || isPrimary;
}

/** Whether a node has a working replica whose links to some of the other voters are cut, but not to all. */
function isPartlyCutOff(node: string, { databases }: VerdictInput): boolean {
  return databases.some(({ replicas }) => {
    const otherVoterCount = replicas.filter(({ votes }) => votes === true).length - 1;
    const { answers, impaired, cutFrom } = replicas.find((one) => one.node === node) ?? {};
    return answers === true && impaired === undefined && cutFrom !== undefined && cutFrom.length < otherVoterCount;
  });
}

/**
 * Whether all nodes that cannot be lost are essential by design: a primary whose standbys are promoted manually, the
 * standbys that confirm its commits, or the server of a database that has no other replica. A failure that the failover
 * manager predicts is never by design.
 */
function isLimitedByDesign(
  { databases }: VerdictInput,
  cells: readonly StripCell[],
  obstacles: readonly WriteObstacle[],
): boolean {
  const hasFailoverManager = cells.some(({ traits }) => traits.manager !== undefined);
  const hasOneReplica = (id: string | undefined) =>
    databases.find((one) => one.id === id)?.replicas.filter(({ kind }) => kind !== 'none').length === 1;
  const isByDesign = ({ cause, database }: WriteObstacle) => {
    const lacksConfirmingStandbys = cause === 'unconfirmed';
    const needsManualPromotion = cause === 'by-hand' && !hasFailoverManager;
    const isPredictedByManager = cause === 'predicted';
    return lacksConfirmingStandbys || needsManualPromotion || (!isPredictedByManager && hasOneReplica(database));
  };
  // A database that has a fault, or is itself shown in amber or red, is limited by more than its design.
  const areDatabasesSound = cells.every((cell) => isCellHealthy(cell) && cell.severityColour === 'none');
  return areDatabasesSound && obstacles.every(isByDesign);
}

/**
 * Returns the headline's second line: the most important reason why the lab cannot lose more. The reasons are tried in
 * order of importance, and each is an empty string if it does not apply.
 * @param obstacles why single nodes cannot be lost
 */
function buildDetail(lab: VerdictInput, cells: readonly StripCell[], obstacles: readonly WriteObstacle[]): string {
  const findReason = (...causes: readonly ObstacleCause[]) =>
    obstacles.find(({ cause }) => causes.includes(cause))?.why ?? '';
  // If no replica can take over, prefer the reasons why replicas are excluded from promotion.
  const explainNoSuccessor = () => {
    const reason = findReason('no-successor');
    if (reason === '') return '';
    const exclusions = lab.databases.flatMap(({ replicas }) => replicas.flatMap((one) => one.passedOver ?? []));
    return [...new Set(exclusions)].join('; ') || reason;
  };
  const needsManualPromotion = ({ id }: StripCell) =>
    obstacles.some(({ cause, database }) => cause === 'by-hand' && database === id);
  return (
    describeIgnoredQuorumLoss(cells) ||
    describeLinkFault(lab, 'link/cut') ||
    describeFirstFault(lab, ({ code }) => code === 'interface/down') ||
    describeImpairedServers(cells) ||
    // The failover manager predicts that a failover fails, the successor lacks writes or refuses clients, a program
    // that applies writes (such as northd) would be missing, or a client would be cut off.
    findReason('predicted', 'bad-successor', 'part', 'restricted-client') ||
    explainNoSuccessor() ||
    describeLeftoverServers(lab.databases) ||
    describeLimitingFault(lab, obstacles) ||
    describeFirstFault(lab) ||
    (obstacles.length === 0 && advisePlacement(lab)?.reason) ||
    // Each of these keeps other nodes from being expendable, so one alone would not explain the headline.
    joinNotes([
      findReason('unconfirmed'),
      describeManualPromotion(cells.filter(needsManualPromotion)),
      findReason('no-promotion'),
    ]) ||
    describeMissingVoter(lab, cells) ||
    describeStandbyVoters(lab, cells) ||
    describeEntryNodes(lab)
  );
}

/** Describes the first fault of a database that could not keep its quorum after the loss of a node. Null if none. */
function describeLimitingFault(lab: VerdictInput, obstacles: readonly WriteObstacle[]): string | null {
  const limitingIds = obstacles.filter(({ cause }) => cause === 'no-quorum').flatMap(({ database }) => database ?? []);
  return describeFirstFault(lab, ({ database }) => limitingIds.some((id) => id === database));
}

/**
 * Returns a note that a database has no quorum although clients can still write. Empty if there is no such database.
 * This concerns the membership of a failover manager, such as Pacemaker's, which is modelled as a database. The manager
 * can be configured to keep the servers running without a quorum.
 */
function describeIgnoredQuorumLoss(cells: readonly StripCell[]): string {
  const lostCell = cells.find(({ quorum }) => quorum.state === 'lost');
  if (lostCell === undefined) return '';
  const { manager = 'the cluster' } = lostCell.traits;
  const effect = lostCell.withoutQuorum === 'freezes' ? 'nothing can be promoted' : `${manager} continues without it`;
  return `${lostCell.short} has no quorum: ${effect}`;
}

/**
 * Returns a note on the databases that are one voter short of a margin, if a command of the product adds that voter.
 * Empty otherwise.
 */
function describeMissingVoter({ warnings = [] }: VerdictInput, cells: readonly StripCell[]): string {
  const repairable = warnings.filter(({ code, remedies }) => code === 'database/even-voters' && remedies !== undefined);
  const names = cells.filter(({ id }) => repairable.some(({ database }) => database === id)).map(({ short }) => short);
  const remedy = repairable[0]?.remedies?.[0];
  if (remedy?.do !== 'type' || remedy.node === undefined) return '';
  return `${formatList(names)} ${plural(names.length, 'needs', 'need')} another voter: run ${remedy.command} on ${remedy.node}`;
}

/**
 * Returns a note that names the stand-bys, which can get the vote of a lost voter. Empty if there are none. If only
 * some of the databases with elections have stand-bys, the note says which.
 */
function describeStandbyVoters(lab: VerdictInput, cells: readonly StripCell[]): string {
  // Only a leader can reassign a vote, and there is none once the only voter is lost.
  const databases = lab.databases.filter((_, index) => (cells[index]?.quorum.voters ?? 0) > 1);
  const listStandbys = ({ replicas }: (typeof databases)[number]) =>
    replicas.filter(({ kind }) => kind === 'standby').map(({ node }) => node);
  const names = [...new Set(databases.flatMap(listStandbys))];
  if (names.length === 0) return '';
  const listDatabases = (hasStandbys: boolean) =>
    databases.filter((one) => listStandbys(one).length > 0 === hasStandbys).map(({ short }) => short);
  const others = listDatabases(false);
  const scope =
    others.length === 0 ? '' : ` of ${formatList(listDatabases(true))}, but not of ${formatList(others, 'or')}`;
  return `${formatList(names)} can replace a lost voter${scope}`;
}

/** Returns a note that the lab cannot lose the nodes through which clients connect. Empty if there are none. */
function describeEntryNodes({ nodes }: VerdictInput): string {
  const names = nodes.filter(({ entry }) => entry === true).map(({ name }) => name);
  return names.length === 0 ? '' : `but not ${formatList(names)}: all clients connect through it`;
}
