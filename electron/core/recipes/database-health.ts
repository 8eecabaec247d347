import type { DatabaseView } from '../../../shared/model/database.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../shared/model/quorum.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { getQuorumAfterLeave } from '../../../shared/verdict/resizing.ts';
import { adviseBringingBack } from '../../../shared/verdict/unavailable-nodes.ts';

/** Describes what is wrong, or returns null if exactly one responding server is the leader. */
export function checkSingleLeader(database: DatabaseView): string | null {
  const leaders = database.replicas.filter((replica) => replica.answers && replica.leads === true);
  if (leaders.length === 1) return null;
  return leaders.length === 0
    ? `${database.short} has no leader yet`
    : `${database.short}: ${leaders.map(({ node }) => node).join(' and ')} both claim to lead`;
}

/**
 * Describes what is still missing, or returns null once no database lists the node as a member and each has a leader.
 */
export function checkVoterRemoved(view: LabView, node: string): string | null {
  for (const database of view.databases) {
    if (getQuorum(database).members.includes(node)) return `${database.short} still lists ${node}`;
    const leaderProblem = checkSingleLeader(database);
    if (leaderProblem !== null) return leaderProblem;
  }
  return null;
}

/** Describes the difference between the product's members and these nodes, or returns null if there is none. */
export function describeMembershipMismatch(view: LabView, nodes: readonly string[]): string | null {
  const memberNames = new Set(view.members.map(({ name }) => name));
  const missingNodes = nodes.filter((node) => !memberNames.has(node));
  if (missingNodes.length > 0) return `not a member yet: ${missingNodes.join(', ')}`;
  const surplusMembers = [...memberNames].filter((name) => !nodes.includes(name));
  return surplusMembers.length > 0 ? `still a member: ${surplusMembers.join(', ')}` : null;
}

/**
 * Describes what is still missing, or returns null once this node is a member with a role and this status, e.g.
 * `ONLINE`. Other members are ignored, because a join can succeed while one of them is down.
 */
export function describeIncompleteJoin(view: LabView, node: string, expectedStatus: string): string | null {
  const member = view.members.find(({ name }) => name === node);
  if (member === undefined) return `${node} is not a member yet`;
  if (member.role === 'PENDING') return `${node} has no role yet`;
  if (!member.answers || member.status === null) return `status of ${node} unknown`;
  return member.status === expectedStatus
    ? null
    : `${node} is not ${expectedStatus} yet${describeContainerState(view, node)}`;
}

/**
 * Describes what is still missing, or returns null once the product responds and all members have this status, e.g.
 * `ONLINE`.
 */
export function describeStatusMismatch(view: LabView, expectedStatus: string): string | null {
  if (view.members.some(({ answers }) => !answers)) return 'status of the members unknown';
  const mismatched = view.members.filter(({ status }) => status !== expectedStatus);
  if (mismatched.length === 0) return null;
  const descriptions = mismatched.map(
    ({ name, status }) => `${name} ${status ?? '(unknown)'}${describeContainerState(view, name)}`,
  );
  return `not ${expectedStatus}: ${descriptions.join(', ')}`;
}

/**
 * Returns a suffix such as ` (paused)` if the state of a member's container explains why the product cannot reach it.
 */
function describeContainerState({ nodes }: LabView, name: string): string {
  const node = nodes.find((one) => one.name === name);
  if (node === undefined || (node.state === 'running' && !node.cut)) return '';
  return node.cut ? ' (disconnected from its networks)' : ` (${node.state})`;
}

/**
 * Lists the ids of the Raft servers that a database has registered for a node. Usually there is one, but after a server
 * was recreated, its predecessor is still listed with the same address.
 * @param scope `old` leaves out the server that is now running on the node
 */
export function listRaftServerIds(database: DatabaseView, node: string, scope: 'all' | 'old'): readonly string[] {
  const { leader } = getQuorum(database);
  // These replicas know the list of servers.
  const informedReplicas = database.replicas.filter(
    ({ answers, servers, foreign: isInOtherCluster }) => answers && servers.length > 0 && isInOtherCluster !== true,
  );
  const reportingReplica = informedReplicas.find((replica) => replica.node === leader) ?? informedReplicas[0];
  const runningServerId = database.replicas.find((replica) => replica.node === node && replica.answers)?.serverId;
  return (reportingReplica?.servers ?? [])
    .filter((server) => server.node === node && (scope === 'all' || server.id !== runningServerId))
    .map(({ id }) => id);
}

/**
 * Names the nodes to start, resume or reconnect so that a database has a quorum again. Null if it has one, has no
 * elections, or the state of its nodes does not explain the loss.
 * @param change what needs the quorum, e.g. `a join`
 */
