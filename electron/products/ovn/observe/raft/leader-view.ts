import type { Millis } from '../../../../../shared/model/observed.ts';
import type { ClusterStatus, ListedServer } from './cluster-status.ts';

/** What the leader reports about another server: no messages arrive from it, or its copy does not catch up. */
export type FollowerProblem = 'unreachable' | 'behind';

/**
 * Milliseconds for which a problem must last: a leader that was busy has old messages from everybody, and replicating a
 * write over a slow link takes seconds.
 */
const confirmed: Readonly<Record<FollowerProblem, Millis>> = { unreachable: 300, behind: 5000 };

/**
 * Milliseconds between two questions to the leader: while all is well, and while a problem is new.
 *
 * At worst a follower falls silent right after a message. If it is already late by {@link lateAfter} at a question, the
 * next one is asked at the moment of {@link silentAfter}. If not, that moment has passed at the next one: 400 + 900 =
 * 1.3 s with an election timer of 1 s. The problem is confirmed 0.3 s later, after 1.6 s. This leaves 0.4 s of the 2 s
 * within which a verdict must change. A longer election timer makes this longer, since followers then send less often.
 * A server that hangs is still noticed in time, by `probe` in `database-server.ts`.
 */
const leaderPace = { calm: 900, doubt: 320 };

interface Reported {
  readonly problem: FollowerProblem;
  readonly since: Millis;
  /** Last log entry of the server at that time. If it increases, the server is not stuck. */
  readonly index: number | null;
}

/**
 * What the leader of a Raft database knows about the other servers. A server can respond on its own socket, describe
 * itself as a healthy member, and still be unable to vote for a single entry, e.g. because its disk is full or the
 * network drops its packets.
 */
export class LeaderView {
  #leadership = '';
  #seenAt: Millis = 0;
  #linkDelay = 0;
  #askAfter = leaderPace.calm;
  readonly #reported = new Map<string, Reported>();

  /**
   * @param status of the leader
   * @param at when it was read
   * @param linkDelay milliseconds that slow links add to a round trip
   */
  see(status: ClusterStatus, at: Millis, linkDelay = 0): void {
    const leadership = `${status.serverId} ${status.term}`;
    if (leadership !== this.#leadership) this.forget();
    if (at === this.#seenAt) return;
    this.#leadership = leadership;
    this.#seenAt = at;
    this.#linkDelay = linkDelay;
    const followers = status.servers.filter(({ id }) => id !== status.serverId);
    for (const server of followers) {
      const problem = problemOf(server, status);
      const before = this.#reported.get(server.id);
      if (problem === null) this.#reported.delete(server.id);
      else if (before?.problem !== problem || before.index !== server.matchIndex)
        this.#reported.set(server.id, { problem, since: at, index: server.matchIndex });
    }
    const due = followers.map((server) => untilSilent(server, status));
    this.#askAfter = Math.min(this.isUnconfirmed ? leaderPace.doubt : leaderPace.calm, ...due);
  }

  /** To be called when there is no leader. */
  forget(): void {
    this.#leadership = '';
    this.#seenAt = 0;
    this.#askAfter = leaderPace.calm;
    this.#reported.clear();
  }

  /** The confirmed problem of a server; null if there is none. */
  problemOf(serverId: string): FollowerProblem | null {
    const reported = this.#reported.get(serverId);
    return reported !== undefined && this.#isConfirmed(reported) ? reported.problem : null;
  }

  /**
   * Whether the leader receives nothing from a server, and the server has not answered Quorate since this was first
   * reported.
   * @param answeredAt when it last answered Quorate
   */
  isMissing(serverId: string, answeredAt: Millis): boolean {
    const reported = this.#reported.get(serverId);
    return reported?.problem === 'unreachable' && answeredAt < reported.since;
  }

  /** The leader reports no problem, not even a new one. */
  get isCalm(): boolean {
    return this.#reported.size === 0;
  }

  /** A problem is new and may pass. */
  get isUnconfirmed(): boolean {
    return [...this.#reported.values()].some((reported) => !this.#isConfirmed(reported));
  }

  /** Milliseconds from the last status to the next question. */
  get askAfter(): number {
    return this.#askAfter;
  }

  #isConfirmed({ problem, since }: Reported): boolean {
    // TCP can need a second round trip before it sends more.
    return this.#seenAt - since >= confirmed[problem] + 2 * this.#linkDelay;
  }
}

/** Followers answer the leader three times in the length of an election timer (raft.c, `raft_reset_ping_timer`). */
const lateAfter = ({ electionTimer }: ClusterStatus) => 0.4 * (electionTimer ?? 1000);
const silentAfter = ({ electionTimer }: ClusterStatus) => Math.max(electionTimer ?? 0, 1000);

/** Milliseconds without a message from a server. Before its election a leader had no reason to hear from the others. */
function silenceOf({ lastMessage }: ListedServer, { ledFor }: ClusterStatus): number {
  return Math.min(lastMessage ?? Number.POSITIVE_INFINITY, ledFor ?? 0);
}

/** Milliseconds until a server that is late counts as silent; infinite if it is not late, or already silent. */
function untilSilent(server: ListedServer, status: ClusterStatus): number {
  const silence = silenceOf(server, status);
  const left = silentAfter(status) - silence;
  return silence > lateAfter(status) && left >= 0 ? left + 10 : Number.POSITIVE_INFINITY;
}

function problemOf(server: ListedServer, status: ClusterStatus): FollowerProblem | null {
  if (silenceOf(server, status) > silentAfter(status)) return 'unreachable';
  const { matchIndex } = server;
  return matchIndex !== null && status.lastIndex !== null && matchIndex < status.lastIndex ? 'behind' : null;
}
