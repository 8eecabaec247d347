import { toRaftAddress } from './cluster-server.ts';
import type { Operation } from './transaction.ts';
import type { LocalMember } from './local-member.ts';
import { deleteMember, purgeTokens, updateMember } from './operations.ts';
import { describeThrownValue } from './refusal.ts';
import { type AssignedMemberRole, assignRoles, type RoleCandidate } from './roles.ts';
import type { ClusterMemberRow, ClusterContents } from './cluster-contents.ts';
import { log } from './log.ts';

const INTERVAL_MS = 10_000;
const PROBE_TIMEOUT_MS = 2000;
/** The delay until the next round if a joining member did not respond. */
const RETRY_DELAY_MS = 1000;
/** A member counts as offline after missing this many rounds in a row. Restarting a node takes less than two. */
const MAX_MISSED_ROUNDS = 2;
/** A new member that never responds is removed after this time. */
const PENDING_TIMEOUT_MS = 60_000;

/**
 * The heartbeat of the MicroOVN cluster: probes all members, assigns their database roles, and deletes expired tokens.
 * It runs on the member whose server leads the database, every 10 s, and immediately when a member joins, starts or
 * leaves.
 */
export class Heartbeat {
  readonly #missed = new Map<string, number>();
  /** Raft servers that did not belong to a voter in the previous round. */
  #strays: ReadonlySet<string> = new Set();
  #signature = '';
  #running = false;
  #again = false;
  #stopped = false;
  #retry: NodeJS.Timeout | null = null;
  readonly #tick: NodeJS.Timeout;

