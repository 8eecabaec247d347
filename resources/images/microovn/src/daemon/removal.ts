import type { LocalMember } from './local-member.ts';
import { deleteMember, updateMember } from './operations.ts';
import { createForciblyRemovedError, DaemonApiError, describeThrownValue } from './refusal.ts';
import type { ClusterContents } from './cluster-contents.ts';
import { writeDaemonLog } from './log.ts';

const LEAVE_TIMEOUT_MS = 60_000;
const VOTE_TRANSFER_TIMEOUT_MS = 20_000;
const PROBE_TIMEOUT_MS = 2000;

/**
 * Prepares this member to leave, by waiting until the cluster database no longer needs its vote.
 * The member marks itself as `leaving`. The leader then assigns the roles as if this member were already gone, and this
 * function waits until those roles are in effect. For example, if one member remains, it has to become the voter. If
 * two remain, one of them has to give up its vote, because a cluster of two has only one voter.
 * @throws DaemonApiError `Found no voters to transfer leadership to` if no other member can take over, in which case
 *   this member stays
 */
export async function transferVote(member: LocalMember): Promise<void> {
  // Only a Raft server has a vote.
  if (member.server.mode !== 'raft') return;
  const { name } = member.identity;
  const { database } = member;
  const others = (await database.ready()).members.filter((other) => other.name !== name);
  const responses = await Promise.all(others.map((other) => member.isResponsive(other, PROBE_TIMEOUT_MS)));
  if (!responses.includes(true)) throw new DaemonApiError(500, NO_VOTERS_MESSAGE);
  let previousHeartbeat = 0;
  await database.change((snapshot) => {
    previousHeartbeat = member.getOwnRow(snapshot).lastHeartbeat;
    return [updateMember(name, { leaving: true })];
  });
  try {
    await database.waitFor(
      (current) => (isVoteTransferred(current, name, previousHeartbeat) ? true : null),
      VOTE_TRANSFER_TIMEOUT_MS,
      NO_VOTERS_MESSAGE,
    );
  } catch (error) {
    await database
      .change(() => [updateMember(name, { leaving: false })])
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
  const staying = members.filter((other) => other.name !== name && !other.leaving);
  const hasLeaderReassigned = members.some((other) => other.name === name && other.lastHeartbeat !== previousHeartbeat);
  const hasRemainingVoter = staying.some(({ role }) => role === 'voter');
  // `assignment` is the role that the leader wants, and `role` is the one in effect.
  const areVotesAsAssigned = staying.every(({ role, assignment }) => (role === 'voter') === (assignment === 'voter'));
  return hasLeaderReassigned && hasRemainingVoter && areVotesAsAssigned;
}

/**
 * Removes a member from the MicroOVN cluster. There are three cases:
 * - This node was already removed by force while it was unreachable. It can only remove itself, which cleans it up.
 * - The member is this node, which transfers its vote and leaves.
 * - The member is another node, which is asked to do the same.
 * @param force whether to remove the member even if that fails. For an unresponsive member, its record and its vote are
 *   then removed, but not its OVN servers and its chassis.
 * @returns whether this node has left
 */
export async function removeMember(member: LocalMember, name: string, force: boolean): Promise<boolean> {
  const snapshot = await member.database.ready();
  if (member.wasRemovedByForce) {
    if (name !== member.identity.name) throw createForciblyRemovedError(member.identity.name);
    await member.leave();
    return true;
  }
  const target = snapshot.members.find((other) => other.name === name);
  if (target === undefined) throw new DaemonApiError(404, `No remote exists with the given name "${name}"`);
  if (snapshot.members.length === 1) throw new DaemonApiError(400, 'Cannot leave a cluster with 1 members');
  if (!snapshot.members.some((other) => other !== target && other.role !== 'PENDING'))
    throw new DaemonApiError(400, 'Cannot remove cluster members, there are no remaining non-pending members');
  if (name === member.identity.name) {
    await transferVote(member).catch((error: unknown) => {
      if (!force) throw error;
      writeDaemonLog(`remove: ${name} by force: ${describeThrownValue(error)}`);
    });
    await member.leave();
    return true;
  }
  try {
    const path = '/core/internal/hooks/pre-remove';
    await member.callMember(target.address, {
      method: 'POST',
      path,
      connectTimeoutMs: 3000,
      responseTimeoutMs: LEAVE_TIMEOUT_MS,
    });
  } catch (error) {
    if (!force) throw new DaemonApiError(500, describeThrownValue(error));
    writeDaemonLog(`remove: ${name} by force: ${describeThrownValue(error)}`);
    await member.database.change(() => [deleteMember(name)]);
    if (target.role === 'voter' && member.server.mode === 'raft') await member.server.kickMember(target.address);
  }
  // Wait until this node sees that the record is gone.
  await member.database.waitFor(
    (current) => (current.members.some((other) => other.name === name) ? null : true),
    10_000,
    'context deadline exceeded',
  );
  return false;
}
