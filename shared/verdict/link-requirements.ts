import { listFailoverReadyNodes } from './activity.ts';
import { getRolePhrases } from './role-phrases.ts';
import { findLargestSurvivingGroup, type VoterGroup } from './voter-groups.ts';
import { hasElections as hasVotes } from '../model/replication.ts';
import { isCutFrom, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import type { WriteRequirement, WriteObstacle } from './write-requirements.ts';
import { formatList, plural } from '../text/sentences.ts';

// This file tells the headline how link faults limit which nodes a lab can lose. Its results are *requirements* for
// writes, each of the form "at least `minSurvivors` of these `nodes` must survive".
//
// These fields of a replica describe its links. Each is missing if there is no such fault.
// - `cut`: its whole node is disconnected from the network.
// - `cutFrom`: the peers to which its link is cut.
// - `farFrom`: the peers to which its link is too slow or lossy for an election.
// - `reachedBy`: the other nodes whose clients still reach it, if some do not.

/**
 * Lists the voters that could vote in the next election: those that count towards the quorum now (`voting`), and the
 * healthy ones that only a cut link keeps from counting.
 */
function listWorkingVoters({ replicas }: DatabaseView, { members, voting, leader }: Tally): readonly Replica[] {
  const isHealthyVoter = ({ node, answers, votes, cut, impaired }: Replica) =>
    members.includes(node) && answers && votes === true && cut !== true && impaired === undefined;
  const isKeptOutByCut = (one: Replica) => (leader === null ? one.cutFrom !== undefined : isCutFrom(one, leader));
  return replicas.filter((one) => voting.includes(one.node) || (isHealthyVoter(one) && isKeptOutByCut(one)));
}

/**
 * Returns the group that the voter `centre` could lead: itself and the voters that it reaches directly, apart from the
 * `excluded` nodes.
 */
function buildVoterGroup(centre: Replica, voters: readonly Replica[], excluded: readonly string[] = []): VoterGroup {
  const nodes = voters.map(({ node }) => node).filter((node) => !isCutFrom(centre, node) && !excluded.includes(node));
  return { centre: centre.node, nodes };
}

/**
 * Whether link faults affect who can be the next leader. They do if some replica is cut from a peer, or its link to a
 * peer is too slow for an election. They do not if the majority is already lost, or the product needs all links anyway.
 */
const dependsOnLinks = ({ replicas, traits }: DatabaseView, { state }: Tally): boolean =>
  (state === 'quorum' || state === 'no-leader') &&
  traits.needsAllLinks !== true &&
  replicas.some(({ cutFrom, farFrom: slowPeers }) => cutFrom !== undefined || slowPeers !== undefined);

/**
 * Returns the quorum requirements of a database whose links have faults, or null if the links do not matter.
 * A leader has to reach a majority directly, so counting voters is not enough. A majority must survive within one
 * *group*, which is a possible leader with the voters that it reaches. There are two requirements:
 * - The certain one considers only cut links. If it is not met, writes fail.
 * - The uncertain one is stricter: it also leaves out slow links, and leaders that would not be elected. If only this
 *   one is not met, writes may or may not work.
 */
export function listLinkedQuorumRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] | null {
  if (!dependsOnLinks(database, tally)) return null;
  const { leader, voting, needed, voters } = tally;
  const workingVoters = listWorkingVoters(database, tally);
  const majorityRequirement = {
    cause: 'no-quorum',
    nodes: workingVoters.map(({ node }) => node),
    minSurvivors: needed,
  } as const;
  // Only the voters that count now are electable. Any other voter has missed the leader's writes, so the rest will not
  // elect it.
  const electable = workingVoters.filter(({ node }) => voting.includes(node));
  const certainRequirement: WriteRequirement = {
    ...majorityRequirement,
    why: `${database.short} needs ${needed} of ${voters} voters that reach their leader`,
    groups: workingVoters.map((one) => buildVoterGroup(one, workingVoters)),
  };
  // Slow links only hinder an election, so they do not affect the group of the current leader.
  const listSlowPeers = ({ node, farFrom: slowPeers }: Replica) => (node === leader ? [] : slowPeers);
  const uncertainRequirement: WriteRequirement = {
    ...majorityRequirement,
    why: `With these links, the voters of ${database.short} may not be able to elect a leader`,
    isUncertain: true,
    groups: electable.map((one) => buildVoterGroup(one, workingVoters, listSlowPeers(one))),
  };
  return [certainRequirement, uncertainRequirement];
}

