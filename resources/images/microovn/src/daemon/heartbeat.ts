import { toRaftAddress } from './cluster-server.ts';
import type { OvsdbOperation } from './transaction.ts';
import type { LocalMember } from './local-member.ts';
import { deleteMember, deleteExpiredTokens, updateMember } from './operations.ts';
import { describeThrownValue } from './refusal.ts';
import { type AssignedMemberRole, assignRoles, type RoleCandidate } from './roles.ts';
import type { ClusterMemberRow, ClusterContents } from './cluster-contents.ts';
import { writeDaemonLog } from './log.ts';

const INTERVAL_MS = 10_000;
const PROBE_TIMEOUT_MS = 2000;
/** The delay until the next round if a joining member did not respond. */
const RETRY_DELAY_MS = 1000;
/** A member counts as offline after missing this many rounds in a row. A node restarts in less than two rounds. */
const MAX_MISSED_ROUNDS = 2;
/** A new member that never responds is removed after this time. */
const PENDING_TIMEOUT_MS = 60_000;

/**
 * The heartbeat of the MicroOVN cluster, which keeps the members' database roles (voter, stand-by, spare) up to date.
 * It runs on the member whose server leads the cluster database.
 *
 * Each *round* probes all members, removes Raft servers that must not vote, and then records the new roles and deletes
 * expired tokens. A *regular* round runs every 10 s. An extra round runs when a member joins, starts or leaves. Only
 * regular rounds count towards a member's missed rounds.
 *
 * A member's `assignment` is the role that it should have. Its `role` is the one in effect, which is `PENDING` for a
 * new member. Each member applies its own assignment, and then updates its `role`.
 */
export class Heartbeat {
  readonly #missedRoundsByMember = new Map<string, number>();
  /** The addresses of the Raft servers that belonged to no voter in the previous regular round. */
  #previousStrayAddresses: ReadonlySet<string> = new Set();
  #membershipSignature = '';
  #isRoundRunning = false;
  #isRoundRequested = false;
  #isStopped = false;
  #retryTimer: NodeJS.Timeout | null = null;
  readonly #regularTimer: NodeJS.Timeout;

