import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { DatabaseServer, firstResponseTimeoutMs, type DatabaseServerOptions } from '../ovsdb/database-server.ts';
import type { OvsdbMonitors } from '../ovsdb/monitors.ts';
import { ServerFiles } from '../ovsdb/server-files.ts';
import type { LoggedError } from '../ovsdb/server-log.ts';
import { readProcessConnections } from '../raft/peer-connections.ts';
import { parseOvsdbSyncStatus, type SyncStatus } from './status.ts';
import { findUpstreamIp } from './upstream.ts';

export interface SyncSourceOptions extends Pick<DatabaseServerOptions, 'sockets' | 'node' | 'database' | 'now'> {
  /**
   * Called after each response, and when the server stops responding. `change` is `same` if the response repeats the
   * last one. It is `role` if the server's part in the replication may have changed: its role, its upstream, the
   * connection to that, or whether the server runs and responds.
   */
  readonly onChange: (change: 'role' | 'same') => void;
}

/**
 * The interval between two polls while all is well. It is less than `serverInactivityProbe.idleMs`, so that the polls
 * also serve as keepalives.
 */
export const syncPollIntervalMs = 900;
const statusTimeoutMs = 2000;
/** The age at which a status is stale. */
const maxStatusAgeMs = 15_000;
/**
 * How long an established connection to the upstream is assumed to persist. A check takes 10 ms of processor time in
 * the node, a hundred times as much as a request to the server, because the kernel goes through the table of all its
 * sockets.
 */
const connectionCacheMs = 5000;

/**
 * Observes one server of an active-backup database by polling its `sync-status`. That status has the server's role and,
 * for a backup, its *upstream*: the address that it replicates from (`status.source`). The status can name an upstream
 * that is dead, so this class also checks whether the server's process has a TCP connection to that address.
 *
 * A server is *absent* if its node reports that nothing listens on its socket. It was then either stopped, or has never
 * run on that node. If it has never responded, this class tells the two apart by looking for its database file.
 */
export class SyncSource {
  readonly #server: DatabaseServer;
  /** Reads the log of a server that is absent. */
  readonly #files: ServerFiles;
  #status: SyncStatus | null = null;
  #isConnectedToUpstream: boolean | null = null;
  #lastConnection: { readonly upstream: string; readonly ip: string } | null = null;
  #statusReadAt: Millis | null = null;
  /** When the process's TCP connections were last read, or null if they must be read again. */
  #connectionsReadAt: Millis | null = null;
  /** Whether the status belongs to the current session. After a restart, a server may have another role. */
  #isStatusCurrent = false;
  #firstAbsentAt: Millis | null = null;
  /** Whether there is a database file on a node without a server; null while unknown. */
  #hasDatabaseFile: boolean | null = null;
  #cancelFileCheck: () => void = () => {};