/** Returns the largest set of voters that can still work together after the `lost` nodes fail. */
export function listRemainingVoters(
  database: DatabaseView,
  tally: Tally,
  lostNodes: readonly string[],
): readonly string[] {
  if (!dependsOnLinks(database, tally)) return tally.voting.filter((node) => !lostNodes.includes(node));
  const workingVoters = listWorkingVoters(database, tally);
  const groups = workingVoters.map((one) => buildVoterGroup(one, workingVoters));
  return findLargestSurvivingGroup(groups, lostNodes);
}

/**
 * Whether the leader is among the `lost` nodes, or has no majority without them. With cut links, another voter may
 * still have a majority even then.
 */
export const losesLeader = (
  { leader, votes: hasElections, voting, needed }: Tally,
  lostNodes: readonly string[],
): boolean =>
  leader !== null &&
  (lostNodes.includes(leader) || (hasElections && voting.filter((node) => !lostNodes.includes(node)).length < needed));

/**
 * Whether the members may form a new group after one of them is lost. This only happens in products whose members each
 * need links to all others. There, a member that a cut keeps out now could take the place of the lost one.
 */
export function mayRegroup({ traits, replicas }: DatabaseView, { state, members, voting }: Tally): boolean {
  if (traits.needsAllLinks !== true || state === 'lost') return false;
  const excludedMembers = replicas.filter(
    ({ node, answers }) => answers && members.includes(node) && !voting.includes(node),
  );
  return excludedMembers.some((one) => one.cutFrom !== undefined && voting.some((node) => !isCutFrom(one, node)));
}

/** Describes which clients still reach a server, e.g. `No other node reaches the primary, node-1`. */
export function describeClientReach(database: DatabaseView, { node, reachedBy = [] }: Replica): string {
  const role = hasVotes(database) ? `the ${database.traits.words.leader}` : getRolePhrases(database).thePrimary;
  return `${describeReachingNodes(reachedBy)} ${role}, ${node}`;
}

const isReachedByAllClients = ({ reachedBy }: Replica): boolean => reachedBy === undefined;
const isReachedByNoClient = ({ reachedBy }: Replica): boolean => reachedBy?.length === 0;

const describeReachingNodes = (nodes: readonly string[]) =>
  nodes.length === 0
    ? 'No other node reaches'
    : `Only ${formatList(nodes)} ${plural(nodes.length, 'reaches', 'reach')}`;

/**
 * Returns the requirements for clients to reach a database despite link faults. Clients run on the lab's nodes, so a
 * surviving node has to reach a server that accepts writes, both now and after a failover.
 */
export function listReachabilityRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] {
  const { replicas, traits } = database;
  if (replicas.every(isReachedByAllClients)) return [];
  // If every voter accepts writes, it does not matter which one leads.
  if (traits.forwardsWrites === true || traits.leaderless === true) return listAnyVoterRequirements(database, tally);
  const leaderReplica = replicas.find(({ node }) => node === tally.leader);
  return leaderReplica === undefined ? [] : listLeaderRequirements(database, tally, leaderReplica);
}

