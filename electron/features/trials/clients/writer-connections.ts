import type { Millis } from '../../../../shared/model/observed.ts';
import type { ServerEndpoint, TestClient } from '../../../core/recipes/test-client.ts';
import { ServerSession } from './server-session.ts';
import { defaultWriteIntervalMs } from '../write-history.ts';

/**
 * If a server has not responded for this long, other servers are tried first. Otherwise writes would wait for the
 * former active server.
 */
const slowResponseMs = defaultWriteIntervalMs / 2;
/** A server that refused a write is tried after the others for this long. */
const refusalPenaltyMs = 1000;
/**
 * The interval for reconnecting to an unresponsive server while another server accepts writes or the cluster has no
 * leader.
 */
const reconnectIntervalMs = 1000;
/**
 * The maximum number of connections to one address that wait for their first response. One is opened with each write,
 * so this is a second's worth.
 */
const maxPendingConnections = 5;

interface ConnectionOptions {
  readonly client: TestClient;
  /** Whether the writer has sent its first write. */
  readonly hasWritten: () => boolean;
  /** Called whenever a connection changes state. */
  readonly onChange: () => void;
  /** Reports a server event. `leads`: a cluster has a new leader. `closed`: a connection ended. */
  readonly onServer: (what: 'leads' | 'closed', remote: ServerEndpoint, at: Millis) => void;
  /** Called while an address has no working connection. */
  readonly onUnresponsive: (remote: ServerEndpoint) => void;
  /** Called when a server becomes a target for writes, whether it is clustered or standalone. */
  readonly onLeader: () => void;
}

/**
 * The connection pool of a trial's `SeriesWriter`, the test client that follows the leader. It keeps a connection (a
 * session) to every server address (a remote), reconnects quickly after a fault, and chooses the servers to write to.
 * - An address belongs either to a fixed node, or to none (`node` is null), like a virtual address that moves between
 *   nodes.
 * - A session is `open` once its server has responded, and *stalled* while a request on it is overdue.
 * - A server is *clustered* if it is a member of a cluster, and *standalone* otherwise.
 */
export class WriterConnections {
  /** The current connections to each address. There are several only until one of them responds. */
  readonly #sessions = new Map<ServerEndpoint, ServerSession[]>();
  readonly #lastDialledAt = new Map<ServerEndpoint, Millis>();
  /** The standalone server that accepted the last write, or null if that server was clustered. */
  #lastAcceptingRemote: ServerEndpoint | null = null;
  #reportedLeaders = new Set<ServerSession>();
  #closed = false;

  constructor(private readonly options: ConnectionOptions) {}