  constructor(private readonly member: LocalMember) {
    member.database.onChange(() => this.#onDatabaseChange());
    this.#tick = setInterval(() => void this.#run(true), INTERVAL_MS);
    this.#tick.unref();
  }

  stop(): void {
    this.#stopped = true;
    clearInterval(this.#tick);
    if (this.#retry !== null) clearTimeout(this.#retry);
  }

  /** Starts a round if this member leads and the membership has changed since the last check. */
  #onDatabaseChange(): void {
    const { leads, snapshot } = this.member.database;
    if (!leads || snapshot === null) {
      this.#signature = '';
      this.#missed.clear();
      return;
    }
    const signature = snapshot.members.map(({ name, started, leaving }) => `${name} ${started} ${leaving}`).join(',');
    if (signature === this.#signature) return;
    this.#signature = signature;
    void this.#run(false);
  }

  async #run(isTick: boolean): Promise<void> {
    this.#again = true;
    if (this.#running) return;
    this.#running = true;
    while (this.#again && !this.#stopped) {
      this.#again = false;
      try {
        await this.#round(isTick);
      } catch (error) {
        log(`heartbeat: ${describeThrownValue(error)}`);
      }
    }
    this.#running = false;
  }

  async #round(isTick: boolean): Promise<void> {
    const { database, identity } = this.member;
    const initialSnapshot = database.snapshot;
    if (!database.leads || initialSnapshot === null) return;
    const responded = new Set<string>();
    await Promise.all(
      initialSnapshot.members.map(async (other) => {
        if (await this.member.isResponsive(other, PROBE_TIMEOUT_MS)) responded.add(other.name);
      }),
    );
    for (const { name } of initialSnapshot.members) {
      if (responded.has(name)) this.#missed.delete(name);
      else if (isTick) this.#missed.set(name, (this.#missed.get(name) ?? 0) + 1);
    }
    if (this.#stopped || !database.leads) return;
    await this.#removeServers(database.snapshot ?? initialSnapshot, responded, isTick);
    await database.change((snapshot) => this.#planUpdates(snapshot, responded, identity.name));
    // On a busy machine, a joining member can miss its first round. It should not have to wait for the next
    // regular one.
    if (initialSnapshot.members.some(({ name, role }) => role === 'PENDING' && !responded.has(name)))
      this.#scheduleRetry();
  }

  #scheduleRetry(): void {
    if (this.#retry !== null) clearTimeout(this.#retry);
    this.#retry = setTimeout(() => void this.#run(false), RETRY_DELAY_MS);
    this.#retry.unref();
  }

  #isOnline(member: ClusterMemberRow, responded: ReadonlySet<string>): boolean {
    if (responded.has(member.name)) return true;
    return member.role !== 'PENDING' && (this.#missed.get(member.name) ?? 0) < MAX_MISSED_ROUNDS;
  }

  /** Assigns the roles as if leaving members were already gone. */
  #roles(snapshot: ClusterContents, responded: ReadonlySet<string>): ReadonlyMap<string, AssignedMemberRole> {
    const staying = snapshot.members.filter(({ name, leaving }) => !leaving || !responded.has(name));
    const isMemberLeaving = staying.length < snapshot.members.length;
    const candidates = staying.map((member): RoleCandidate => ({
      name: member.name,
      role: member.role === 'PENDING' ? (member.assignment ?? 'PENDING') : member.role,
      online: isMemberLeaving ? responded.has(member.name) : this.#isOnline(member, responded),
    }));
    return assignRoles(candidates, this.member.identity.name);
  }

  /** Returns the database operations that record the result of a round. */
  #planUpdates(snapshot: ClusterContents, responded: ReadonlySet<string>, self: string): readonly Operation[] {
    const now = Date.now();
    const roles = this.#roles(snapshot, responded);
    const updates = snapshot.members.flatMap((member) => {
      if (member.role === 'PENDING' && !responded.has(member.name) && member.joined < now - PENDING_TIMEOUT_MS)
        return [deleteMember(member.name)];
      const assignment = roles.get(member.name);
      const row: { [column: string]: string | number } = {};
      if (responded.has(member.name)) row['last_heartbeat'] = now;
      if (assignment !== undefined && assignment !== member.assignment) row['assignment'] = assignment;
      // In these cases the role takes effect without any action by the member: the leader already votes, a new spare
      // has no replica, and a member that lost its vote while offline has nothing to give up.
      const isDone =
        (assignment === 'voter' && member.name === self) ||
        (assignment === 'spare' && member.role === 'PENDING' && member.assignment === null) ||
        (assignment !== 'voter' && member.role === 'voter' && !responded.has(member.name));
      if (assignment !== undefined && isDone && member.role !== assignment) row['role'] = assignment;
      return Object.keys(row).length === 0 ? [] : [updateMember(member.name, row)];
    });
    return [purgeTokens(now), ...updates];
  }

  /**
   * Removes the Raft servers of members that are gone or replaced, and makes voters rejoin whose server was removed by
   * hand.
   */
  async #removeServers(snapshot: ClusterContents, responded: ReadonlySet<string>, isTick: boolean): Promise<void> {
    const { server, database } = this.member;
    const roles = this.#roles(snapshot, responded);
    for (const other of snapshot.members) {
      if (other.role === 'voter' && roles.get(other.name) !== 'voter' && !responded.has(other.name)) {
        log(`heartbeat: ${other.name} is offline and loses its vote`);
        await server.kick(other.address);
      }
    }
    if (!isTick) return;
    const servers = await server.servers();
    const voters = snapshot.members.filter((other) => other.assignment === 'voter' || other.role === 'voter');
    const voterAddresses = new Set(voters.map((other) => toRaftAddress(other.address)));
    const strays = servers.filter((address) => !voterAddresses.has(address));
    for (const address of strays) {
      if (!this.#strays.has(address)) continue;
      log(`heartbeat: ${address} belongs to no voter and is removed`);
      await server.kickServer(address);
    }
    this.#strays = new Set(strays);
    const votersWithoutServer = voters.filter(
      ({ name, role, address }) =>
        role === 'voter' && roles.get(name) === 'voter' && !servers.includes(toRaftAddress(address)),
    );
    if (votersWithoutServer.length > 0)
      await database.change(() => votersWithoutServer.map((other) => updateMember(other.name, { role: 'spare' })));
  }
}
