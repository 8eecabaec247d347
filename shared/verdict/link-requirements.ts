import { listFailoverReadyNodes } from './activity.ts';
import { getRolePhrases } from './role-phrases.ts';
import { findLargestSurvivingGroup, type VoterGroup } from './voter-groups.ts';
import { hasElections as hasVotes, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import type { WriteRequirement, WriteObstacle } from './write-requirements.ts';
import { formatList, plural } from '../text/sentences.ts';

/**
 * Lists the voters that could vote in the next election: those that count towards the quorum now, and the healthy ones
 * that only a cut link keeps from counting.
 */
function listWorkingVoters({ replicas }: DatabaseView, { members, voting, leader }: Tally): readonly Replica[] {
  const isHealthyVoter = ({ node, answers, votes, cut, impaired }: Replica) =>
    members.includes(node) && answers && votes === true && cut !== true && impaired === undefined;
  const isKeptOutByCut = (one: Replica) => (leader === null ? one.cutFrom !== undefined : isCutFrom(one, leader));
  return replicas.filter((one) => voting.includes(one.node) || (isHealthyVoter(one) && isKeptOutByCut(one)));
}

/**
 * Returns the group of voters that `centre` could lead: those that it reaches directly, apart from the `excluded`
 * nodes.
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
 * group, which is a possible leader with the voters that it reaches.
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

/** `reachedBy` lists the nodes whose clients reach a replica. It is only set if some clients do not. */
const isReachedByAllClients = ({ reachedBy }: Replica): boolean => reachedBy === undefined;
const isReachedByNoClient = ({ reachedBy }: Replica): boolean => reachedBy?.length === 0;

const describeReachingNodes = (nodes: readonly string[]) =>
  nodes.length === 0
    ? 'No other node reaches'
    : `Only ${formatList(nodes)} ${plural(nodes.length, 'reaches', 'reach')}`;

/**
 * Returns the requirements for clients to reach a database despite link faults. Each requirement is a set of nodes, of
 * which `minSurvivors` must survive.
 * Clients run on the lab's nodes. So a surviving node has to reach the server that accepts writes, both now and after a
 * failover.
 */
export function listReachabilityRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] {
  const { replicas, traits, short } = database;
  const { leader, voting, votes: hasElections } = tally;
  if (replicas.every(isReachedByAllClients)) return [];
  // If every voter accepts writes, it is enough that one voter survives which some client reaches.
  if (traits.forwardsWrites === true || traits.leaderless === true) {
    const reachableVoters = replicas.filter((one) => voting.includes(one.node) && !isReachedByNoClient(one));
    const why = `No other node reaches a server of ${short}`;
    return reachableVoters.length === voting.length
      ? []
      : [{ cause: 'outage', why, nodes: reachableVoters.map(({ node }) => node), minSurvivors: 1 }];
  }
  const leaderReplica = replicas.find(({ node }) => node === leader);
  if (leaderReplica === undefined) return [];
  const hasFailoverManager = database.promotedBy !== undefined;
  const listAutomaticSuccessors = () => (hasFailoverManager ? listFailoverReadyNodes(database) : []);
  const candidates = hasElections ? voting : listAutomaticSuccessors();
  const hasMissingVoters = hasElections && voting.length < tally.voters;
  const connectedReplicas = replicas.filter(({ answers, cut }) => answers && cut !== true);
  // Whether some connected node could not reach this server as a client. In a database with elections, a node that is
  // also cut from the server as a peer is ignored, because it would not elect the server.
  const isUnreachableForSome = (one: Replica) =>
    connectedReplicas.some(
      ({ node }) =>
        node !== one.node && one.reachedBy?.includes(node) === false && !(hasElections && isCutFrom(one, node)),
    );
  const unreachableCandidates = replicas.filter(
    (one) => one !== leaderReplica && candidates.includes(one.node) && isUnreachableForSome(one),
  );
  const isOutageAlreadyReported = isReachedByNoClient(leaderReplica) && database.outage !== undefined;
  const buildBadSuccessorObstacle = ({ node, reachedBy = [] }: Replica): WriteObstacle => ({
    cause: 'bad-successor',
    why: `${describeReachingNodes(reachedBy)} ${node}, which could take over ${short}`,
    isUncertain: true,
  });
  const requirements: WriteRequirement[] = [];
  // While the leader runs, some node whose client reaches the leader must survive.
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
  for (const candidate of unreachableCandidates) {
    requirements.push({
      ...buildBadSuccessorObstacle(candidate),
      nodes: candidate.reachedBy ?? [],
      minSurvivors: 1,
      appliesOnlyIfLost: [leaderReplica.node],
      appliesUnlessLost: candidate.node,
    });
  }
  // If voters are already missing, the leader could lose its majority, and an unreachable candidate could replace it
  // while it still runs. So enough of the leader's voters must survive.
  const [exampleCandidate] = unreachableCandidates;
  if (hasMissingVoters && exampleCandidate !== undefined) {
    requirements.push({
      ...buildBadSuccessorObstacle(exampleCandidate),
      nodes: voting.filter((node) => node !== leaderReplica.node),
      minSurvivors: Math.max(1, tally.needed - 1),
      appliesUnlessLost: leaderReplica.node,
    });
  }
  return requirements;
}
