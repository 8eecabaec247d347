import type { LocalMember } from './local-member.ts';
import { updateMember } from './operations.ts';
import { describeThrownValue } from './refusal.ts';
import type { AssignedMemberRole } from './roles.ts';
import type { ClusterMemberRow, ClusterContents } from './cluster-contents.ts';
import { writeDaemonLog } from './log.ts';

const RETRY_DELAY_MS = 3000;
const POLL_INTERVAL_MS = 1000;
/** How long a server that has just started can take to connect, in ms: several election timers. */
const CONNECT_TIMEOUT_MS = 5000;

/**
 * Applies the database role that the leader has assigned to this MicroOVN member (its `assignedRole`), and records it
 * as the member's `role` once it is in effect. Each role needs a different mode of the node's database server: a voter
 * runs a Raft server, a stand-by runs an OVSDB relay (a cache of the voters' data), and a spare runs no server.
 */
export class RoleKeeper {
  #isReconciling = false;
  #isReconcileRequested = false;
  #isStopped = false;
  #retryTimer: NodeJS.Timeout | null = null;
  readonly #pollTimer: NodeJS.Timeout;

  constructor(private readonly member: LocalMember) {
    member.database.onChange(() => void this.#reconcile());
    // The member must use its own node's server, because only that server can say whether this node leads. No event
    // announces that the server is ready, so poll it.
    this.#pollTimer = setInterval(() => {
      const { database, server } = this.member;
      if (!database.usesLocalServer && server.mode === 'raft')
        void server.isConnected().then((isConnected) => {
          if (isConnected && !this.#isStopped) database.reselectServer();
        });
    }, POLL_INTERVAL_MS);
    this.#pollTimer.unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#pollTimer);
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
  }

  /**
   * Applies the current assignment, if there is one. If it is called while it is working, it makes one more pass
   * afterwards.
   */
  async #reconcile(): Promise<void> {
    this.#isReconcileRequested = true;
    if (this.#isReconciling) return;
    this.#isReconciling = true;
    while (this.#isReconcileRequested && !this.#isStopped) {
      this.#isReconcileRequested = false;
      const snapshot = this.member.database.contents;
      const ownRecord = snapshot?.members.find(({ name }) => name === this.member.identity.name);
      if (snapshot === null || ownRecord === undefined || ownRecord.assignedRole === null) continue;
      try {
        await this.#applyRole(ownRecord.assignedRole, ownRecord, snapshot);
      } catch (error) {
        writeDaemonLog(`role: ${ownRecord.assignedRole}: ${describeThrownValue(error)}`);
        this.#scheduleRetry();
      }
    }
    this.#isReconciling = false;
  }

  async #applyRole(role: AssignedMemberRole, ownRecord: ClusterMemberRow, snapshot: ClusterContents): Promise<void> {
    const { server, database } = this.member;
    const otherVoters = snapshot.members.filter((other) => other.role === 'voter' && other.name !== ownRecord.name);
    const voterAddresses = otherVoters.map(({ address }) => address);
    switch (role) {
      case 'voter': {
        const isVotingAlready = server.mode === 'raft' && (ownRecord.role === 'voter' || (await server.isConnected()));
        if (!isVotingAlready) {
          // A join without another voter would create a separate database.
          if (voterAddresses.length === 0) return;
          writeDaemonLog(`role: becomes a voter beside ${voterAddresses.join(', ')}`);
          await server.join(ownRecord.address, voterAddresses);
          database.reselectServer();
        }
        break;
      }
      case 'stand-by':
        if (server.mode === 'raft') await this.#giveUpVote();
        if (voterAddresses.length > 0) await server.runAsRelay(voterAddresses);
        break;
      case 'spare':
        if (server.mode === 'raft') await this.#giveUpVote();
        else if (server.mode === 'relay') await server.stopAndDeleteReplica();
        break;
    }
    if (ownRecord.role !== role) {
      writeDaemonLog(`role: is ${role} now`);
      await database.transactOnContents(() => [updateMember(ownRecord.name, { role })]);
    }
  }

  /**
   * Gives up the vote. A server that is connected to its cluster must leave Raft properly: otherwise it would still
   * count as a voter, and the other of two voters would lose its quorum. A server that does not connect in time is
   * assumed to have been removed while it was offline, and is only stopped.
   */
  async #giveUpVote(): Promise<void> {
    const { server, database } = this.member;
    writeDaemonLog('role: gives up its vote');
    try {
      await server.waitUntilConnected(CONNECT_TIMEOUT_MS);
      await server.leave();
    } catch (error) {
      writeDaemonLog(`role: its server was removed already: ${describeThrownValue(error)}`);
      await server.stopAndDeleteReplica();
    }
    database.reselectServer();
  }

  #scheduleRetry(): void {
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#retryTimer = setTimeout(() => void this.#reconcile(), RETRY_DELAY_MS);
  }
}
