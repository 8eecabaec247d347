import type { Millis } from '../../../../../shared/model/observed.ts';
import type { ClusterStatus, ListedServer } from './cluster-status.ts';

/**
 * A problem that the leader reports about another server: no messages arrive from it, or its replica does not catch up.
 */
export type FollowerProblem = 'unreachable' | 'behind';

/**
 * How long a problem must persist to be confirmed. A leader that was briefly busy reports all followers as unreachable,
 * and replicating a write over a slow link takes seconds.
 */
const confirmationDelayMs: Readonly<Record<FollowerProblem, Millis>> = { unreachable: 300, behind: 5000 };

/**
 * The interval between two polls of the leader: while all is well, and while a problem is unconfirmed.
 *
 * The values let the headline change within 2 s after a follower fails. With an election timer of 1 s, a follower is
 * *late* after 0.4 s without a message, and *unreachable* after 1 s. If a poll finds a follower late, the next poll is
 * timed for the 1 s mark. In the worst case, a poll comes just before the follower is late, so the next poll comes at
 * 0.4 + 0.9 = 1.3 s. The problem is then confirmed at 1.6 s.
 *
 * With a longer election timer, this takes longer. A server that hangs is still noticed in time, by
 * `serverInactivityProbe` in `database-server.ts`.
 */
const leaderPollIntervalMs = { healthy: 900, unconfirmed: 320 };

interface ReportedProblem {
  readonly problem: FollowerProblem;
  readonly since: Millis;
  /** The index of the follower's last log entry at the time `since`. If it increases, the follower is not stuck. */
  readonly matchIndex: number | null;
}

/**
 * Tracks what the leader of a Raft database reports about the other servers. A server can respond on its own socket,
 * describe itself as a healthy member, and still be unable to acknowledge a single entry, e.g. because its disk is full
 * or the network drops its packets.
 */
export class LeaderView {
  /** The server id and term of the leader that made the reports. Empty if there is none. */
  #leadership = '';
  /** When the last recorded status was read. */
  #lastReadAt: Millis = 0;
  #linkDelayMs = 0;
  #nextPollDelayMs = leaderPollIntervalMs.healthy;
  readonly #problemsByServer = new Map<string, ReportedProblem>();

  /**
   * Records a status of the leader: updates the problem of each follower, and chooses when to poll the leader next. A
   * problem's timer restarts if the kind of problem changes, or the follower's log grows. A status that was already
   * recorded is ignored.
   * @param readAt when the status was read
   * @param linkDelayMs the time that slow links add to a round trip
   */
  record(status: ClusterStatus, readAt: Millis, linkDelayMs = 0): void {
    const leadership = `${status.serverId} ${status.term}`;
    if (leadership !== this.#leadership) this.reset();
    if (readAt === this.#lastReadAt) return;
    this.#leadership = leadership;
    this.#lastReadAt = readAt;
    this.#linkDelayMs = linkDelayMs;
    const followers = status.servers.filter(({ id }) => id !== status.serverId);
    for (const server of followers) {
      const problem = findProblem(server, status);
      const previousReport = this.#problemsByServer.get(server.id);
      if (problem === null) this.#problemsByServer.delete(server.id);
      else if (previousReport?.problem !== problem || previousReport.matchIndex !== server.matchIndex)
        this.#problemsByServer.set(server.id, { problem, since: readAt, matchIndex: server.matchIndex });
    }
    const timesUntilUnreachableMs = followers.map((server) => getTimeUntilUnreachableMs(server, status));
    this.#nextPollDelayMs = Math.min(
      this.hasUnconfirmedProblem ? leaderPollIntervalMs.unconfirmed : leaderPollIntervalMs.healthy,
      ...timesUntilUnreachableMs,
    );
  }

  /** Forgets all reports. Called when there is no leader, or a new one. */
  reset(): void {
    this.#leadership = '';
    this.#lastReadAt = 0;
    this.#nextPollDelayMs = leaderPollIntervalMs.healthy;
    this.#problemsByServer.clear();
  }

  /** Returns the confirmed problem of a server, or null if there is none. */
  getProblem(serverId: string): FollowerProblem | null {
    const reported = this.#problemsByServer.get(serverId);
    return reported !== undefined && this.#isConfirmed(reported) ? reported.problem : null;
  }

  /**
   * Whether the leader reports a server as unreachable, even if that is unconfirmed, and the server has not responded
   * to Quorate either since that report began.
   * @param respondedAt when the server last responded to Quorate
   */
  isUnreachableAndUnresponsive(serverId: string, respondedAt: Millis): boolean {
    const reported = this.#problemsByServer.get(serverId);
    return reported?.problem === 'unreachable' && respondedAt < reported.since;
  }

  /** Whether the leader reports no problem, not even an unconfirmed one. */
  get hasNoProblems(): boolean {
    return this.#problemsByServer.size === 0;
  }

  /** Whether a problem is new and may still pass. */
  get hasUnconfirmedProblem(): boolean {
    return [...this.#problemsByServer.values()].some((reported) => !this.#isConfirmed(reported));
  }

  /** The time from the last status to the next poll. */
  get nextPollDelayMs(): number {
    return this.#nextPollDelayMs;
  }

  #isConfirmed({ problem, since }: ReportedProblem): boolean {
    // Allow for two round trips over slow links, because TCP can need a second one before it sends more.
    return this.#lastReadAt - since >= confirmationDelayMs[problem] + 2 * this.#linkDelayMs;
  }
}

/**
 * Returns the time without a message after which a follower is late. Followers respond to the leader three times per
 * election timer (raft.c, `raft_reset_ping_timer`).
 */
const getLateThresholdMs = ({ electionTimerMs }: ClusterStatus) => 0.4 * (electionTimerMs ?? 1000);
const getUnreachableThresholdMs = ({ electionTimerMs }: ClusterStatus) => Math.max(electionTimerMs ?? 0, 1000);

/**
 * Returns the time since the leader's last message from a server. It is capped at the time since the election, before
 * which the leader had no reason to hear from the others.
 */
function getTimeSinceMessageMs(
  { lastMessageAgeMs: sinceLastMessageMs }: ListedServer,
  { ledFor: sinceElectionMs }: ClusterStatus,
): number {
  return Math.min(sinceLastMessageMs ?? Number.POSITIVE_INFINITY, sinceElectionMs ?? 0);
}

/**
 * Returns the time until a late server counts as unreachable. It is infinite if the server is not late, or already
 * unreachable.
 */
function getTimeUntilUnreachableMs(server: ListedServer, status: ClusterStatus): number {
  const sinceMessageMs = getTimeSinceMessageMs(server, status);
  const remainingMs = getUnreachableThresholdMs(status) - sinceMessageMs;
  const marginMs = 10;
  const isLate = sinceMessageMs > getLateThresholdMs(status);
  return isLate && remainingMs >= 0 ? remainingMs + marginMs : Number.POSITIVE_INFINITY;
}

/** Returns a follower's problem according to one status of the leader, or null. */
function findProblem(server: ListedServer, status: ClusterStatus): FollowerProblem | null {
  if (getTimeSinceMessageMs(server, status) > getUnreachableThresholdMs(status)) return 'unreachable';
  const { matchIndex: followerLastIndex } = server;
  const { lastIndex: leaderLastIndex } = status;
  const isBehind = followerLastIndex !== null && leaderLastIndex !== null && followerLastIndex < leaderLastIndex;
  return isBehind ? 'behind' : null;
}
