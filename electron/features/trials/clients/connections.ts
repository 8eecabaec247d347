import type { Millis } from '../../../../shared/model/observed.ts';
import type { Remote, TestClient } from '../../../core/recipes/test-client.ts';
import { ServerSession } from './server-session.ts';
import { usualPace } from '../history.ts';

/**
 * If a server has not responded for this long, in ms, other servers are tried first. Otherwise writes would
 * wait for the old active server.
 */
const slowAfter = usualPace / 2;
/** A server that refused a write is tried last for this long, in ms. */
const refusalTime = 1000;
/**
 * How often to reconnect to a silent server, in ms, while another server accepts writes or the cluster has no
 * leader.
 */
const reconnectInterval = 1000;
/**
 * How many connections to one address can wait for a first response. One is opened with each write, so this is
 * a second's worth.
 */
const maxWaiting = 5;

interface ConnectionOptions {
  readonly client: TestClient;
  /** Whether the writer has sent its first write. */
  readonly hasWritten: () => boolean;
  /** Called after each change of a connection. */
  readonly onChange: () => void;
  /** `leads`: a cluster has a new leader. `closed`: a connection ended. */
  readonly onServer: (what: 'leads' | 'closed', remote: Remote, at: Millis) => void;
  /** Called while an address has no working connection. */
  readonly onSilent: (remote: Remote) => void;
  /** Called when a server becomes a target for writes, with or without a cluster. */
  readonly onLeader: () => void;
}

/** Keeps the writer connected to every server, and chooses the servers to write to. */
export class Connections {
  /** The newest connections to each address. More than one only until one of them responds. */
  readonly #sessions = new Map<Remote, ServerSession[]>();
  readonly #dialled = new Map<Remote, Millis>();
  /** The server without a cluster that accepted the last write. */
  #accepting: Remote | null = null;
  #led = new Set<ServerSession>();
  #closed = false;

  constructor(private readonly options: ConnectionOptions) {}

  all(): readonly ServerSession[] {
    return [...this.#sessions.values()].flat();
  }

  /** Connects to each address that has no working connection. Call it every {@session usualPace} ms. */
  connect(): void {
    const { client } = this.options;
    const writable = this.#isWritable();
    for (const remote of client.remotes) {
      const sessions = (this.#sessions.get(remote) ?? []).filter(({ ended }) => !ended);
      this.#sessions.set(remote, sessions);
      // A forwarder waits for its leader on any connection. More of them would only add reads to its queue.
      if (sessions.some((session) => session.open && (session.role === 'forwarder' || session.role === 'copy')))
        continue;
      // After an address has moved, it responds to new connections, but old ones hang.
      if (sessions.some((session) => session.open && !this.#hangs(session))) continue;
      this.options.onSilent(remote);
      // A later connection can succeed while an earlier one still waits for an address that has moved. Without
      // a leader, no server of a cluster responds. Its connection still works, and each new one costs its node
      // a process and a handshake.
      const leaderless = sessions.some((session) => session.open && session.isClustered);
      if ((writable || leaderless) && Date.now() - (this.#dialled.get(remote) ?? 0) < reconnectInterval) continue;
      const waiting = sessions.filter(({ open }) => !open);
      // Before the first write there is no hurry, and on a busy machine several connections would delay each other.
      if (!this.options.hasWritten() && waiting.length > 0) continue;
      if (waiting.length >= maxWaiting) waiting[0]?.close();
      this.#dialled.set(remote, Date.now());
      sessions.push(this.#dial(remote));
    }
  }

  /**
   * The connections to send a write to. If clients only know one address and it does not respond, the write
   * also goes to a connection that is still being opened, so that the next node with this address receives it
   * immediately.
   */
  targets(): readonly ServerSession[] {
    const candidates = this.#candidates();
    if (candidates.some((session) => !this.#hangs(session))) return candidates;
    const made = this.options.client.remotes.flatMap((remote) => {
      const session = this.#sessions.get(remote)?.findLast(({ open, ended }) => !open && !ended);
      return remote.node !== null || session === undefined ? [] : [session];
    });
    return [...made, ...candidates];
  }

  /** While no server takes writes, the connections to followers that have not been used for a while. */
  toProbe(): readonly ServerSession[] {
    if (this.#isWritable()) return [];
    const isIdle = ({ waitsSince, askedAt }: ServerSession) =>
      waitsSince === null && Date.now() - askedAt >= reconnectInterval;
    return this.all().filter((session) => session.open && session.role === 'follower' && isIdle(session));
  }

  /** Remembers that a server has accepted a write. */
  accepted({ remote, isClustered }: ServerSession): void {
    this.#accepting = isClustered ? null : remote;
  }

  close(): void {
    this.#closed = true;
    for (const session of this.all()) session.close();
  }

  #isWritable(): boolean {
    return this.#candidates().some((session) => !this.#hangs(session));
  }

  #dial(remote: Remote): ServerSession {
    const { client } = this.options;
    let wasOpen = false;
    const session: ServerSession = new ServerSession(client, remote, () => {
      if (session.open && !wasOpen) {
        wasOpen = true;
        for (const other of this.#sessions.get(remote) ?? [])
          if (other !== session && this.#isDead(other)) other.close();
      }
      if (session.ended && wasOpen && !this.#closed)
        this.options.onServer('closed', remote, session.endedAt ?? Date.now());
      this.#updateRole(session);
      this.options.onChange();
    });
    return session;
  }

  /** Reports each new leader once. */
  #updateRole(session: ServerSession): void {
    const leads = session.writableSince !== null;
    if (!leads) {
      this.#led.delete(session);
      return;
    }
    if (this.#led.has(session)) return;
    this.#led.add(session);
    if (session.role === 'leader') this.options.onServer('leads', session.remote, session.writableSince ?? 0);
    this.options.onLeader();
  }

  /**
   * Whether a newer connection can replace this one. A node that is only slow, or waits for a leader, can still
   * respond, and closing its connection would fail the writes on it. An address that has moved cannot.
   */
  #isDead(session: ServerSession): boolean {
    return (
      !session.open || (session.isClustered || session.remote.node !== null ? session.silent : this.#hangs(session))
    );
  }

  /** Whether a request has had no response for longer than `after` ms. */
  #hangs({ waitsSince, silent }: ServerSession, after: Millis = usualPace): boolean {
    return silent || (waitsSince !== null && Date.now() - waitsSince >= after);
  }

  /**
   * The servers to write to, best first: the newest leader, then those that refused recently, then those that
   * do not respond. Among equals the one that accepted the last write comes first: otherwise a promoted
   * server that is slow for a moment would lose its writes to the old one, which is frozen.
   */
  #candidates(): readonly ServerSession[] {
    const now = Date.now();
    const rank = (session: ServerSession) =>
      (session.refusedAt !== null && now - session.refusedAt < refusalTime ? 1 : 0) +
      (this.#hangs(session, slowAfter) ? 2 : 0);
    const accepts = (session: ServerSession) => Number(session.remote === this.#accepting);
    return this.all()
      .filter(({ writableSince }) => writableSince !== null)
      .toSorted(
        (a, b) => rank(a) - rank(b) || accepts(b) - accepts(a) || (b.writableSince ?? 0) - (a.writableSince ?? 0),
      );
  }
}
