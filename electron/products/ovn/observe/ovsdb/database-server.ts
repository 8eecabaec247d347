import { LabError } from '../../../../../shared/errors.ts';
import type { DatabaseInfo } from '../../../../../shared/model/database.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { isSocketBound } from './bound-sockets.ts';
import { OvsdbMonitors } from './monitors.ts';
import { OvsdbConnection, type InactivityProbe } from './ovsdb-connection.ts';

/** Where the observer finds one of OVN's databases in a node. */
export interface ObservedOvnDatabase extends DatabaseInfo {
  readonly id: 'cluster' | 'nb' | 'sb';
  /** The name of the schema, e.g. `OVN_Northbound`. */
  readonly name: string;
  /** The path of the ovsdb-server's socket. */
  readonly socket: string;
  /** The path of its unixctl (control) socket. */
  readonly controlSocket: string;
  /**
   * The path of the database file. If no server listens, the file shows whether one was stopped or never existed.
   * Without this path, that is not checked.
   */
  readonly file?: string;
  /**
   * The path of a marker file. While it exists, the server has never run, so its database file does not mean that it
   * was stopped.
   */
  readonly unstartedMarkerPath?: string;
  /** A file that overrides that marker, which `systemctl disable` also creates for a server that has run. */
  readonly startedMarkerPath?: string;
  /** A path on the same file system as the database file, for checking free space if `file` is omitted. */
  readonly freeSpacePath?: string;
  /** The runit service of a server in a cluster, with its unit or else the product's command that starts it. */
  readonly service?: { readonly name: string; readonly unit?: string; readonly startCommand?: string };
  /** The path of the server's log. */
  readonly log?: string;
  /** The name of the `ovn-appctl` command in the node, if it differs. */
  readonly appctl?: string;
}

export interface DatabaseServerOptions {
  readonly sockets: NodeSockets;
  readonly node: string;
  readonly database: ObservedOvnDatabase;
  readonly now: () => Millis;
  /** The name of the command that `requestStatus` sends, for messages, e.g. `cluster/status`. */
  readonly pollCommand: string;
  /** The interval between two polls, until {@link DatabaseServer.setPollInterval} changes it. */
  readonly pollIntervalMs: number;
  /** Called when a new session begins, perhaps with a new process. Earlier responses are stale from then on. */
  readonly onSessionOpened: () => void;
  /**
   * Sends the first requests of a session.
   * @throws LabError if there is no response. The session is then closed, and another one opened
   */
  readonly sendFirstRequests: (monitors: OvsdbMonitors) => Promise<void>;
  /** Called when `sendFirstRequests` has succeeded. */
  readonly onReady: () => void;
  /** Sends the status request to the unixctl socket. Never rejects. */
  readonly requestStatus: (session: JsonRpcSession) => Promise<void>;
  /** Called when the server starts or stops responding or listening. */
  readonly onChange: () => void;
}

/**
 * The inactivity probe for a database server: after `idleMs` without data, it sends an `echo` request, and waits
 * `timeoutMs` for the response. The headline must change within 2 s of a hang. At worst a server hangs right after a
 * response, and then counts as alive for another `idleMs + timeoutMs` = 1.8 s. Responses on the unixctl socket also
 * count as activity. So a Raft leader, which is polled often, is never idle long enough to be sent an `echo`.
 */
export const serverInactivityProbe: InactivityProbe = { idleMs: 1000, timeoutMs: 800 };

/**
 * The timeout of a session's first requests, which may have to wait until the server has created its socket (see
 * `OvsdbConnection`).
 */
export const firstResponseTimeoutMs = 10_000;

const socketCheckIntervalMs = 1000;

/**
 * The observer's two connections to the ovsdb-server of one database on one node.
 * - `#connection` goes to the database socket, and shows whether the server responds. Each time that it connects, a new
 *   session opens, in which the caller sets up its monitors.
 * - `#controlConnection` goes to the unixctl socket, and is opened once the first session is ready. The server's status
 *   is polled there, at regular intervals and on demand.
 */
export class DatabaseServer {
  readonly #connection: OvsdbConnection;
  #controlConnection: OvsdbConnection | null = null;
  #controlSession: JsonRpcSession | null = null;
  #monitors: OvsdbMonitors | null = null;
  #wasEverReady = false;
  #pollInFlight: Promise<void> | null = null;
  #queuedPoll: Promise<void> | null = null;
  #pollIntervalMs: number;
  #polledAt = 0;
  #stopTimer: () => void = () => {};
  /** Whether the server still listens on its socket, but the socket's file was deleted. */
  #isSocketDeleted = false;
  #stopSocketCheck: () => void = () => {};
  #isClosed = false;

