import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { Json, JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { isSameStatus, parseRaftClusterStatus, type ClusterStatus } from './cluster-status.ts';
import { DatabaseServer, firstResponseTimeoutMs, type DatabaseServerOptions } from '../ovsdb/database-server.ts';
import type { OvsdbMonitors } from '../ovsdb/monitors.ts';
import { ServerFiles } from '../ovsdb/server-files.ts';
import { hasServerRoleChanged, readServerRow, serverRowRequest, type ServerRow } from '../ovsdb/server-row.ts';

export interface RaftSourceOptions extends Pick<DatabaseServerOptions, 'sockets' | 'node' | 'database' | 'now'> {
  readonly onChange: (change: SourceChange) => void;
}

/** What has changed about a server. */
export type SourceChange =
  // Its `_Server` row shows another role, or it has started or stopped responding.
  | 'row'
  // `cluster/status` shows another role, term or leader.
  | 'status'
  // Only the elapsed times in `cluster/status` differ.
  | 'same'
  // Anything else.
  | 'facts';

const statusTimeoutMs = 2000;
/** The age at which a status is stale. */
const maxStatusAgeMs = 15_000;
/**
 * How long a change of role is held back until `cluster/status` has supplied the term and the vote. After that, the
 * change is reported without them.
 */
const roleChangeDelayMs = 150;
/** New entries in the log cause at most one poll in this interval. */
const newEntryPollIntervalMs = 250;

/**
 * Observes one Raft server, i.e. one clustered database on one node, through two channels.
 * - The row: the server pushes the database's row of its built-in database `_Server`, which says whether it leads and
 *   is connected. Its `model` is `clustered` for a member of a Raft cluster, and otherwise `relay` or `standalone`.
 * - The status: `cluster/status` adds details such as the term. It is polled over the unixctl socket, at regular
 *   intervals and after each change of role.
 * So that both agree, a row with a new role is briefly held back until the matching status has been read.
 * A *session* lasts from connecting to the server until the connection is lost, e.g. by a restart. The row and the
 * status outlive it, as the last known values.
 */
export class DatabaseSource {
  readonly #server: DatabaseServer;
  /** The server's database file and log, which show why no server listens. */
  readonly files: ServerFiles;
  #serverTables: OvsdbTables | null = null;
  #row: ServerRow | null = null;
  /** Whether the row belongs to the current session. After a restart, a server may have another role. */
  #isRowCurrent = false;
  /** The last time at which the server responded in an earlier session. Its row was true until then. */
  #lastResponseOfEarlierSessionAt: Millis | null = null;
  #status: ClusterStatus | null = null;
  /** When the status was read, or null while there is none in this session. */
  #statusAt: Millis | null = null;
  #hasLeftCluster = false;
  /**
   * A changed row that is held back until the matching status has been read. It is wrapped because the row itself can
   * be null.
   */
  #pendingRow: { row: ServerRow | null } | null = null;

  constructor(private readonly options: RaftSourceOptions) {
    this.#server = new DatabaseServer({
      ...options,
      pollCommand: 'cluster/status',
      pollIntervalMs: 3000,
      onSessionOpened: () => this.#resetForNewSession(),
      sendFirstRequests: (monitors) => this.#monitorRow(monitors),
      onReady: () => {
        this.files.refresh();
        this.#handleRow(this.#readRow());
      },
      requestStatus: (session) => this.#pollStatus(session),
      onChange: () => {
        if (this.#server.hasNoListener) this.files.refresh();
        options.onChange('row');
      },
    });
    const { sockets, node, database, now } = options;
    this.files = new ServerFiles(sockets, node, database, now, () => options.onChange('facts'));
  }

  get node(): string {
    return this.options.node;
  }

  /** Whether the server responds, and has told in this session what it is: by a row, or by having left its cluster. */
  get answers(): boolean {
    return this.#server.responds && this.#isRowCurrent && (this.#row !== null || this.#hasLeftCluster);
  }

  /** Whether the first response is still outstanding, and nothing has failed. */
  get asking(): boolean {
    const holdsFirstRowBack = this.#pendingRow !== null && this.#row === null && !this.#isRowCurrent;
    return this.#server.asking || (this.#server.responds && holdsFirstRowBack);
  }

  /** Whether no server listens on this node, and its files, which show the reason, have been read. */
  get absent(): boolean {
    return this.#server.hasNoListener && this.files.settled;
  }

  /** When the server last responded. Null until it has sent the row of its database. */
  get lastAnswerAt(): Millis | null {
    if (this.#row === null && !this.#hasLeftCluster) return null;
    return this.#isRowCurrent ? this.#server.lastAnswerAt : this.#lastResponseOfEarlierSessionAt;
  }

  /** The server's `_Server` row. After the session has ended, this is the last known value. */
  get row(): ServerRow | null {
    return this.#row;
  }

  /** The last `cluster/status`. Null if there is none, or if the server responds but the status is stale. */
  get status(): ClusterStatus | null {
    const isHeard = this.answers && this.options.sockets.clock?.silentSince == null;
    const isStale =
      isHeard && this.options.now() - (this.#statusAt ?? 0) > maxStatusAgeMs + this.options.sockets.pace.maxDelayMs;
    return isStale ? null : this.#status;
  }

  /** When the status was read, or null while there is none in this session. */
  get statusAt(): Millis | null {
    return this.#statusAt;
  }

  /** The server's short id, e.g. `da88`. */
  get serverId(): string | null {
    return this.status?.serverId ?? this.#row?.serverId ?? null;
  }

  /** Whether the server reports that it is not a member of any cluster (`unknown cluster`). */
  get hasLeftCluster(): boolean {
    return this.#hasLeftCluster;
  }

  /**
   * Whether everything that can be known at present has been read. For a server that does not respond, that is once it
   * is known to be absent, has responded earlier, or has timed out.
   */
  get settled(): boolean {
    if (!this.answers) return this.absent || this.lastAnswerAt !== null || this.#server.isUnresponsive;
    const needsStatus = this.#row?.model === 'clustered' && !this.#hasLeftCluster;
    return !needsStatus || this.#statusAt !== null || this.deletedSocket !== null;
  }

  /** See {@link DatabaseServer.deletedSocket}. */
  get deletedSocket(): string | null {
    return this.#server.deletedSocket;
  }

  /**
   * How current the server's contents are. 2: it is the leader. 1: it is connected to a majority. 0: it may be stale.
   */
  get freshnessRank(): 0 | 1 | 2 {
    if (this.#row?.leads === true) return 2;
    return this.#row?.connected === true ? 1 : 0;
  }

  /** Whether this server shows that its node responds. */
  get nodeResponds(): boolean {
    return this.answers;
  }

  /** The monitors of the current session, for monitoring further tables. Null while there is no session. */
  get monitors(): OvsdbMonitors | null {
    return this.answers && this.#row !== null ? this.#server.monitors : null;
  }

  /**
   * Runs a transaction on the server's database. Resolves to null if there is no session.
   * @throws LabError 'source/silent' | 'source/unreadable'
   */
  async transact(operations: readonly Json[]): Promise<Json> {
    return (await this.monitors?.transact(this.options.database.name, operations, firstResponseTimeoutMs)) ?? null;
  }

  /** Sets the interval between two polls of `cluster/status`. */
  setPollInterval(intervalMs: number): void {
    this.#server.setPollInterval(intervalMs);
  }

  /**
   * Polls `cluster/status`, after any poll that is in flight. Resolves after the response or its timeout, and never
   * rejects.
   */
  poll(): Promise<void> {
    return this.#server.pollFresh();
  }

  close(): void {
    this.#server.close();
  }

  #resetForNewSession(): void {
    this.#lastResponseOfEarlierSessionAt = this.lastAnswerAt;
    this.#isRowCurrent = false;
    this.#statusAt = null;
    this.#pendingRow = null;
  }

  async #monitorRow(monitors: OvsdbMonitors): Promise<void> {
    const request = serverRowRequest(this.options.database.name);
    this.#serverTables = await monitors.monitor(
      '_Server',
      request,
      () => this.#handleRow(this.#readRow()),
      firstResponseTimeoutMs,
    );
  }

  #readRow(): ServerRow | null {
    return this.#serverTables === null ? null : readServerRow(this.#serverTables);
  }

  /**
   * Handles a pushed row. If another row is being held back, the new one replaces it. A row with an unchanged role is
   * reported at once. A row with a new role, and the first row of a session, are held back.
   */
  #handleRow(row: ServerRow | null): void {
    // A successful poll resets `#hasLeftCluster`. A relay or standalone server is not polled, so its row must do that.
    if (row !== null && row.model !== 'clustered') this.#hasLeftCluster = false;
    if (this.#pendingRow !== null) {
      this.#pendingRow.row = row;
      return;
    }
    if (this.#isRowCurrent && !hasServerRoleChanged(this.#row, row)) {
      this.#row = row;
      this.options.onChange('facts');
      // The row changes with each new entry in the Raft log, which may have changed the list of servers or the election
      // timer.
      this.#server.pollWithin(newEntryPollIntervalMs);
      return;
    }
    this.#holdBackRow(row);
  }

  /** Reports a row after the next status has been read, or after `roleChangeDelayMs`, whichever comes first. */
  #holdBackRow(row: ServerRow | null): void {
    const pending = { row };
    this.#pendingRow = pending;
    const reportPendingRow = () => {
      cancelTimer();
      if (this.#pendingRow !== pending) return;
      this.#row = pending.row;
      this.#isRowCurrent = true;
      this.#pendingRow = null;
      this.options.onChange('row');
    };
    const cancelTimer = nodeTimers.after(roleChangeDelayMs, reportPendingRow);
    void this.#server.pollFresh().then(reportPendingRow);
  }

  /**
   * Reads `cluster/status`, and reports what has changed. The error `unknown cluster` means that the server has left
   * its cluster. After any other failed request, the previous status stays.
   */
  async #pollStatus(session: JsonRpcSession): Promise<void> {
    const row = this.#pendingRow === null ? this.#row : this.#pendingRow.row;
    // Only a clustered database has a status. But a server without a row is polled too: it may have left its cluster
    // and closed the database, which only the error of this poll shows.
    const hasNoRow = this.#serverTables !== null && this.#readRow() === null;
    const isWorthPolling = hasNoRow || row?.model === 'clustered';
    if (!isWorthPolling) return;
    try {
      const timeoutMs = this.#statusAt === null ? firstResponseTimeoutMs : statusTimeoutMs;
      const response = await session.call(
        'cluster/status',
        [this.options.database.name],
        timeoutMs * this.options.sockets.timeoutFactor,
      );
      this.#handleStatus(typeof response === 'string' ? response : '', row);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // oxlint-disable-next-line quorate/own-words -- the words of ovsdb-server
      if (error.code !== 'source/unreadable' || !error.message.includes('unknown cluster')) return;
      this.#hasLeftCluster = true;
      this.#status = null;
      this.options.onChange('status');
    }
  }

  /**
   * Stores a new status, and reports how it differs from the previous one.
   * @param row the newest row when the status was requested
   */
  #handleStatus(statusText: string, row: ServerRow | null): void {
    const previousStatus = this.#status;
    // The getter `status` hides a stale status. After a stale one, even an equal status is news.
    const wasPreviousStatusFresh = this.#statusAt !== null && this.status !== null;
    this.#status = parseRaftClusterStatus(statusText);
    this.#statusAt = this.options.now();
    this.#hasLeftCluster = false;
    const { term, role, leader } = this.#status;
    // If the row and the status disagree about leadership, report nothing yet: the matching row arrives in a moment,
    // over the other socket.
    const leadsAccordingToStatus = role === 'leader';
    if (row?.leads !== leadsAccordingToStatus) return;
    const hasRoleChanged =
      term !== previousStatus?.term || role !== previousStatus.role || leader !== previousStatus.leader;
    if (hasRoleChanged) this.options.onChange('status');
    else if (wasPreviousStatusFresh && isSameStatus(previousStatus, this.#status)) this.options.onChange('same');
    else this.options.onChange('facts');
  }
}
