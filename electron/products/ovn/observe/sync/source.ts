import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { DatabaseServer, firstResponseTimeoutMs, type DatabaseServerOptions } from '../ovsdb/database-server.ts';
import type { OvsdbMonitors } from '../ovsdb/monitors.ts';
import { readProcessConnections } from '../raft/peer-connections.ts';
import { parseOvsdbSyncStatus, type SyncStatus } from './status.ts';

export interface SyncSourceOptions extends Pick<DatabaseServerOptions, 'sockets' | 'node' | 'database' | 'now'> {
  /**
   * Called with `role` if the server's role, its replication source or its connection to that source has changed, or if
   * it has started or stopped responding. Called with `same` for a response like the last one.
   */
  readonly onChange: (what: 'role' | 'same') => void;
}

/**
 * The interval between two polls while all is well. It is less than `serverInactivityProbe.idleMs`, so that no server
 * needs an `echo` in addition.
 */
export const syncPollIntervalMs = 900;
const statusTimeoutMs = 2000;
/** The age at which a status is stale. */
const maxStatusAgeMs = 15_000;
/**
 * How long an established connection to the replication source is assumed to persist, if the source stays the same and
 * `poll` is not called. A check takes 10 ms of processor time in the node, a hundred times as much as a request to the
 * server, because the kernel goes through the table of all its sockets.
 */
const connectionCacheMs = 5000;

/**
 * Observes one server of an active-backup database: whether it responds, and its `sync-status`, which has its role and,
 * for a backup, the address that it replicates from (its source). That status can claim to replicate from a dead
 * source, so this also checks whether the process has a TCP connection to that address. The server pushes none of this,
 * so it is polled.
 */
export class SyncSource {
  readonly #server: DatabaseServer;
  #status: SyncStatus | null = null;
  #connected: boolean | null = null;
  #statusAt: Millis | null = null;
  /** When its connections were last read, or null if they must be read again. */
  #connectionsAt: Millis | null = null;
  /** Whether the status belongs to the current session. After a restart, a server may have another role. */
  #isStatusCurrent = false;
  #absentAt: Millis | null = null;
  /** Whether there is a database file on a node without a server; null while unknown. */
  #hasFile: boolean | null = null;
  #stopReading: () => void = () => {};