  constructor(private readonly localMember: LocalMember) {
    localMember.database.onChange(() => this.#onDatabaseChange());
    this.#regularTimer = setInterval(() => void this.#requestRound(/* isRegularRound */ true), INTERVAL_MS);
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
    void this.#requestRound(/* isRegularRound */ false);
  }

  /** Runs a round. If one is already running, the new one follows it. */
  async #requestRound(isRegularRound: boolean): Promise<void> {
    this.#isRoundRequested = true;
    if (this.#isRoundRunning) return;
    this.#isRoundRunning = true;
    while (this.#isRoundRequested && !this.#isStopped) {
      this.#isRoundRequested = false;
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
    const initialSnapshot = database.contents;
    if (!database.isLeader || initialSnapshot === null) return;
    const respondingNames = new Set<string>();
    await Promise.all(
      initialSnapshot.members.map(async (other) => {
        if (await this.localMember.isResponsive(other, PROBE_TIMEOUT_MS)) respondingNames.add(other.name);
      }),
    );
    for (const { name } of initialSnapshot.members) {
      if (respondingNames.has(name)) this.#missedRoundsByMember.delete(name);
      else if (isRegularRound) this.#missedRoundsByMember.set(name, (this.#missedRoundsByMember.get(name) ?? 0) + 1);
    }
    if (this.#isStopped || !database.isLeader) return;
    await this.#removeServers(database.contents ?? initialSnapshot, respondingNames, isRegularRound);
    await database.transactOnContents((snapshot) => this.#planUpdates(snapshot, respondingNames, identity.name));
    // On a busy machine, a joining member can miss its first round. It should not have to wait for the next
    // regular one.
    const hasUnresponsiveNewMember = initialSnapshot.members.some(
      ({ name, role }) => role === 'PENDING' && !respondingNames.has(name),
    );
    if (hasUnresponsiveNewMember) this.#scheduleRetry();
  }

  #scheduleRetry(): void {
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#retryTimer = setTimeout(() => void this.#requestRound(/* isRegularRound */ false), RETRY_DELAY_MS);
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
   * Computes the role that each member should have. A member that is leaving and still responds is treated as already
   * gone. While such a member exists, another member only counts as online if it responded in this round.
   */
  #computeAssignments(
    snapshot: ClusterContents,
    respondingNames: ReadonlySet<string>,
  ): ReadonlyMap<string, AssignedMemberRole> {
    const stayingMembers = snapshot.members.filter(({ name, isLeaving }) => !isLeaving || !respondingNames.has(name));
    const isMemberLeaving = stayingMembers.length < snapshot.members.length;
    const candidates = stayingMembers.map((member): RoleCandidate => ({
      name: member.name,
      // A new member that is still applying its first assignment counts as having that role.
      role: member.role === 'PENDING' ? (member.assignedRole ?? 'PENDING') : member.role,
      online: isMemberLeaving ? respondingNames.has(member.name) : this.#isOnline(member, respondingNames),
    }));
    return assignRoles(candidates, this.localMember.identity.name);
  }

  /**
   * Returns the database operations that record the result of a round: the heartbeat times, the new assignments, and
   * the deletion of new members that never responded.
   */
  #planUpdates(
    snapshot: ClusterContents,
    respondingNames: ReadonlySet<string>,
    ownName: string,
  ): readonly OvsdbOperation[] {
    const now = Date.now();
    const assignments = this.#computeAssignments(snapshot, respondingNames);
    const updates = snapshot.members.flatMap((member) => {
      const hasJoinTimedOut =
        member.role === 'PENDING' && !respondingNames.has(member.name) && member.joinedAtMs < now - PENDING_TIMEOUT_MS;
      if (hasJoinTimedOut) return [deleteMember(member.name)];
      const assignment = assignments.get(member.name);
      const changedColumns: { [column: string]: string | number } = {};
      if (respondingNames.has(member.name)) changedColumns['last_heartbeat'] = now;
      if (assignment !== undefined && assignment !== member.assignedRole) changedColumns['assignment'] = assignment;
      // In three cases the role takes effect without any action by the member.
      const isLeaderThatAlreadyVotes = assignment === 'voter' && member.name === ownName;
      const isNewSpareWithoutReplica =
        assignment === 'spare' && member.role === 'PENDING' && member.assignedRole === null;
      const isVoterRemovedFromRaft =
        assignment !== 'voter' && member.role === 'voter' && !respondingNames.has(member.name);
      const takesEffectAtOnce = isLeaderThatAlreadyVotes || isNewSpareWithoutReplica || isVoterRemovedFromRaft;
      if (assignment !== undefined && takesEffectAtOnce && member.role !== assignment)
        changedColumns['role'] = assignment;
      return Object.keys(changedColumns).length === 0 ? [] : [updateMember(member.name, changedColumns)];
    });
    return [deleteExpiredTokens(now), ...updates];
  }

  /**
   * Removes the Raft servers of offline members that lose their vote. A regular round also reconciles Raft's servers
   * with the voters.
   */
  async #removeServers(
    snapshot: ClusterContents,
    respondingNames: ReadonlySet<string>,
    isRegularRound: boolean,
  ): Promise<void> {
    const { server, database } = this.localMember;
    const assignments = this.#computeAssignments(snapshot, respondingNames);
    for (const other of snapshot.members) {
      const losesVote = other.role === 'voter' && assignments.get(other.name) !== 'voter';
      if (losesVote && !respondingNames.has(other.name)) {
        writeDaemonLog(`heartbeat: ${other.name} is offline and loses its vote`);
        await server.kickMember(other.address);
      }
    }
    if (!isRegularRound) return;
    const serverAddresses = await server.listRaftAddresses();
    const voters = snapshot.members.filter((other) => other.assignedRole === 'voter' || other.role === 'voter');
    const voterAddresses = new Set(voters.map((other) => toRaftAddress(other.address)));
    const strayAddresses = serverAddresses.filter((address) => !voterAddresses.has(address));
    // Remove a server that belongs to no voter only when it is seen in two rounds in a row.
    for (const address of strayAddresses) {
      if (!this.#previousStrayAddresses.has(address)) continue;
      writeDaemonLog(`heartbeat: ${address} belongs to no voter and is removed`);
      await server.kickServer(address);
    }
    this.#previousStrayAddresses = new Set(strayAddresses);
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
}
