import type { Millis } from '../../../../shared/model/observed.ts';
import type { ServerEndpoint, TestClient } from '../../../core/recipes/test-client.ts';
import { ServerSession } from './server-session.ts';
import { defaultWriteIntervalMs } from '../write-history.ts';

/**
 * A server with a request pending for this long is tried after the others. Otherwise writes would wait for a frozen
 * former primary.
 */
const slowResponseMs = defaultWriteIntervalMs / 2;
/** A server that refused a write is tried after the others for this long. */
const refusalPenaltyMs = 1000;
/** The minimum time between new sessions to one address while reconnecting is throttled. */
const reconnectIntervalMs = 1000;
/**
 * The maximum number of sessions to one address that wait for their first response. One is opened per write interval,
 * so this covers one second.
 */
const maxConnectingSessions = 5;

const isVirtualAddress = ({ node }: ServerEndpoint): boolean => node === null;

/**
 * Whether a session's server forwards requests to the leader (`forwarder`) or only serves reads (`copy`). Reconnecting
 * to such a server does not help: it waits for its leader on any session, so more sessions only lengthen its queue.
 */
const dependsOnLeader = ({ role }: ServerSession): boolean => role === 'forwarder' || role === 'copy';

interface ConnectionOptions {
  readonly client: TestClient;
  /** Whether the writer has sent its first write. */
  readonly hasWritten: () => boolean;
  /** Called whenever a session changes state. */
  readonly onChange: () => void;
  /** `leads`: the server has become the leader of its cluster. `closed`: a session to it has ended. */
  readonly onServerEvent: (event: 'leads' | 'closed', address: ServerEndpoint, at: Millis) => void;
  /** Called repeatedly while an address has no working session. */
  readonly onUnresponsive: (address: ServerEndpoint) => void;
  /** Called when a server becomes writable, whether it is clustered or standalone. */
  readonly onWritableServer: () => void;
}

/**
 * The connection pool of a trial's `SeriesWriter`, the test client that follows the leader. It holds a session (a
 * connection) to every server address, reconnects quickly after a fault, and chooses the servers to write to.
 * - An address either belongs to one node, or is *virtual* and moves between nodes.
 * - A session is *open* once its server has responded, and *stalled* while a request on it is overdue.
 * - A server is *clustered* if it reports a role in a cluster, such as `leader` or `follower`. Otherwise it is
 *   *standalone*, like the servers of an active-backup pair.
 * - A server is *writable* (it has `writableSince`) if its role can receive writes. A standalone server always is,
 *   because only its refusal of a write shows that it is a backup.
 */
export class WriterConnections {
  /** An address has several sessions only until one of them gets a response. */
  readonly #sessionsByAddress = new Map<ServerEndpoint, ServerSession[]>();
  readonly #lastDialledAt = new Map<ServerEndpoint, Millis>();
  /** The address of the standalone server that accepted the last write, or null if that server was clustered. */
  #lastAcceptingAddress: ServerEndpoint | null = null;
  #reportedWritableSessions = new Set<ServerSession>();
  #isClosed = false;

  constructor(private readonly options: ConnectionOptions) {}

