import { toRaftAddress } from './cluster-server.ts';
import type { OvsdbOperation } from './transaction.ts';
import type { LocalMember } from './local-member.ts';
import { deleteMember, deleteExpiredTokens, updateMember } from './operations.ts';
import { describeThrownValue } from './refusal.ts';
import { type AssignedMemberRole, assignRoles, type RoleCandidate } from './roles.ts';
import type { ClusterMemberRow, ClusterContents } from './cluster-contents.ts';
import { writeDaemonLog } from './log.ts';
import { stretchTimeout } from '../load.ts';

const INTERVAL_MS = 10_000;
const PROBE_TIMEOUT_MS = 2000;
/** The delay until the next round if a joining member did not respond. */
const RETRY_DELAY_MS = 1000;
/** A member counts as offline after missing this many rounds in a row. A node restarts in less than two rounds. */
const MAX_MISSED_ROUNDS = 2;
/** A node that has not finished its join, and does not respond, is removed after this time. */
const PENDING_TIMEOUT_MS = 60_000;

/**
 * The heartbeat of the MicroOVN cluster, which keeps the members' database roles (voter, stand-by, spare) up to date.
 * It runs on the member whose server leads the cluster database.
 * A member's *assignment* (`assignedRole`, stored in the column `assignment`) is the role that it should have. Its
 * `role` is the one in effect, which is `PENDING` for a new member. Usually the leader only records the assignment. The
 * member then applies it, and updates its own `role`.
 * Each *round* probes all members, removes the Raft servers that must not vote, and records the new assignments. A
 * *regular* round runs every 10 s, and an extra one when a member joins, starts or leaves. Only regular rounds count
 * towards a member's missed rounds.
 */
export class Heartbeat {
  readonly #missedRoundsByMember = new Map<string, number>();
  /** The addresses of the Raft servers that belonged to no voter in the previous regular round. */
  #previousStrayAddresses: ReadonlySet<string> = new Set();
  #membershipSignature = '';
  #isRoundRunning = false;
  #requestedRound: 'regular' | 'extra' | null = null;
  #isStopped = false;
  #retryTimer: NodeJS.Timeout | null = null;
  readonly #regularTimer: NodeJS.Timeout;

  constructor(private readonly localMember: LocalMember) {
    localMember.database.onChange(() => this.#onDatabaseChange());
    this.#regularTimer = setInterval(() => void this.#requestRound('regular'), INTERVAL_MS);
    this.#regularTimer.unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#regularTimer);
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
  }

  /** Starts a round if this member leads and the membership has changed since the last check. */
  #onDatabaseChange(): void {
    const { isLeader, contents } = this.localMember.database;
    if (!isLeader || contents === null) {
      this.#membershipSignature = '';
      this.#missedRoundsByMember.clear();
      return;
    }
    const signature = contents.members
      .map(({ name, startedAtMs, isLeaving }) => `${name} ${startedAtMs} ${isLeaving}`)
      .join(',');
    if (signature === this.#membershipSignature) return;
    this.#membershipSignature = signature;
    void this.#requestRound('extra');
  }

  /** Runs a round. Those that are requested meanwhile follow it as one round, which is regular if any of them is. */
  async #requestRound(kind: 'regular' | 'extra'): Promise<void> {
    if (this.#requestedRound !== 'regular') this.#requestedRound = kind;
    if (this.#isRoundRunning) return;
    this.#isRoundRunning = true;
    while (this.#requestedRound !== null && !this.#isStopped) {
      const isRegularRound = this.#requestedRound === 'regular';
      this.#requestedRound = null;
      try {
        await this.#runRound(isRegularRound);
      } catch (error) {
        writeDaemonLog(`heartbeat: ${describeThrownValue(error)}`);
      }
    }
    this.#isRoundRunning = false;
  }

  async #runRound(isRegularRound: boolean): Promise<void> {
    const { database, identity } = this.localMember;
    const initialContents = database.contents;
    if (!database.isLeader || initialContents === null) return;
    const respondingNames = new Set<string>();
    await Promise.all(
      initialContents.members.map(async (other) => {
        if (await this.localMember.isResponsive(other, PROBE_TIMEOUT_MS)) respondingNames.add(other.name);
      }),
    );
    for (const { name } of initialContents.members) {
      if (respondingNames.has(name)) this.#missedRoundsByMember.delete(name);
      else if (isRegularRound) this.#missedRoundsByMember.set(name, (this.#missedRoundsByMember.get(name) ?? 0) + 1);
    }
    if (this.#isStopped || !database.isLeader) return;
    await this.#removeServers(database.contents ?? initialContents, respondingNames, isRegularRound);
    await database.transactOnContents((contents) => this.#planUpdates(contents, respondingNames, identity.name));
    // On a busy machine, a joining member can miss its first round. It should not have to wait for the next
    // regular one.
    const hasUnresponsiveNewMember = initialContents.members.some(
      ({ name, role }) => role === 'PENDING' && !respondingNames.has(name),
    );
    if (hasUnresponsiveNewMember) this.#scheduleRetry();
  }

  #scheduleRetry(): void {
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#retryTimer = setTimeout(() => void this.#requestRound('extra'), RETRY_DELAY_MS);
    this.#retryTimer.unref();
  }

  /**
   * Whether a member responded in this round, or has missed too few rounds to count as offline. A new member must have
   * responded.
   */
  #isOnline(member: ClusterMemberRow, respondingNames: ReadonlySet<string>): boolean {
    if (respondingNames.has(member.name)) return true;
    return member.role !== 'PENDING' && (this.#missedRoundsByMember.get(member.name) ?? 0) < MAX_MISSED_ROUNDS;
  }

  /**
   * Computes the role that each member should have. A leaving member that still responds is left out, so that its vote
   * goes to another member before it leaves. That vote must go to a member that works now, so no missed round is
   * tolerated meanwhile.
   */
  #computeAssignments(
    contents: ClusterContents,
    respondingNames: ReadonlySet<string>,
  ): ReadonlyMap<string, AssignedMemberRole> {
    const stayingMembers = contents.members.filter(({ name, isLeaving }) => !isLeaving || !respondingNames.has(name));
    const isMemberLeaving = stayingMembers.length < contents.members.length;
    const candidates = stayingMembers.map((member): RoleCandidate => ({
      name: member.name,
      // A new member that is still applying its first assignment counts as having that role.
      role: member.role === 'PENDING' ? (member.assignedRole ?? 'PENDING') : member.role,
      online: isMemberLeaving ? respondingNames.has(member.name) : this.#isOnline(member, respondingNames),
    }));
    return assignRoles(candidates, this.localMember.identity.name);
  }

  /**
   * Returns the database operations that record the result of a round: the heartbeat times and the new assignments.
   * They also delete expired join tokens, and nodes that fell silent during their join.
   */
  #planUpdates(
    contents: ClusterContents,
    respondingNames: ReadonlySet<string>,
    ownName: string,
  ): readonly OvsdbOperation[] {
    const now = Date.now();
    const assignments = this.#computeAssignments(contents, respondingNames);
    const updates = contents.members.flatMap((member) => {
      // The role stays `PENDING` beyond the end of the join, until the member has responded and taken its assignment.
      const isJoining = member.role === 'PENDING' && (member.plannedServices.length > 0 || member.startedAtMs === 0);
      const hasJoinTimedOut =
        isJoining &&
        !respondingNames.has(member.name) &&
        Math.max(member.joinedAtMs, member.lastHeartbeat) < now - stretchTimeout(PENDING_TIMEOUT_MS);
      if (hasJoinTimedOut) return [deleteMember(member.name)];
      const assignment = assignments.get(member.name);
      const changedColumns: { [column: string]: string | number } = {};
      if (respondingNames.has(member.name)) changedColumns['last_heartbeat'] = now;
      if (assignment !== undefined && assignment !== member.assignedRole) changedColumns['assignment'] = assignment;
      if (
        assignment !== undefined &&
        member.role !== assignment &&
        takesEffectAtOnce(member, assignment, respondingNames, ownName)
      )
        changedColumns['role'] = assignment;
      return Object.keys(changedColumns).length === 0 ? [] : [updateMember(member.name, changedColumns)];
    });
    return [deleteExpiredTokens(now), ...updates];
  }

