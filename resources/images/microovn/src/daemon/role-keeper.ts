import type { LocalMember } from './local-member.ts';
import { updateMember } from './operations.ts';
import { describeThrownValue } from './refusal.ts';
import type { AssignedMemberRole } from './roles.ts';
import type { ClusterMemberRow, ClusterContents } from './cluster-contents.ts';
import { log } from './log.ts';

const RETRY_DELAY_MS = 3000;
const POLL_INTERVAL_MS = 1000;
/** How long a server that has just started can take to connect, in ms: several election timers. */
const CONTACT_TIMEOUT_MS = 5000;

/**
 * Applies the database role (voter, stand-by or spare) that the leader assigned to this MicroOVN member, and records it
 * once it is in effect.
 */
export class RoleKeeper {
  #running = false;
  #again = false;
  #stopped = false;
  #retry: NodeJS.Timeout | null = null;
  readonly #pollTimer: NodeJS.Timeout;

  constructor(private readonly member: LocalMember) {
    member.database.onChange(() => void this.#run());
    // Poll this node's own server, which can become ready later than another without any event. Only a session with it
    // shows whether this node leads.
    this.#pollTimer = setInterval(() => {
      const { database, server } = this.member;
      if (!database.usesLocal && server.mode === 'raft')
        void server.isConnected().then((is) => is && !this.#stopped && database.reselect());
    }, POLL_INTERVAL_MS);
    this.#pollTimer.unref();
  }

  stop(): void {
    this.#stopped = true;
    clearInterval(this.#pollTimer);
    if (this.#retry !== null) clearTimeout(this.#retry);
  }

  async #run(): Promise<void> {
    this.#again = true;
    if (this.#running) return;
    this.#running = true;
    while (this.#again && !this.#stopped) {
      this.#again = false;
      const snapshot = this.member.database.snapshot;
      const ownRecord = snapshot?.members.find(({ name }) => name === this.member.identity.name);
      if (snapshot === null || ownRecord === undefined || ownRecord.assignment === null) continue;
      try {
        await this.#become(ownRecord.assignment, ownRecord, snapshot);
      } catch (error) {
        log(`role: ${ownRecord.assignment}: ${describeThrownValue(error)}`);
        this.#scheduleRetry();
      }
    }
    this.#running = false;
  }

  async #become(role: AssignedMemberRole, ownRecord: ClusterMemberRow, snapshot: ClusterContents): Promise<void> {
    const { server, database } = this.member;
    const voters = snapshot.members.filter((other) => other.role === 'voter' && other.name !== ownRecord.name);
    const addresses = voters.map(({ address }) => address);
    switch (role) {
      case 'voter': {
        const votes = server.mode === 'raft' && (ownRecord.role === 'voter' || (await server.isConnected()));
        if (!votes) {
          // Without another voter, this would create a separate database.
          if (addresses.length === 0) return;
          log(`role: becomes a voter beside ${addresses.join(', ')}`);
          await server.join(ownRecord.address, addresses);
          database.reselect();
        }
        break;
      }
      case 'stand-by':
        if (server.mode === 'raft') await this.#giveUpVote();
        if (addresses.length > 0) await server.relay(addresses);
        break;
      case 'spare':
        if (server.mode === 'raft') await this.#giveUpVote();
        else if (server.mode === 'relay') await server.stop();
        break;
    }
    if (ownRecord.role !== role) {
      log(`role: is ${role} now`);
      await database.change(() => [updateMember(ownRecord.name, { role })]);
    }
  }

  /**
   * Gives up the vote. A server that was removed while it was away is not connected, and need not leave. But a
   * server that only needs longer to connect must leave properly, because one of two voters cannot continue
   * alone.
   */
  async #giveUpVote(): Promise<void> {
    const { server, database } = this.member;
    log('role: gives up its vote');
    try {
      await server.waitUntilConnected(CONTACT_TIMEOUT_MS);
      await server.leave();
    } catch (error) {
      log(`role: its server was removed already: ${describeThrownValue(error)}`);
      await server.stop();
    }
    database.reselect();
  }

  #scheduleRetry(): void {
    if (this.#retry !== null) clearTimeout(this.#retry);
    this.#retry = setTimeout(() => void this.#run(), RETRY_DELAY_MS);
  }
}