  constructor(private readonly options: DatabaseServerOptions) {
    const { sockets, node, database, now } = options;
    this.#pollIntervalMs = options.pollIntervalMs;
    this.#connection = new OvsdbConnection({
      sockets,
      socketPath: database.socket,
      name: `${database.name} on ${node}`,
      now,
      inactivityProbe: serverInactivityProbe,
      onSessionOpened: (session) => void this.#initialiseSession(session),
      onChange: () => {
        if (this.#connection.isProcessAbsent) void this.#checkSocket();
        options.onChange();
      },
    });
  }

  get responds(): boolean {
    return this.#connection.answers;
  }

  /** Whether the first response is still outstanding, and nothing has failed. */
  get asking(): boolean {
    return this.#connection.asking || (this.#connection.answers && !this.#wasEverReady);
  }

  /** Whether the server has stopped responding, or its first response is overdue. */
  get isUnresponsive(): boolean {
    return this.#connection.isUnresponsive || (!this.responds && this.deletedSocket !== null);
  }

  /** Whether the node reports that no process listens on the socket. */
  get hasNoListener(): boolean {
    return this.#connection.isProcessAbsent && !this.#isSocketDeleted && !this.#isClosed;
  }

  /** The path of a socket whose file is missing although the server runs, or null. */
  get deletedSocket(): string | null {
    const { socket, controlSocket } = this.options.database;
    if (this.#connection.isProcessAbsent) return this.#isSocketDeleted ? socket : null;
    return this.responds && this.#controlConnection?.isProcessAbsent === true ? controlSocket : null;
  }

  get lastAnswerAt(): Millis | null {
    return this.#connection.lastDataAt;
  }

  /** The monitors of the current session. Null until its first requests have succeeded, and while it is cut off. */
  get monitors(): OvsdbMonitors | null {
    return this.options.sockets.isCutOff ? null : this.#monitors;
  }

  setPollInterval(intervalMs: number): void {
    if (intervalMs === this.#pollIntervalMs) return;
    this.#pollIntervalMs = intervalMs;
    this.pollWithin(intervalMs);
  }

  /** Polls at once, unless a poll is in flight. Resolves after the response or its timeout, and never rejects. */
  poll(): Promise<void> {
    const session = this.#controlSession;
    // Without a control session there is nothing to do, because the next control session polls as soon as it opens.
    if (session === null || session.isClosed || this.#isClosed) return Promise.resolve();
    this.#pollInFlight ??= this.#pollOnce(session).finally(() => {
      this.#pollInFlight = null;
      this.pollWithin(this.#pollIntervalMs);
    });
    return this.#pollInFlight;
  }

  /**
   * Like {@link poll}, but if a poll is in flight, polls again after it, because its response may predate the latest
   * change.
   */
  pollFresh(): Promise<void> {
    if (this.#pollInFlight === null) return this.poll();
    this.#queuedPoll ??= this.#pollInFlight.then(() => {
      this.#queuedPoll = null;
      return this.poll();
    });
    return this.#queuedPoll;
  }

  /** Schedules the next poll for `maxIntervalMs` after the last one, or earlier if the regular interval is shorter. */
  pollWithin(maxIntervalMs: number): void {
    if (this.#isClosed || this.#pollInFlight !== null) return;
    this.#stopTimer();
    const delayMs = Math.max(10, this.#polledAt + Math.min(maxIntervalMs, this.#pollIntervalMs) - this.options.now());
    this.#stopTimer = this.options.sockets.pace.after(delayMs, () => this.poll());
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer();
    this.#stopSocketCheck();
    this.#connection.close();
    this.#controlConnection?.close();
  }

  /** Tells a deleted socket from a stopped server. While the server runs, this is repeated, to notice when it exits. */
  async #checkSocket(): Promise<void> {
    const { sockets, database, onChange } = this.options;
    const isDeleted = (await isSocketBound(sockets, database.socket)) && this.#connection.isProcessAbsent;
    if (this.#isClosed) return;
    this.#stopSocketCheck();
    if (isDeleted) this.#stopSocketCheck = nodeTimers.after(socketCheckIntervalMs, () => void this.#checkSocket());
    if (isDeleted === this.#isSocketDeleted) return;
    this.#isSocketDeleted = isDeleted;
    // The control socket may still tell the server's role.
    if (isDeleted) this.#openControlConnection();
    onChange();
  }

  /** Prepares a new session on the database socket, and lets the caller send its first requests. */
  async #initialiseSession(session: JsonRpcSession): Promise<void> {
    const { onSessionOpened, sendFirstRequests, onReady } = this.options;
    const monitors = new OvsdbMonitors(session);
    this.#monitors = null;
    onSessionOpened();
    try {
      // Without this request a server closes the connections of its clients when it joins a cluster (ovsdb-server(7),
      // `set_db_change_aware`).
      await session.call('set_db_change_aware', [true], firstResponseTimeoutMs);
      await sendFirstRequests(monitors);
      this.#monitors = monitors;
      this.#wasEverReady = true;
      this.#openControlConnection();
      onReady();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // After this, the connection opens the next session.
      session.close();
    }
  }

  /** Opens the connection to the unixctl socket, unless that was done before. */
  #openControlConnection(): void {
    const { sockets, node, database, now, pollCommand } = this.options;
    if (this.#controlConnection !== null || this.#isClosed) return;
    this.#controlConnection = new OvsdbConnection({
      sockets,
      socketPath: database.controlSocket,
      name: `${pollCommand} of ${database.name} on ${node}`,
      now,
      // Only the database connection is probed. Data on this connection counts as activity for that probe.
      inactivityProbe: null,
      onSessionOpened: (session) => {
        this.#controlSession = session;
        void this.poll();
      },
      onData: () => this.#connection.noteProcessResponded(),
      onChange: () => {
        if (this.deletedSocket !== null) this.options.onChange();
      },
    });
  }

  async #pollOnce(session: JsonRpcSession): Promise<void> {
    this.#polledAt = this.options.now();
    await this.options.requestStatus(session);
  }
}