  constructor(private readonly options: SyncSourceOptions) {
    this.#files = new ServerFiles(options.sockets, options.node, options.database, options.now, () =>
      options.onChange('role'),
    );
    this.#server = new DatabaseServer({
      ...options,
      pollCommand: 'sync-status',
      pollIntervalMs: syncPollIntervalMs,
      onSessionOpened: () => (this.#isStatusCurrent = false),
      sendFirstRequests: async () => undefined,
      onReady: () => void this.poll(),
      requestStatus: (session) => this.#pollStatus(session),
      onChange: () => this.#handleServerChange(),
    });
  }

  get node(): string {
    return this.options.node;
  }

  /** Whether the server responds, and has reported its role. */
  get answers(): boolean {
    return this.#server.responds && this.#isStatusCurrent;
  }

  /** Whether the server responds, or the node reports that no server listens. */
  get nodeResponds(): boolean {
    return this.answers || this.isAbsent;
  }

  /**
   * Whether Quorate is still waiting for its first facts: the server's first response, its first status or, if it is
   * absent, the check for its database file.
   */
  get asking(): boolean {
    const awaitsFirstStatus = this.#server.responds && this.#status === null;
    const awaitsFileCheck = this.isAbsent && !this.#isAbsenceExplained;
    return this.#server.asking || awaitsFirstStatus || awaitsFileCheck;
  }

  /** Whether no server listens on this node. */
  get isAbsent(): boolean {
    return this.#server.hasNoListener;
  }

  /** Whether no server listens, although one has run before: it has responded earlier, or there is a database file. */
  get isStopped(): boolean {
    return this.isAbsent && (this.#status !== null || this.#hasDatabaseFile === true);
  }

  /**
   * When the server last responded. If it never has, when the node first reported that no server listens. Null before
   * either.
   */
  get lastAnswerAt(): Millis | null {
    if (this.#status === null) return this.#firstAbsentAt;
    return Math.max(this.#server.lastAnswerAt ?? 0, this.#statusReadAt ?? 0);
  }

  /** The last known status. Null if there is none, or if the server responds but the status is stale. */
  get status(): SyncStatus | null {
    const isHeard = this.answers && this.options.sockets.clock?.silentSince == null;
    const isStale =
      isHeard && this.options.now() - (this.#statusReadAt ?? 0) > maxStatusAgeMs + this.options.sockets.pace.maxDelayMs;
    return isStale ? null : this.#status;
  }

  /** The error with which the last start of a stopped server has failed, or null if it has logged none. */
  get startError(): LoggedError | null {
    return this.isStopped && this.#files.error?.operation === 'open' ? this.#files.error : null;
  }

  /** The IP address at which the server was last connected to its present upstream. */
  get upstreamIp(): string | undefined {
    return this.#lastConnection?.upstream === this.#status?.source ? this.#lastConnection?.ip : undefined;
  }

  /** Whether the server's process has an established connection to its upstream; null while unknown. */
  get isConnectedToUpstream(): boolean | null {
    return this.#isConnectedToUpstream;
  }

  /**
   * Whether there is a result: the server has reported its role, is absent for a known reason, or listens but does not
   * respond.
   */
  get settled(): boolean {
    if (this.answers) return true;
    return this.isAbsent ? this.#isAbsenceExplained : this.#server.isUnresponsive;
  }

  /** See {@link DatabaseServer.deletedSocket}. */
  get deletedSocket(): string | null {
    return this.#server.deletedSocket;
  }

  /** The monitors of the current session, for reading the contents. Null while the server does not respond. */
  get monitors(): OvsdbMonitors | null {
    return this.answers ? this.#server.monitors : null;
  }

  /**
   * How current the server's contents are, for choosing the server to read from. 2: it is active. 0: it is a backup,
   * which may be behind, or its role is unknown. Raft servers share this scale, and only they can have the rank 1.
   */
  get freshnessRank(): 0 | 2 {
    return this.status?.state === 'active' ? 2 : 0;
  }

  /** Sets the interval between two polls. */
  setPollInterval(intervalMs: number): void {
    this.#server.setPollInterval(intervalMs);
  }

  /**
   * Polls the status and the connection immediately, because something has changed. Resolves after the response or its
   * timeout, and never rejects.
   */
  poll(): Promise<void> {
    this.#connectionsReadAt = null;
    return this.#server.poll();
  }

  close(): void {
    this.#cancelFileCheck();
    this.#server.close();
  }

  #handleServerChange(): void {
    if (this.isAbsent) this.#firstAbsentAt ??= this.options.now();
    if (this.isAbsent && this.options.database.log !== undefined) this.#files.refresh();
    if (this.isAbsent && this.#status === null) this.#checkForDatabaseFile();
    this.options.onChange('role');
  }

  /**
   * Whether nothing remains to be checked about an absent server: it has responded before, the check for its database
   * file is done, or there is no file path to check.
   */
  get #isAbsenceExplained(): boolean {
    return this.#status !== null || this.#hasDatabaseFile !== null || this.options.database.file === undefined;
  }

  /**
   * Sets `#hasDatabaseFile` by opening the file as a stream. If any data arrives, the file exists. If the stream ends
   * without data, it does not. A check that is still running is cancelled first.
   */
  #checkForDatabaseFile(): void {
    const { sockets, database, onChange } = this.options;
    if (database.file === undefined) return;
    this.#cancelFileCheck();
    const file = sockets.open(`file:${database.file}`);
    const setHasFile = (hasFile: boolean) => {
      this.#cancelFileCheck = () => {};
      if (this.#hasDatabaseFile === hasFile) return;
      this.#hasDatabaseFile = hasFile;
      onChange('role');
    };
    let isCheckOver = false;
    file.onText(() => {
      if (isCheckOver) return;
      isCheckOver = true;
      setHasFile(true);
      file.close();
    });
    file.onClose(() => {
      if (!isCheckOver) setHasFile(false);
    });
    this.#cancelFileCheck = () => {
      isCheckOver = true;
      file.close();
    };
  }

  /** Reads the status and the connection, and reports whether either has changed. A failed request changes nothing. */
  async #pollStatus(session: JsonRpcSession): Promise<void> {
    const { now, onChange } = this.options;
    try {
      const timeoutMs = this.#statusReadAt === null ? firstResponseTimeoutMs : statusTimeoutMs;
      const response = await session.call('ovsdb-server/sync-status', [], timeoutMs);
      const status = parseOvsdbSyncStatus(typeof response === 'string' ? response : '');
      const connected = await this.#isConnectedTo(status.source);
      const previousResult = [this.#status, this.#isConnectedToUpstream];
      const isFirstOfSession = !this.#isStatusCurrent;
      this.#isStatusCurrent = true;
      this.#status = status;
      this.#isConnectedToUpstream = connected;
      this.#statusReadAt = now();
      const hasChanged = isFirstOfSession || JSON.stringify(previousResult) !== JSON.stringify([status, connected]);
      onChange(hasChanged ? 'role' : 'same');
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
    }
  }

  /**
   * Whether the server's process has a connection to this upstream, or null if its connections could not be read. A
   * positive result is cached for {@link connectionCacheMs}.
   */
  async #isConnectedTo(upstream: string | null): Promise<boolean | null> {
    const { sockets, database, now } = this.options;
    if (upstream === null) return false;
    const wasConnectedToUpstream =
      this.#isConnectedToUpstream === true && upstream === this.#status?.source && this.#connectionsReadAt !== null;
    if (wasConnectedToUpstream && now() - (this.#connectionsReadAt ?? 0) < connectionCacheMs) return true;
    this.#connectionsReadAt = now();
    const connections = await readProcessConnections(
      sockets,
      database.controlSocket.replace(/\.ctl$/, '.pid'),
      statusTimeoutMs,
    );
    if (connections === null) return null;
    const ip = findUpstreamIp(upstream, connections);
    if (ip !== undefined) this.#lastConnection = { upstream, ip };
    return ip !== undefined;
  }
}