  all(): readonly ServerSession[] {
    return [...this.#sessions.values()].flat();
  }

  /** Connects to each address that has no working connection. Call it every {@link defaultWriteIntervalMs}. */
  connect(): void {
    const { client } = this.options;
    const hasWritableServer = this.#hasWritableServer();
    for (const remote of client.remotes) {
      const sessions = (this.#sessions.get(remote) ?? []).filter(({ ended }) => !ended);
      this.#sessions.set(remote, sessions);
      // Do not reconnect to a server that forwards requests (`forwarder`) or only serves reads (`copy`). Such a server
      // waits for its leader on any connection, so more connections would only add reads to its queue.
      if (sessions.some((session) => session.open && (session.role === 'forwarder' || session.role === 'copy')))
        continue;
      // After a virtual address has moved, new connections get responses but old ones hang, so a stalled connection
      // does not count as working.
      if (sessions.some((session) => session.open && !this.#isStalled(session))) continue;
      this.options.onUnresponsive(remote);
      // Normally dial on every call, because a later connection can succeed while an earlier one still waits for an
      // address that has moved. Throttle in two cases. First, if another server accepts writes. Second, if the cluster
      // has no leader: its servers then stall although their connections work, and each new connection costs a node a
      // process and a handshake.
      const isStalledWithoutLeader = sessions.some((session) => session.open && session.isClustered);
      const wasDialledRecently = Date.now() - (this.#lastDialledAt.get(remote) ?? 0) < reconnectIntervalMs;
      if ((hasWritableServer || isStalledWithoutLeader) && wasDialledRecently) continue;
      const connectingSessions = sessions.filter(({ open }) => !open);
      // Before the first write there is no hurry, and on a busy machine several connections would delay each other.
      if (!this.options.hasWritten() && connectingSessions.length > 0) continue;
      if (connectingSessions.length >= maxPendingConnections) connectingSessions[0]?.close();
      this.#lastDialledAt.set(remote, Date.now());
      sessions.push(this.#dial(remote));
    }
  }

  /**
   * Returns the connections to try for a write, in order. If all writable ones are stalled, the list begins with the
   * connections to virtual addresses that are still being opened. The next node that gets such an address then receives
   * the write immediately.
   */
  listWriteTargets(): readonly ServerSession[] {
    const candidates = this.#rankWritableSessions();
    if (candidates.some((session) => !this.#isStalled(session))) return candidates;
    const connectingSessions = this.options.client.remotes.flatMap((remote) => {
      const session = this.#sessions.get(remote)?.findLast(({ open, ended }) => !open && !ended);
      const isVirtualAddress = remote.node === null;
      return isVirtualAddress && session !== undefined ? [session] : [];
    });
    return [...connectingSessions, ...candidates];
  }

  /**
   * Returns the idle connections to followers while no server accepts writes, so that the writer can probe whether one
   * has become leader.
   */
  listSessionsToProbe(): readonly ServerSession[] {
    if (this.#hasWritableServer()) return [];
    const isIdle = ({ oldestPendingAt, lastRequestAt }: ServerSession) =>
      oldestPendingAt === null && Date.now() - lastRequestAt >= reconnectIntervalMs;
    return this.all().filter((session) => session.open && session.role === 'follower' && isIdle(session));
  }

  /** Records that a server has accepted a write, so that it is preferred for the next one. */
  recordAcceptedWrite({ remote, isClustered }: ServerSession): void {
    this.#lastAcceptingRemote = isClustered ? null : remote;
  }

  close(): void {
    this.#closed = true;
    for (const session of this.all()) session.close();
  }

  #hasWritableServer(): boolean {
    return this.#rankWritableSessions().some((session) => !this.#isStalled(session));
  }

  /**
   * Opens a session. When its server first responds, it closes the other sessions to that address that it can replace.
   * It also reports the end of its connection, and its server becoming leader.
   */
  #dial(remote: ServerEndpoint): ServerSession {
    const { client } = this.options;
    let wasOpen = false;
    const session: ServerSession = new ServerSession(client, remote, () => {
      if (session.open && !wasOpen) {
        wasOpen = true;
        for (const other of this.#sessions.get(remote) ?? [])
          if (other !== session && this.#isReplaceable(other)) other.close();
      }
      if (session.ended && wasOpen && !this.#closed)
        this.options.onServer('closed', remote, session.endedAt ?? Date.now());
      this.#reportNewLeader(session);
      this.options.onChange();
    });
    return session;
  }

  /** Reports each new leader once. */
  #reportNewLeader(session: ServerSession): void {
    const isWritable = session.writableSince !== null;
    if (!isWritable) {
      this.#reportedLeaders.delete(session);
      return;
    }
    if (this.#reportedLeaders.has(session)) return;
    this.#reportedLeaders.add(session);
    if (session.role === 'leader') this.options.onServer('leads', session.remote, session.writableSince ?? 0);
    this.options.onLeader();
  }

  /**
   * Whether a newer connection to the same address may replace this one. A node that is only slow, or waits for a
   * leader, can still respond, and closing its connection would fail the pending writes. A stalled connection to an
   * address that has moved never responds.
   */
  #isReplaceable(session: ServerSession): boolean {
    if (!session.open) return true;
    const isMovableAddress = !session.isClustered && session.remote.node === null;
    return isMovableAddress ? this.#isStalled(session) : session.isUnresponsive;
  }

  /** Whether a request has had no response for at least `thresholdMs`, or the last one timed out. */
  #isStalled(
    { oldestPendingAt, isUnresponsive }: ServerSession,
    thresholdMs: Millis = defaultWriteIntervalMs,
  ): boolean {
    return isUnresponsive || (oldestPendingAt !== null && Date.now() - oldestPendingAt >= thresholdMs);
  }

  /**
   * Returns the writable servers, best first: responsive ones, then those that refused recently, then slow ones (see
   * `slowResponseMs`). Within a rank, the server that accepted the last write comes first, then the newest leader.
   * Without the preference for the last accepting server, a promoted server that is slow for a moment would lose its
   * writes to the frozen old primary.
   */
  #rankWritableSessions(): readonly ServerSession[] {
    const now = Date.now();
    const getPenalty = (session: ServerSession) => {
      const hasRefusedRecently = session.refusedAt !== null && now - session.refusedAt < refusalPenaltyMs;
      const isSlow = this.#isStalled(session, slowResponseMs);
      return (hasRefusedRecently ? 1 : 0) + (isSlow ? 2 : 0);
    };
    const acceptedLastWrite = (session: ServerSession) => Number(session.remote === this.#lastAcceptingRemote);
    return this.all()
      .filter(({ writableSince }) => writableSince !== null)
      .toSorted(
        (a, b) =>
          getPenalty(a) - getPenalty(b) ||
          acceptedLastWrite(b) - acceptedLastWrite(a) ||
          (b.writableSince ?? 0) - (a.writableSince ?? 0),
      );
  }
}