export function adviseStartingServers(
  { name, nodes }: Pick<LabView, 'name' | 'nodes'>,
  database: DatabaseView,
  change: string,
): string | null {
  const { state, votes, members, voting, needed, answering } = getQuorum(database);
  if (!votes || (state !== 'lost' && state !== 'unknown')) return null;
  // While no server responds, neither the voters nor the size of the quorum may be known.
  const isLost = state === 'lost';
  const absentNodes = isLost ? members.filter((node) => !voting.includes(node)) : nodes.map((node) => node.name);
  const purpose = ` first, because ${change} needs a quorum`;
  const advice = adviseBringingBack(name, nodes, absentNodes, purpose, isLost ? needed - answering : Infinity);
  return advice !== null && isLost ? `${advice} If the lost voters are gone for good, recover the quorum.` : advice;
}

/**
 * Refuses to remove a node if it is the lab's only node, or if for one of these databases:
 * - the state is not known yet;
 * - there is no leader or no quorum to commit the removal;
 * - the remaining servers that respond would have no quorum.
 * @throws LabError 'input/invalid' with field `node`
 */
export function refuseRemovalThatLosesQuorum(view: LabView, node: string, databaseIds: readonly string[]): void {
  if (view.nodes.length <= 1) {
    throw new LabError('input/invalid', `${node} is the only node.`, {
      field: 'node',
      fix: `Destroy ${view.name} instead.`,
    });
  }
  for (const database of view.databases.filter(({ id }) => databaseIds.includes(id))) {
    const quorum = getQuorum(database);
    refuseIfQuorumUnknown(database, quorum, node);
    // A member without a vote is listed in the database too, so its removal also needs a quorum.
    const isNonVotingMember =
      database.replicas.some((one) => one.node === node && (one.kind === 'standby' || one.kind === 'spare')) ||
      view.members.some((member) => (member.node ?? member.name) === node);
    if (!quorum.members.includes(node) && !(isNonVotingMember && quorum.state === 'lost')) continue;
    if (quorum.state === 'no-leader') {
      throw new LabError('input/invalid', `${node} cannot be removed, because ${database.short} has no leader.`, {
        field: 'node',
        fix: 'Wait until one is elected.',
      });
    }
    if (quorum.state === 'lost') {
      const missingVoterCount = quorum.needed - quorum.answering;
      throw new LabError(
        'input/invalid',
        `${node} cannot be removed, because ${database.short} has no quorum: ${quorum.answering} of ${quorum.voters} servers ${plural(quorum.answering, 'responds', 'respond')}, ${quorum.needed} are needed.`,
        {
          field: 'node',
          fix:
            adviseStartingServers(view, database, 'a removal') ??
            `Start ${missingVoterCount} more ${plural(missingVoterCount, 'member', 'members')} first. If the others are gone for good, recover the quorum.`,
        },
      );
    }
    const {
      voters: remainingVoters,
      workingVoterCount: remainingRespondingVoters,
      needed: neededVotes,
      hasQuorum,
    } = getQuorumAfterLeave(quorum, node);
    if (remainingVoters === 0) {
      throw new LabError('input/invalid', `${database.short} would lose its quorum: ${node} is its only voter.`, {
        field: 'node',
        fix: 'Add a node first.',
      });
    }
    if (!hasQuorum) {
      throw new LabError(
        'input/invalid',
        `Without ${node}, ${database.short} would lose its quorum: ${remainingRespondingVoters} of ${remainingVoters} servers would respond, ${neededVotes} are needed.`,
        {
          field: 'node',
          fix:
            adviseBringingBack(
              view.name,
              view.nodes,
              quorum.members.filter((name) => name !== node),
              ' first',
              neededVotes - remainingRespondingVoters,
            ) ?? 'Start the members that do not respond, or remove them first.',
        },
      );
    }
  }
}

/**
 * Refuses the removal while the database's first responses are outstanding, so that a slow voter is not reported as a
 * lost leader or quorum.
 */
function refuseIfQuorumUnknown(
  { short: databaseTitle }: DatabaseView,
  { state, asking, members }: Quorum,
  node: string,
): void {
  const isAwaitingResponse = asking || (state === 'unknown' && members.includes(node));
  if (!isAwaitingResponse) return;
  throw new LabError('input/invalid', `No response yet from ${databaseTitle}. Without it, ${node} cannot be removed.`, {
    field: 'node',
    fix: 'Try again in a few seconds. If any of its nodes are stopped, start them.',
  });
}