  /**
   * Removes from Raft the servers of unresponsive members that lose their vote, since they cannot leave by themselves.
   * A regular round also repairs differences between Raft's servers and the voters in the members' table.
   */
  async #removeServers(
    contents: ClusterContents,
    respondingNames: ReadonlySet<string>,
    isRegularRound: boolean,
  ): Promise<void> {
    const { server, database } = this.localMember;
    const assignments = this.#computeAssignments(contents, respondingNames);
    for (const other of contents.members) {
      const losesVote = other.role === 'voter' && assignments.get(other.name) !== 'voter';
      if (losesVote && !respondingNames.has(other.name)) {
        writeDaemonLog(`heartbeat: ${other.name} is offline and loses its vote`);
        await server.kickMember(other.address);
      }
    }
    if (!isRegularRound) return;
    const serverAddresses = await server.listRaftAddresses();
    const voters = contents.members.filter((other) => other.assignedRole === 'voter' || other.role === 'voter');
    await this.#removeStrayServers(serverAddresses, voters);
    const votersWithoutServer = voters.filter(
      ({ name, role, address }) =>
        role === 'voter' && assignments.get(name) === 'voter' && !serverAddresses.includes(toRaftAddress(address)),
    );
    // Someone has removed these voters' servers by hand. Their assignment stays `voter`, so recording the role `spare`
    // makes them join Raft again.
    if (votersWithoutServer.length > 0)
      await database.transactOnContents(() =>
        votersWithoutServer.map((other) => updateMember(other.name, { role: 'spare' })),
      );
  }

  /** Removes each *stray* Raft server, which belongs to no voter, once it is seen in two regular rounds in a row. */
  async #removeStrayServers(serverAddresses: readonly string[], voters: readonly ClusterMemberRow[]): Promise<void> {
    const voterAddresses = new Set(voters.map((voter) => toRaftAddress(voter.address)));
    const strayAddresses = serverAddresses.filter((address) => !voterAddresses.has(address));
    for (const address of strayAddresses) {
      if (!this.#previousStrayAddresses.has(address)) continue;
      writeDaemonLog(`heartbeat: ${address} belongs to no voter and is removed`);
      await this.localMember.server.kickServer(address);
    }
    this.#previousStrayAddresses = new Set(strayAddresses);
  }
}

/** Whether an assignment needs no action by the member, so that the leader records it as the member's `role` too. */
function takesEffectAtOnce(
  member: ClusterMemberRow,
  assignment: AssignedMemberRole,
  respondingNames: ReadonlySet<string>,
  leaderName: string,
): boolean {
  const isLeaderThatAlreadyVotes = assignment === 'voter' && member.name === leaderName;
  const isNewSpareWithoutReplica = assignment === 'spare' && member.role === 'PENDING' && member.assignedRole === null;
  // The leader has removed this member's server earlier in the round.
  const isVoterRemovedFromRaft = assignment !== 'voter' && member.role === 'voter' && !respondingNames.has(member.name);
  return isLeaderThatAlreadyVotes || isNewSpareWithoutReplica || isVoterRemovedFromRaft;
}
