import { LabError } from '../../../../shared/errors.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { PostgresClient } from './postgres-client.ts';
import { parseServerReport, reportQuery, type ServerReport } from './report.ts';
import { findLowDisk, hasDataFile, isPrimaryByFiles, findRunningServer, type LowDisk } from './server-files.ts';
import { StopReasonFinder, type ServerSourceOptions, type ServerStop } from './stop-reason.ts';
import { readLastLogLines } from '../../../core/recipes/causes.ts';
import { postgresServerLog } from '../logs.ts';

/** The intervals between polls, by the state of the server. */
const pollIntervalsMs = {
  responsive: 500,
  unresponsive: 250,
  /**
   * For a server that has been refusing sessions for some time. It is polled less often, because it logs each refusal.
   */
  refused: 2000,
};
const diskCheckIntervalMs = 5000;
const queryTimeoutMs = 3000;

/** Debian's default path of the server's unix socket. */
const defaultSocket = '/var/run/postgresql/.s.PGSQL.5432';

/**
 * Why there is no server on a node, according to the node's files.
 * - `none`: the node has no data directory.
 * - `stopped`: it has data, but no server runs.
 * - `unknown`: the server is not known to be absent. It may respond, hang, or refuse sessions.
 */
export type ServerAbsence = 'none' | 'stopped' | 'unknown';

/**
 * Polls the PostgreSQL server of one node over its unix socket, in one persistent session. If the server does not
 * respond, it inspects the node's files to find out why.
 *
 * The base class runs the polling loop. It also provides `mayBeSlow`, which is true for the first seconds without a
 * response, in which the server may merely be busy or starting.
 */
export class PostgresServerSource extends PolledSource {
  #client: PostgresClient | null = null;
  #report: ServerReport | null = null;
  #absence: ServerAbsence = 'unknown';
  #startsAsPrimary: boolean | null = null;
  /** The last refusal, e.g. `the database system is starting up`. */
  #refusal: string | null = null;
  #socketPath = defaultSocket;
  #stopReasonFinder: StopReasonFinder | null = null;
  /** Checked once when the data is found missing, and null again as soon as it is not missing. */
  #hasLostData: boolean | null = null;
  #lowDisk: LowDisk | null = null;
  #disksCheckedAt = Number.NEGATIVE_INFINITY;

  /** @param testClientRole the PostgreSQL role of the lab's clients, which is also the name of their database */
  constructor(
    private readonly options: ServerSourceOptions,
    private readonly testClientRole: string,
  ) {
    super(options.now);
    void this.poll();
  }

  /**
   * The server's last response to `reportQuery`, in which it describes its state. It is kept while the server does not
   * respond.
   */
  get report(): ServerReport | null {
    return this.#report;
  }

  get absenceReason(): ServerAbsence {
    return this.#absence;
  }

  /**
   * Whether a server that is stopped or has never responded is a primary, according to its files. Null for any other
   * server.
   */
  get startsAsPrimary(): boolean | null {
    return this.#startsAsPrimary;
  }

  /** Why the server is stopped. Null if it is not, or while the reason is not known yet. */
  get stopReason(): ServerStop | null {
    return this.#stopReasonFinder?.result ?? null;
  }

  /** Whether the node has lost its data: it has none, but has the log of a server that ran here. */
  get hasLostData(): boolean {
    return this.#hasLostData === true;
  }

  get lowDisk(): LowDisk | null {
    return this.#lowDisk;
  }

  /** The error with which a running server refuses sessions. Null if it accepts them, or is not running. */
  get refusal(): string | null {
    return this.#refusal;
  }

  /**
   * Whether the server's state is known: the initial poll is over, and neither a slow response nor the reason for a
   * stop is outstanding.
   */
  override get settled(): boolean {
    const isSearchingStopReason = this.#stopReasonFinder?.result === null;
    const mayStillRespond = this.#absence === 'unknown' && this.mayBeSlow;
    return !this.asking && !isSearchingStopReason && !mayStillRespond;
  }

  override close(): void {
    super.close();
    this.#closeSession();
  }