/** For a database whose voters all accept writes: one voter that some client reaches must survive. */
function listAnyVoterRequirements({ replicas, short }: DatabaseView, { voting }: Tally): readonly WriteRequirement[] {
  const reachableVoters = replicas.filter((one) => voting.includes(one.node) && !isReachedByNoClient(one));
  const why = `No other node reaches a server of ${short}`;
  return reachableVoters.length === voting.length
    ? []
    : [{ cause: 'outage', why, nodes: reachableVoters.map(({ node }) => node), minSurvivors: 1 }];
}

/** Lists the *bad successors*: the replicas that could take over automatically, but that some clients do not reach. */
function listBadSuccessors(database: DatabaseView, tally: Tally, leaderReplica: Replica): readonly Replica[] {
  const { voting, votes: hasElections } = tally;
  // Any working voter can be elected. Without elections, only a failover manager promotes a standby by itself.
  const hasFailoverManager = database.promotedBy !== undefined;
  const listPromotableStandbys = () => (hasFailoverManager ? listFailoverReadyNodes(database) : []);
  const successors = hasElections ? voting : listPromotableStandbys();
  const clientNodes = database.replicas.filter(({ answers, cut }) => answers && cut !== true).map(({ node }) => node);
  const isUnreachableFrom = (server: Replica, clientNode: string) => {
    // A node that is also cut from the server as a peer would not elect it, so its client does not matter.
    const wouldNotElect = hasElections && isCutFrom(server, clientNode);
    return clientNode !== server.node && server.reachedBy?.includes(clientNode) === false && !wouldNotElect;
  };
  return database.replicas
    .filter((one) => one !== leaderReplica && successors.includes(one.node))
    .filter((one) => clientNodes.some((clientNode) => isUnreachableFrom(one, clientNode)));
}

/** For a database in which only the leader accepts writes: clients must reach it, and whichever replica succeeds it. */
function listLeaderRequirements(
  database: DatabaseView,
  tally: Tally,
  leaderReplica: Replica,
): readonly WriteRequirement[] {
  const { short } = database;
  const { voting, votes: hasElections } = tally;
  const badSuccessors = listBadSuccessors(database, tally, leaderReplica);
  const hasMissingVoters = hasElections && voting.length < tally.voters;
  const isOutageAlreadyReported = isReachedByNoClient(leaderReplica) && database.outage !== undefined;
  const buildBadSuccessorObstacle = ({ node, reachedBy = [] }: Replica): WriteObstacle => ({
    cause: 'bad-successor',
    why: `${describeReachingNodes(reachedBy)} ${node}, which could take over ${short}`,
    isUncertain: true,
  });
  const requirements: WriteRequirement[] = [];
  // While the leader runs, some node whose client reaches it must survive. If there is none even now, and the view
  // already reports an outage, that is not repeated.
  if (leaderReplica.reachedBy !== undefined && !isOutageAlreadyReported) {
    requirements.push({
      cause: 'outage',
      why: describeClientReach(database, leaderReplica),
      nodes: leaderReplica.reachedBy,
      minSurvivors: 1,
      appliesUnlessLost: leaderReplica.node,
    });
  }
  // Once the leader is lost, some node must survive whose client reaches the successor.
  for (const successor of badSuccessors) {
    requirements.push({
      ...buildBadSuccessorObstacle(successor),
      nodes: successor.reachedBy ?? [],
      minSurvivors: 1,
      appliesOnlyIfLost: [leaderReplica.node],
      appliesUnlessLost: successor.node,
    });
  }
  // If voters are already missing, the leader could lose its majority, and a bad successor could replace it while it
  // still runs. So enough other voters must survive to make a majority with the leader.
  const [exampleSuccessor] = badSuccessors;
  if (hasMissingVoters && exampleSuccessor !== undefined) {
    requirements.push({
      ...buildBadSuccessorObstacle(exampleSuccessor),
      nodes: voting.filter((node) => node !== leaderReplica.node),
      minSurvivors: Math.max(1, tally.needed - 1),
      appliesUnlessLost: leaderReplica.node,
    });
  }
  return requirements;
}
