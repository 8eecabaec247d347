import type { LocalMember } from './local-member.ts';
import { deleteMember, updateMember } from './operations.ts';
import { createForciblyRemovedError, DaemonApiError, describeThrownValue } from './refusal.ts';
import type { ClusterContents } from './cluster-contents.ts';
import { writeDaemonLog } from './log.ts';
import { backUpNode } from './reset.ts';

const LEAVE_TIMEOUT_MS = 60_000;
const VOTE_TRANSFER_TIMEOUT_MS = 20_000;
const PROBE_TIMEOUT_MS = 2000;

/**
 * Prepares the local member to leave, by waiting until the cluster database no longer needs its vote. The member marks
 * itself as `leaving`, and the leader then assigns the roles as if the member were already gone. This function waits
 * until those roles are in effect. For example, if one member remains, it has to become the voter. If two remain, one
 * of them has to give up its vote, because a cluster of two has only one voter.
 * @throws DaemonApiError `Found no voters to transfer leadership to` if no other member can take over. The local member
 *   then stays
 */
export async function transferVote(localMember: LocalMember): Promise<void> {
  // Only a Raft server has a vote.
  if (localMember.server.mode !== 'raft') return;
  const { name } = localMember.identity;
  const { database } = localMember;
  const others = (await database.waitForContents()).members.filter((other) => other.name !== name);
  const responsiveFlags = await Promise.all(others.map((other) => localMember.isResponsive(other, PROBE_TIMEOUT_MS)));
  if (!responsiveFlags.includes(true)) throw new DaemonApiError(500, NO_VOTERS_MESSAGE);
  let previousHeartbeat = 0;
  await database.transactOnContents((contents) => {
    previousHeartbeat = localMember.getOwnRow(contents).lastHeartbeat;
    return [updateMember(name, { leaving: true })];
  });
  try {
    // `waitFor` waits until its callback returns something other than null.
    await database.waitFor(
      (currentContents) => (isVoteTransferred(currentContents, name, previousHeartbeat) ? true : null),
      VOTE_TRANSFER_TIMEOUT_MS,
      NO_VOTERS_MESSAGE,
    );
  } catch (error) {
    await database
      .transactOnContents(() => [updateMember(name, { leaving: false })])
      .catch((failure: unknown) =>
        writeDaemonLog(`remove: ${name} is still marked as leaving: ${describeThrownValue(failure)}`),
      );
    throw error;
  }
}

const NO_VOTERS_MESSAGE = 'Found no voters to transfer leadership to';

/**
 * Checks whether the leader has assigned new roles, and the remaining members have applied them.
 * @param previousHeartbeat the leaving member's `lastHeartbeat` when it announced that it leaves. The leader writes a
 *   newer one together with the new roles
 */
function isVoteTransferred({ members }: ClusterContents, name: string, previousHeartbeat: number): boolean {
  const stayingMembers = members.filter((other) => other.name !== name && !other.isLeaving);
  const hasLeaderReassigned = members.some((other) => other.name === name && other.lastHeartbeat !== previousHeartbeat);
  const hasRemainingVoter = stayingMembers.some(({ role }) => role === 'voter');
  const areVotesAsAssigned = stayingMembers.every(
    ({ role: actualRole, assignedRole }) => (actualRole === 'voter') === (assignedRole === 'voter'),
  );
  return hasLeaderReassigned && hasRemainingVoter && areVotesAsAssigned;
}

/** The backup exists by the time that `cluster remove` returns, whereas the node is only reset after its response. */
export async function leaveWithBackup(localMember: LocalMember): Promise<void> {
  await localMember.leave();
  await backUpNode(localMember.paths);
}

/**
 * Removes the member with this name from the MicroOVN cluster. There are three cases:
 * - This node was already removed by force while it was unreachable. It may only name itself, and is then cleaned up.
 * - The name is that of this node, which transfers its vote and leaves.
 * - The name is that of another node, which is told to transfer its vote and leave.
 * @param force whether to remove the member even if it fails to do so. For an unresponsive member, its record and its
 *   vote are then removed, but not its OVN servers and its chassis
 * @returns whether this node has left
 */
export async function removeMember(localMember: LocalMember, name: string, force: boolean): Promise<boolean> {
  const contents = await localMember.database.waitForContents();
  if (localMember.wasRemovedByForce) {
    if (name !== localMember.identity.name) throw createForciblyRemovedError(localMember.identity.name);
    await leaveWithBackup(localMember);
    return true;
  }
  const target = contents.members.find((other) => other.name === name);
  if (target === undefined) throw new DaemonApiError(404, `No remote exists with the given name "${name}"`);
  if (contents.members.length === 1) throw new DaemonApiError(400, 'Cannot leave a cluster with 1 members');
  if (!contents.members.some((other) => other !== target && other.role !== 'PENDING'))
    throw new DaemonApiError(400, 'Cannot remove cluster members, there are no remaining non-pending members');
  if (name === localMember.identity.name) {
    await transferVote(localMember).catch((error: unknown) => {
      if (!force) throw error;
      writeDaemonLog(`remove: ${name} by force: ${describeThrownValue(error)}`);
    });
    await leaveWithBackup(localMember);
    return true;
  }
  try {
    const path = '/core/internal/hooks/pre-remove';
    await localMember.callMember(target.address, {
      method: 'POST',
      path,
      connectTimeoutMs: 3000,
      responseTimeoutMs: LEAVE_TIMEOUT_MS,
    });
  } catch (error) {
    if (!force) throw new DaemonApiError(500, describeThrownValue(error));
    writeDaemonLog(`remove: ${name} by force: ${describeThrownValue(error)}`);
    await localMember.database.transactOnContents(() => [deleteMember(name)]);
    if (target.role === 'voter' && localMember.server.mode === 'raft')
      await localMember.server.kickMember(target.address);
  }
  // Wait until this node sees that the record is gone.
  await localMember.database.waitFor(
    (currentContents) => (currentContents.members.some((other) => other.name === name) ? null : true),
    10_000,
    'context deadline exceeded',
  );
  return false;
}