  constructor(private readonly options: SyncSourceOptions) {
    this.#server = new DatabaseServer({
      ...options,
      pollCommand: 'sync-status',
      pollIntervalMs: syncPollIntervalMs,
      onSession: () => (this.#isStatusCurrent = false),
      begin: async () => undefined,
      onBegun: () => void this.poll(),
      poll: (session) => this.#pollStatus(session),
      onChange: () => this.#serverChanged(),
    });
  }

  get node(): string {
    return this.options.node;
  }

  /** Whether the server responds, and has reported its role. */
  get answers(): boolean {
    return this.#server.responds && this.#isStatusCurrent;
  }

  /** Whether the server responds, or the node reports that there is none. */
  get nodeResponds(): boolean {
    return this.answers || this.absent;
  }

  /** Whether the first response is still outstanding, and nothing has failed. */
  get asking(): boolean {
    const { asking, responds } = this.#server;
    return asking || (responds && this.#status === null) || (this.absent && !this.#isAbsenceExplained);
  }

  /** Whether no server listens on this node. */
  get absent(): boolean {
    return this.#server.absent;
  }

  /** Whether no server listens, although there was one: it has responded before, or there is a database file. */
  get stopped(): boolean {
    return this.absent && (this.#status !== null || this.#hasFile === true);
  }

  /** When the server last responded, or when the node reported that there is none. Null before either. */
  get lastAnswerAt(): Millis | null {
    if (this.#status === null) return this.#absentAt;
    return Math.max(this.#server.lastAnswerAt ?? 0, this.#statusAt ?? 0);
  }

  /** The last known status. Null if there is none, or if the server responds but the status is stale. */
  get status(): SyncStatus | null {
    const isStale = this.answers && this.options.now() - (this.#statusAt ?? 0) > maxStatusAgeMs;
    return isStale ? null : this.#status;
  }

  /** Whether its process has an established connection to the source in its status; null while unknown. */
  get connected(): boolean | null {
    return this.#connected;
  }

  /** Whether everything that can be known at present has been read. */
  get settled(): boolean {
    return this.answers || (this.absent && this.#isAbsenceExplained) || (!this.absent && this.#server.silent);
  }

  /** The monitors of the current session, for reading the contents. Null while the server does not respond. */
  get monitors(): OvsdbMonitors | null {
    return this.answers ? this.#server.monitors : null;
  }

  /** How current the server's contents are. 2: it accepts writes. 0: it is read-only, and may be behind. */
  get rank(): 0 | 2 {
    return this.status?.state === 'active' ? 2 : 0;
  }

  /** Sets the interval between two polls. */
  setPollInterval(intervalMs: number): void {
    this.#server.setPollInterval(intervalMs);
  }

  /**
   * Polls the status and the connection at once, because something has changed. Resolves after the response or its
   * timeout, and never rejects.
   */
  poll(): Promise<void> {
    this.#connectionsAt = null;
    return this.#server.poll();
  }

  close(): void {
    this.#stopReading();
    this.#server.close();
  }

  #serverChanged(): void {
    if (this.absent) this.#absentAt ??= this.options.now();
    if (this.absent && this.#status === null) this.#findFile();
    this.options.onChange('role');
  }

  /** Whether it is known if an absent server was stopped or never existed. */
  get #isAbsenceExplained(): boolean {
    return this.#status !== null || this.#hasFile !== null || this.options.database.file === undefined;
  }

  /**
   * Checks whether there is a database file. Its first bytes are enough; for a missing file the stream ends at once.
   */
  #findFile(): void {
    const { sockets, database, onChange } = this.options;
    if (database.file === undefined) return;
    this.#stopReading();
    const file = sockets.open(`file:${database.file}`);
    const setHasFile = (hasFile: boolean) => {
      this.#stopReading = () => {};
      if (this.#hasFile === hasFile) return;
      this.#hasFile = hasFile;
      onChange('role');
    };
    let isDone = false;
    file.onText(() => {
      if (isDone) return;
      isDone = true;
      setHasFile(true);
      file.close();
    });
    file.onClose(() => {
      if (!isDone) setHasFile(false);
    });
    this.#stopReading = () => {
      isDone = true;
      file.close();
    };
  }

  /** Reads the status and the connection, and reports whether either has changed. A failed request changes nothing. */
  async #pollStatus(session: JsonRpcSession): Promise<void> {
    const { now, onChange } = this.options;
    try {
      const timeoutMs = this.#statusAt === null ? firstResponseTimeoutMs : statusTimeoutMs;
      const response = await session.call('ovsdb-server/sync-status', [], timeoutMs);
      const status = parseOvsdbSyncStatus(typeof response === 'string' ? response : '');
      const connected = await this.#isConnectedTo(status.from);
      const previousResult = [this.#status, this.#connected];
      const isFirstOfSession = !this.#isStatusCurrent;
      this.#isStatusCurrent = true;
      this.#status = status;
      this.#connected = connected;
      this.#statusAt = now();
      const hasChanged = isFirstOfSession || JSON.stringify(previousResult) !== JSON.stringify([status, connected]);
      onChange(hasChanged ? 'role' : 'same');
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
    }
  }

  /**
   * Whether the server's process has a connection to this address, or null if its connections could not be read. A
   * positive result is cached for {@link connectionCacheMs}.
   */
  async #isConnectedTo(source: string | null): Promise<boolean | null> {
    const { sockets, database, now } = this.options;
    if (source === null) return false;
    const wasConnectedToSource =
      this.#connected === true && source === this.#status?.from && this.#connectionsAt !== null;
    if (wasConnectedToSource && now() - (this.#connectionsAt ?? 0) < connectionCacheMs) return true;
    this.#connectionsAt = now();
    const connections = await readProcessConnections(sockets, database.ctl.replace(/\.ctl$/, '.pid'), statusTimeoutMs);
    return connections === null ? null : connections.some(leadsTo(source));
  }
}

/** Returns a predicate for connections to this source, e.g. `tcp:172.28.31.11:6641`. */
function leadsTo(source: string): (one: { readonly address: string; readonly port: number }) => boolean {
  const [, address, port] = /^(?:tcp|ssl):\[?([^\]]+?)\]?:(\d+)$/.exec(source) ?? [];
  return (one) => one.address === address && one.port === Number(port);
}