  protected async pollOnce(): Promise<void> {
    await Promise.all([this.#queryServer(), this.#checkDisks()]);
    // While the server is stopped, one finder searches for the reason in the background. Its `result` is null until it
    // has one.
    if (this.#absence === 'stopped') this.#stopReasonFinder ??= new StopReasonFinder(this.options);
    else this.#stopReasonFinder = null;
    void this.#stopReasonFinder?.refresh();
    // A node without data has either lost it or never had any. Only in the first case has a server left a log.
    if (this.#absence === 'none') this.#hasLostData = this.#hasLostData ?? (await this.#hasServerLog());
    else this.#hasLostData = null;
  }

  protected afterPoll(): void {
    if (
      this.hasResultChanged(
        this.answers,
        this.#absence,
        this.#startsAsPrimary,
        this.#refusal,
        this.#report,
        this.#lowDisk,
      )
    )
      this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    if (this.answers) return pollIntervalsMs.responsive;
    const isPersistentRefusal = this.#refusal !== null && !this.mayBeSlow;
    return isPersistentRefusal ? pollIntervalsMs.refused : pollIntervalsMs.unresponsive;
  }

  /**
   * Queries the server for its report. If that fails, it records why. It also reads from the files whether the server
   * is a primary, if the server is stopped, or has data but has never responded.
   */
  async #queryServer(): Promise<void> {
    const { sockets, node } = this.options;
    try {
      const login = { user: 'postgres', database: 'postgres', password: '' };
      this.#client ??= new PostgresClient(sockets.stream(this.#socketPath), login, () => undefined);
      const statement = { name: 'report', text: reportQuery };
      const { rows } = await this.#client.query(
        statement,
        [this.testClientRole],
        queryTimeoutMs * sockets.timeoutFactor,
      );
      this.#report = parseServerReport(rows[0]?.['report'], node);
      this.#absence = 'unknown';
      this.#refusal = null;
      this.#startsAsPrimary = null;
      this.recordResponse();
      // Close the session of a server that is shutting down, because PostgreSQL's smart shutdown waits for all sessions
      // to end.
      if (this.#report.isStopping === true) this.#closeSession();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#closeSession();
      // After a timeout or a refusal, a server may well be there. It can only be absent if nothing listens on its
      // socket.
      const isNothingListening = error.reason === 'no-listener';
      const absence = isNothingListening ? await this.#findAbsence() : 'unknown';
      if (absence === 'moved') return this.#queryServer();
      const hasNeverResponded = this.#report === null;
      const needsRoleFromFiles =
        absence === 'stopped' ||
        (hasNeverResponded && absence === 'unknown' && (await hasDataFile(sockets, 'PG_VERSION')) === true);
      this.#startsAsPrimary = needsRoleFromFiles ? await isPrimaryByFiles(sockets) : null;
      const wasSessionRefused = error.code === 'source/unreadable';
      this.#refusal = wasSessionRefused ? error.message : null;
      this.#absence = absence;
      this.recordNoResponse();
    }
  }

  async #hasServerLog(): Promise<boolean> {
    return ((await readLastLogLines(this.options.sockets, this.options.node, postgresServerLog)) ?? []).length > 0;
  }

  async #checkDisks(): Promise<void> {
    const { now, sockets } = this.options;
    if (now() - this.#disksCheckedAt < diskCheckIntervalMs) return;
    this.#disksCheckedAt = now();
    this.#lowDisk = await findLowDisk(sockets);
  }

  #closeSession(): void {
    this.#client?.close();
    this.#client = null;
  }

  /**
   * Finds out why nothing listens on the server's socket. If the server listens on another socket, e.g. after a change
   * of `port`, switches to that one and returns `moved`.
   */
  async #findAbsence(): Promise<ServerAbsence | 'moved'> {
    const { sockets } = this.options;
    const hasData = await hasDataFile(sockets, 'PG_VERSION');
    if (hasData !== true) return hasData === false ? 'none' : 'unknown';
    const runningServer = await findRunningServer(sockets);
    if (runningServer === null) return 'stopped';
    if (runningServer.socket === null || runningServer.socket === this.#socketPath) return 'unknown';
    this.#socketPath = runningServer.socket;
    return 'moved';
  }
}
