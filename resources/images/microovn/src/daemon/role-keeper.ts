import type { LocalMember } from './local-member.ts';
import { updateMember } from './operations.ts';
import { wordsOf } from './refusal.ts';
import type { Assignment } from './roles.ts';
import type { Member, Snapshot } from './snapshot.ts';
import { log } from './log.ts';

const RETRY = 3000;
const LOOK = 1000;
/** How long a server that has just started can take to connect, in ms: several election timers. */
const CONTACT_LIMIT = 5000;

/** Applies the role that the leader assigned to this member, and records it when it is done. */
export class RoleKeeper {
  #running = false;
  #again = false;
  #stopped = false;
  #retry: NodeJS.Timeout | null = null;
  readonly #look: NodeJS.Timeout;

  constructor(private readonly member: LocalMember) {
    member.database.onChange(() => void this.#run());
    // The node's own server can become ready later than another one, without an event. Only the own server
    // shows whether this node leads.
    this.#look = setInterval(() => {
      const { database, server } = this.member;
      if (!database.usesLocal && server.mode === 'raft')
        void server.isConnected().then((is) => is && !this.#stopped && database.reselect());
    }, LOOK);
    this.#look.unref();
  }

  stop(): void {
    this.#stopped = true;
    clearInterval(this.#look);
    if (this.#retry !== null) clearTimeout(this.#retry);
  }

  async #run(): Promise<void> {
    this.#again = true;
    if (this.#running) return;
    this.#running = true;
    while (this.#again && !this.#stopped) {
      this.#again = false;
      const snapshot = this.member.database.snapshot;
      const mine = snapshot?.members.find(({ name }) => name === this.member.identity.name);
      if (snapshot === null || mine === undefined || mine.assignment === null) continue;
      try {
        await this.#become(mine.assignment, mine, snapshot);
      } catch (error) {
        log(`role: ${mine.assignment}: ${wordsOf(error)}`);
        this.#later();
      }
    }
    this.#running = false;
  }

  async #become(role: Assignment, mine: Member, snapshot: Snapshot): Promise<void> {
    const { server, database } = this.member;
    const voters = snapshot.members.filter((other) => other.role === 'voter' && other.name !== mine.name);
    const addresses = voters.map(({ address }) => address);
    switch (role) {
      case 'voter': {
        const votes = server.mode === 'raft' && (mine.role === 'voter' || (await server.isConnected()));
        if (!votes) {
          // Without another voter, this would create a separate database.
          if (addresses.length === 0) return;
          log(`role: becomes a voter beside ${addresses.join(', ')}`);
          await server.join(mine.address, addresses);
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
    if (mine.role !== role) {
      log(`role: is ${role} now`);
      await database.change(() => [updateMember(mine.name, { role })]);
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
      await server.connected(CONTACT_LIMIT);
      await server.leave();
    } catch (error) {
      log(`role: its server was removed already: ${wordsOf(error)}`);
      await server.stop();
    }
    database.reselect();
  }

  #later(): void {
    if (this.#retry !== null) clearTimeout(this.#retry);
    this.#retry = setTimeout(() => void this.#run(), RETRY);
  }
}
