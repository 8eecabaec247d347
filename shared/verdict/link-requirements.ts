import { listFailoverReadyNodes } from './activity.ts';
import { getRolePhrases } from './role-phrases.ts';
import { findLargestSurvivingGroup, type VoterGroup } from './voter-groups.ts';
import { hasVotes, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import type { WriteRequirement, WriteObstacle } from './write-requirements.ts';
import { formatList, plural } from '../text/sentences.ts';

/**
 * Lists the voters that could vote in the next election: those that count now (`voting`), and the healthy ones that
 * only a cut link keeps out.
 */
function listWorkingVoters({ replicas }: DatabaseView, { members, voting, leader }: Tally): readonly Replica[] {
  const works = ({ node, answers, votes, cut, impaired }: Replica) =>
    members.includes(node) && answers && votes === true && cut !== true && impaired === undefined;
  const isKeptOut = (one: Replica) => (leader === null ? one.cutFrom !== undefined : isCutFrom(one, leader));
  return replicas.filter((one) => voting.includes(one.node) || (works(one) && isKeptOut(one)));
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
 * Whether link faults affect who can be the next leader: some replica has peers that it cannot reach (`cutFrom`), or
 * that are too slow to reach for an election (`farFrom`). False if the majority is already lost, or the product needs
 * all links anyway.
 */
const dependsOnLinks = ({ replicas, traits }: DatabaseView, { state }: Tally): boolean =>
  (state === 'quorum' || state === 'no-leader') &&
  traits.needsAllLinks !== true &&
  replicas.some(({ cutFrom, farFrom }) => cutFrom !== undefined || farFrom !== undefined);

/**
 * Returns the quorum requirements of a database whose links have faults. Null if the links do not matter. A leader has
 * to reach a majority directly, so counting voters is not enough: `count` voters must survive within one of the
 * `groups`, each of which is a possible leader with the voters that it reaches. The first requirement only considers
 * cuts. The second is uncertain (`maybe`), and also considers slow links and missed writes.
 */
export function listLinkedQuorumRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] | null {
  if (!dependsOnLinks(database, tally)) return null;
  const { leader, voting, needed, voters } = tally;
  const workingVoters = listWorkingVoters(database, tally);
  const majorityRequirement = {
    cause: 'no-quorum',
    nodes: workingVoters.map(({ node }) => node),
    count: needed,
  } as const;
  // Only the voters that count now are electable. Any other has missed the leader's writes, so the voters that have
  // those writes will not elect it.
  const electable = workingVoters.filter(({ node }) => voting.includes(node));
  return [
    {
      ...majorityRequirement,
      why: `${database.short} needs ${needed} of ${voters} voters that reach their leader`,
      groups: workingVoters.map((one) => buildVoterGroup(one, workingVoters)),
    },
    {
      ...majorityRequirement,
      why: `With these links, the voters of ${database.short} may not be able to elect a leader`,
      maybe: true,
      groups: electable.map((one) => buildVoterGroup(one, workingVoters, one.node === leader ? [] : one.farFrom)),
    },
  ];
}

/** Returns the largest set of voters that can still work together after the `lost` nodes fail. */
export function listRemainingVoters(database: DatabaseView, tally: Tally, lost: readonly string[]): readonly string[] {
  if (!dependsOnLinks(database, tally)) return tally.voting.filter((node) => !lost.includes(node));
  const workingVoters = listWorkingVoters(database, tally);
  const groups = workingVoters.map((one) => buildVoterGroup(one, workingVoters));
  return findLargestSurvivingGroup(groups, lost);
}

/**
 * Whether the leader is among the `lost` nodes, or has no majority without them. With cut links, another voter may
 * still have a majority even then.
 */
export const losesLeader = ({ leader, votes, voting, needed }: Tally, lost: readonly string[]): boolean =>
  leader !== null &&
  (lost.includes(leader) || (votes && voting.filter((node) => !lost.includes(node)).length < needed));

/**
 * Whether the product may form a new group after the loss of a member. That applies to products whose members need
 * links to all others (`needsAllLinks`): a member that a cut keeps out now could take the place of the lost member.
 * Only the product knows which group it will form.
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
  const role = hasVotes(database) ? `the ${database.traits.words.leader}` : getRolePhrases(database).theActive;
  return `${describeReachingNodes(reachedBy)} ${role}, ${node}`;
}

const describeReachingNodes = (nodes: readonly string[]) =>
  nodes.length === 0
    ? 'No other node reaches'
    : `Only ${formatList(nodes)} ${plural(nodes.length, 'reaches', 'reach')}`;

/**
 * Returns the requirements for clients to reach a database despite link faults. Clients run on the lab's nodes, so a
 * surviving node has to reach the server that accepts writes, both now and after a failover. A replica's `reachedBy`
 * lists the nodes whose clients reach it, and is undefined if all do. A requirement says that `count` of its `nodes`
 * must survive. It only applies if the nodes in `onlyIfLost` are lost, and the node `unlessLost` is not.
 */
export function listReachabilityRequirements(database: DatabaseView, tally: Tally): readonly WriteRequirement[] {
  const { replicas, traits, short } = database;
  const { leader, voting, votes } = tally;
  if (replicas.every(({ reachedBy }) => reachedBy === undefined)) return [];
  // If every voter accepts writes, one voter must survive that some client reaches.
  if (traits.forwardsWrites === true || traits.leaderless === true) {
    const reachableVoters = replicas.filter((one) => voting.includes(one.node) && one.reachedBy?.length !== 0);
    const why = `No other node reaches a server of ${short}`;
    return reachableVoters.length === voting.length
      ? []
      : [{ cause: 'outage', why, nodes: reachableVoters.map(({ node }) => node), count: 1 }];
  }
  const leaderReplica = replicas.find(({ node }) => node === leader);
  if (leaderReplica === undefined) return [];
  const listAutomaticSuccessors = () => (database.promotedBy === undefined ? [] : listFailoverReadyNodes(database));
  const candidates = votes ? voting : listAutomaticSuccessors();
  const hasMissingVoters = votes && voting.length < tally.voters;
  const connectedReplicas = replicas.filter(({ answers, cut }) => answers && cut !== true);
  // Whether some running node could not reach this server as a client. With votes, a node that is also cut from the
  // server as a peer is ignored, because that node would not elect the server. A failover manager uses ports of its
  // own, so it can promote a server that clients cannot reach.
  const isUnreachableForSome = (one: Replica) =>
    connectedReplicas.some(
      ({ node }) => node !== one.node && one.reachedBy?.includes(node) === false && !(votes && isCutFrom(one, node)),
    );
  const unreachableCandidates = replicas.filter(
    (one) => one !== leaderReplica && candidates.includes(one.node) && isUnreachableForSome(one),
  );
  // A leader that no client reaches needs no requirement if that is already reported as an outage.
  const isAlreadyOutage = leaderReplica.reachedBy?.length === 0 && database.outage !== undefined;
  const badSuccessor = ({ node, reachedBy = [] }: Replica): WriteObstacle => ({
    cause: 'bad-successor',
    why: `${describeReachingNodes(reachedBy)} ${node}, which could take over ${short}`,
    maybe: true,
  });
  return [
    // While the leader runs, some node whose client reaches the leader must survive.
    ...(leaderReplica.reachedBy === undefined || isAlreadyOutage
      ? []
      : [
          {
            cause: 'outage',
            why: describeClientReach(database, leaderReplica),
            nodes: leaderReplica.reachedBy,
            count: 1,
            unlessLost: leaderReplica.node,
          } as const,
        ]),
    // Once the leader is lost, the same goes for each candidate that could succeed it.
    ...unreachableCandidates.map((one) => ({
      ...badSuccessor(one),
      nodes: one.reachedBy ?? [],
      count: 1,
      onlyIfLost: [leaderReplica.node],
      unlessLost: one.node,
    })),
    // A leader that has already lost some voters can also lose its majority, and be replaced while it still runs. So
    // enough other voters must survive. One unreachable candidate is enough to give the reason.
    ...unreachableCandidates.slice(0, hasMissingVoters ? 1 : 0).map((one): WriteRequirement => ({
      ...badSuccessor(one),
      nodes: voting.filter((node) => node !== leaderReplica.node),
      count: Math.max(1, tally.needed - 1),
      unlessLost: leaderReplica.node,
    })),
  ];
}
