import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { diagnosesIntervalMs, diagnosesQuery, diagnosesSchema, type ServerDiagnosis } from './diagnoses.ts';
import { PostgresClient } from './postgres-client.ts';
import { parseServerReport, reportQuery, type ServerReport } from './report.ts';
import {
  findLowDisk,
  hasDataFile,
  type LowDisk,
  readStartMode,
  readServerFile,
  type StartMode,
} from './server-files.ts';
import { StopReasonFinder, type ServerSourceOptions, type ServerStop } from './stop-reason.ts';
import { readLastLogLines } from '../../../core/recipes/causes.ts';
import { postgresServerLog } from '../logs.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import { tryRead } from '../../../lib/try-read.ts';
import { clientPasswordFile, replicatorPasswordFile } from '../commands.ts';
import { findPgpassPassword } from '../password-file.ts';
import { ServerLocator } from './server-locator.ts';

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

/** How often a node without a running server is searched for one, and for tools that work on its data. */
const searchIntervalsMs = { hadServer: 500, neverHadServer: 10_000 };

/** The class of the SQLSTATEs for a refused login (PostgreSQL 17 documentation, appendix A). */
const invalidAuthorizationClass = '28';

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
  #diagnoses: readonly ServerDiagnosis[] = [];
  #diagnosedAt = Number.NEGATIVE_INFINITY;
  #absence: ServerAbsence = 'unknown';
  #startMode: StartMode | null = null;
  #isStarting = false;
  #isLockedOut = false;
  /** The last refusal, e.g. `the database system is starting up`. */
  #refusal: string | null = null;
  readonly #locator: ServerLocator;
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
    super(options.now, options.sockets.pace);
    this.#locator = new ServerLocator(options);
    void this.poll();
  }

  /**
   * The server's last response to `reportQuery`, in which it describes its state. It is kept while the server does not
   * respond.
   */
  get report(): ServerReport | null {
    return this.#report;
  }

  /** What the server's views rate as abnormal. It is current only while the server responds. */
  get diagnoses(): readonly ServerDiagnosis[] {
    return this.#diagnoses;
  }

  get absenceReason(): ServerAbsence {
    return this.#absence;
  }

  /** How a server would start according to its files, if it is stopped, starting or has never responded. */
  get startMode(): StartMode | null {
    return this.#startMode;
  }

  /** Whether the server runs, but accepts no sessions until it has replayed its WAL. */
  get isStarting(): boolean {
    return this.#isStarting;
  }

  /** Whether the server runs, but does not let the observer in. It may still serve clients, or replicate. */
  get isLockedOut(): boolean {
    return this.#isLockedOut;
  }

  /** Where the server listens and has its data, and the tool that works on that data. */
  get location(): Pick<ServerLocator, 'dataFolder' | 'port' | 'tool'> {
    const { dataFolder, port, tool } = this.#locator;
    return { dataFolder, port, tool };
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
    const mayStillRespond = this.#absence === 'unknown' && !this.#isLockedOut && this.mayBeSlow;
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
        this.#startMode,
        this.#isStarting,
        this.location,
        this.#refusal,
        this.#report,
        this.#diagnoses,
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
   * Queries the server for its report. If that fails, it records why, or tries again where the server now listens.
   */
  async #queryServer(): Promise<void> {
    const { sockets, node } = this.options;
    try {
      const login = { user: 'postgres', database: 'postgres', password: () => this.#readSuperuserPassword() };
      this.#client ??= new PostgresClient(sockets.stream(this.#locator.socket), login, () => undefined, sockets.timers);
      const statement = { name: 'report', text: reportQuery };
      const { rows } = await this.#client.query(
        statement,
        [this.testClientRole],
        queryTimeoutMs * sockets.timeoutFactor,
      );
      this.#report = parseServerReport(rows[0]?.['report'], node);
      await this.#queryDiagnoses(this.#client);
      this.#absence = 'unknown';
      this.#refusal = null;
      this.#startMode = null;
      this.#isStarting = false;
      this.#isLockedOut = false;
      this.#locator.confirm(this.#report);
      this.recordResponse();
      // Close the session of a server that is shutting down, because PostgreSQL's smart shutdown waits for all sessions
      // to end.
      if (this.#report.isStopping === true) this.#closeSession();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#closeSession();
      const triedSocket = this.#locator.socket;
      await this.#inspectSilentServer(error);
      if (this.#locator.socket !== triedSocket) return this.#queryServer();
      this.recordNoResponse();
    }
  }

  /** @throws LabError 'source/silent' */
  async #queryDiagnoses(client: PostgresClient): Promise<void> {
    const { now, sockets } = this.options;
    if (now() - this.#diagnosedAt < diagnosesIntervalMs) return;
    this.#diagnosedAt = now();
    try {
      const statement = { name: 'diagnoses', text: diagnosesQuery };
      const { rows } = await client.query(statement, [], queryTimeoutMs * sockets.timeoutFactor);
      this.#diagnoses = v.parse(diagnosesSchema, rows);
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'source/unreadable') throw error;
      // A view fails if the server cannot open its configuration file, which is a diagnosis too.
      this.#diagnoses = [{ source: 'error', text: error.message, informational: false, slot: null }];
    }
  }

  /** Finds out from the node's files and processes why a query has failed. */
  async #inspectSilentServer(error: LabError): Promise<void> {
    const { sockets } = this.options;
    const neverHadServer = this.#absence === 'none' && !this.hasLostData;
    const searchIntervalMs = searchIntervalsMs[neverHadServer ? 'neverHadServer' : 'hadServer'];
    // A host that only runs clients stays in this state for good, so its polls read a single file.
    const maySkipSearch =
      neverHadServer && error.reason === 'no-listener' && !this.#locator.isSearchDue(searchIntervalMs);
    if (maySkipSearch && (await hasDataFile(sockets, this.#locator.dataFolder, 'PG_VERSION')) === false) return;
    const server = await this.#locator.findServer(searchIntervalMs);
    const { dataFolder } = this.#locator;
    const hasData = server !== null || (await hasDataFile(sockets, dataFolder, 'PG_VERSION'));
    // After a timeout or a refusal, a server may well be there. It can only be absent if nothing listens on its socket.
    const isAbsent = error.reason === 'no-listener' && server === null && hasData !== null;
    const wasSessionRefused = error.code === 'source/unreadable';
    const isStarting = wasSessionRefused && server?.status === 'starting';
    const needsStartMode =
      hasData === true && (isAbsent || isStarting || this.#report === null || server?.status === 'standby');
    this.#startMode = needsStartMode ? await readStartMode(sockets, dataFolder) : null;
    this.#isStarting = isStarting;
    this.#isLockedOut =
      wasSessionRefused &&
      (error.reason === 'no-password' ||
        error.detail?.startsWith(invalidAuthorizationClass) === true ||
        server?.status === 'standby');
    this.#refusal = wasSessionRefused ? error.message : null;
    const absence = hasData === true ? 'stopped' : 'none';
    this.#absence = isAbsent ? absence : 'unknown';
  }

  /** Reads the password of postgres as `psql` would for root or for postgres, if the server asks for one. */
  async #readSuperuserPassword(): Promise<string> {
    const { sockets } = this.options;
    const files = await Promise.all([
      tryRead(readNodeFile(sockets, `file:${clientPasswordFile}`, queryTimeoutMs * sockets.timeoutFactor)),
      readServerFile(sockets, replicatorPasswordFile),
    ]);
    const lookup = { hosts: ['localhost'], port: this.#locator.port, user: 'postgres', database: 'postgres' };
    const password = findPgpassPassword(files.map((file) => file?.toString() ?? '').join('\n'), lookup);
    if (password !== null && password !== '') return password;
    throw new LabError('source/unreadable', `${clientPasswordFile} has no password for postgres`, {
      reason: 'no-password',
    });
  }

  async #hasServerLog(): Promise<boolean> {
    return ((await readLastLogLines(this.options.sockets, this.options.node, postgresServerLog)) ?? []).length > 0;
  }

  async #checkDisks(): Promise<void> {
    const { now, sockets } = this.options;
    if (now() - this.#disksCheckedAt < diskCheckIntervalMs) return;
    this.#disksCheckedAt = now();
    this.#lowDisk = await findLowDisk(sockets, this.#locator.dataFolder);
  }

  #closeSession(): void {
    this.#client?.close();
    this.#client = null;
    this.#diagnosedAt = Number.NEGATIVE_INFINITY;
  }
}