  listSessions(): readonly ServerSession[] {
    return [...this.#sessionsByAddress.values()].flat();
  }

  /** Opens a session to each address that has no working one. Call it every {@link defaultWriteIntervalMs}. */
  connect(): void {
    const { client } = this.options;
    const hasWritableServer = this.#hasWritableServer();
    for (const address of client.addresses) {
      const sessions = (this.#sessionsByAddress.get(address) ?? []).filter(({ hasEnded }) => !hasEnded);
      this.#sessionsByAddress.set(address, sessions);
      if (sessions.some((session) => this.#isWorking(session))) continue;
      this.options.onUnresponsive(address);
      if (!this.#shouldDial(address, sessions, hasWritableServer)) continue;
      const connectingSessions = sessions.filter(({ isOpen }) => !isOpen);
      const [oldestConnecting] = connectingSessions;
      if (connectingSessions.length >= maxConnectingSessions) oldestConnecting?.close();
      this.#lastDialledAt.set(address, Date.now());
      sessions.push(this.#dial(address));
    }
  }

  /**
   * Whether a session makes another one to its address unnecessary. A stalled one does not, because after a virtual
   * address has moved, old sessions hang while new ones work. For the exception, see {@link dependsOnLeader}.
   */
  #isWorking(session: ServerSession): boolean {
    return session.isOpen && (dependsOnLeader(session) || !this.#isStalled(session));
  }

  /**
   * Whether to open a new session now, to an address whose sessions are all stalled or still connecting. Normally yes:
   * after an address has moved, a later session can succeed while an earlier one hangs. But each session costs a
   * process and a handshake, so there are fewer in three cases:
   * - Another server takes the writes: one per {@link reconnectIntervalMs}.
   * - A clustered server stalls: the same. Its cluster probably has no leader, so a new session would stall too.
   * - Nothing has been written yet: one at a time. There is no hurry, and on a busy machine they would delay each
   *   other.
   */
  #shouldDial(address: ServerEndpoint, sessions: readonly ServerSession[], hasWritableServer: boolean): boolean {
    const isClusteredServerStalled = sessions.some((session) => session.isOpen && session.isClustered);
    const wasDialledRecently = Date.now() - (this.#lastDialledAt.get(address) ?? 0) < reconnectIntervalMs;
    if ((hasWritableServer || isClusteredServerStalled) && wasDialledRecently) return false;
    const isConnecting = sessions.some(({ isOpen }) => !isOpen);
    return this.options.hasWritten() || !isConnecting;
  }

  /**
   * Returns the sessions to try for a write, in order. If all writable ones are stalled, the list begins with the
   * sessions to virtual addresses that are still connecting. The next node that gets such an address then receives the
   * write immediately.
   */
  listWriteTargets(): readonly ServerSession[] {
    const candidates = this.#rankWritableSessions();
    if (candidates.some((session) => !this.#isStalled(session))) return candidates;
    const connectingSessions = this.options.client.addresses.flatMap((address) => {
      const session = this.#sessionsByAddress.get(address)?.findLast(({ isOpen, hasEnded }) => !isOpen && !hasEnded);
      return isVirtualAddress(address) && session !== undefined ? [session] : [];
    });
    return [...connectingSessions, ...candidates];
  }

  /**
   * Returns the idle sessions to followers while no server accepts writes, so that the writer can probe whether one has
   * become leader.
   */
  listSessionsToProbe(): readonly ServerSession[] {
    if (this.#hasWritableServer()) return [];
    const isIdle = ({ oldestPendingAt, lastRequestAt }: ServerSession) =>
      oldestPendingAt === null && Date.now() - lastRequestAt >= reconnectIntervalMs;
    return this.listSessions().filter((session) => session.isOpen && session.role === 'follower' && isIdle(session));
  }

  /** Records that a server has accepted a write, so that it is preferred for the next one. */
  recordAcceptedWrite({ address, isClustered }: ServerSession): void {
    this.#lastAcceptingAddress = isClustered ? null : address;
  }

  close(): void {
    this.#isClosed = true;
    for (const session of this.listSessions()) session.close();
  }

  #hasWritableServer(): boolean {
    return this.#rankWritableSessions().some((session) => !this.#isStalled(session));
  }

  /**
   * Opens a session, and reports its changes. When its server first responds, it closes the replaceable sessions to the
   * same address.
   */
  #dial(address: ServerEndpoint): ServerSession {
    const { client } = this.options;
    let wasOpen = false;
    const session: ServerSession = new ServerSession(client, address, () => {
      if (session.isOpen && !wasOpen) {
        wasOpen = true;
        for (const other of this.#sessionsByAddress.get(address) ?? [])
          if (other !== session && this.#isReplaceable(other)) other.close();
      }
      if (session.hasEnded && wasOpen && !this.#isClosed)
        this.options.onServerEvent('closed', address, session.endedAt ?? Date.now());
      this.#reportIfNewlyWritable(session);
      this.options.onChange();
    });
    return session;
  }

  /** Reports once that a server has become writable. */
  #reportIfNewlyWritable(session: ServerSession): void {
    const isWritable = session.writableSince !== null;
    if (!isWritable) {
      this.#reportedWritableSessions.delete(session);
      return;
    }
    if (this.#reportedWritableSessions.has(session)) return;
    this.#reportedWritableSessions.add(session);
    if (session.role === 'leader') this.options.onServerEvent('leads', session.address, session.writableSince ?? 0);
    this.options.onWritableServer();
  }

  /**
   * Whether a newer session to the same address may replace this one. Closing a session fails its pending writes, so it
   * normally stays until a request has timed out. On a virtual address, a stall is enough: if the address has moved, no
   * response will ever come.
   */
  #isReplaceable(session: ServerSession): boolean {
    if (!session.isOpen) return true;
    const isStandaloneOnVirtualAddress = !session.isClustered && isVirtualAddress(session.address);
    return isStandaloneOnVirtualAddress ? this.#isStalled(session) : session.hasTimedOut;
  }

  /** Whether a request has had no response for at least `thresholdMs`, or the last one timed out. */
  #isStalled({ oldestPendingAt, hasTimedOut }: ServerSession, thresholdMs: Millis = defaultWriteIntervalMs): boolean {
    return hasTimedOut || (oldestPendingAt !== null && Date.now() - oldestPendingAt >= thresholdMs);
  }

  /**
   * Returns the sessions to writable servers, best first: responsive ones, then those that refused recently, then slow
   * ones. Within a group, the server that accepted the last write comes first, then the newest leader. That way, a
   * promoted server does not lose its writes to the frozen old primary when both are slow.
   */
  #rankWritableSessions(): readonly ServerSession[] {
    const now = Date.now();
    const getPenalty = (session: ServerSession) => {
      const hasRefusedRecently =
        session.lastWriteRefusedAt !== null && now - session.lastWriteRefusedAt < refusalPenaltyMs;
      const isSlow = this.#isStalled(session, slowResponseMs);
      return (hasRefusedRecently ? 1 : 0) + (isSlow ? 2 : 0);
    };
    const acceptedLastWrite = (session: ServerSession) => Number(session.address === this.#lastAcceptingAddress);
    return this.listSessions()
      .filter(({ writableSince }) => writableSince !== null)
      .toSorted(
        (a, b) =>
          getPenalty(a) - getPenalty(b) ||
          acceptedLastWrite(b) - acceptedLastWrite(a) ||
          (b.writableSince ?? 0) - (a.writableSince ?? 0),
      );
  }
}
