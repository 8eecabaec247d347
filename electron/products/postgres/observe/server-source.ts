import { LabError } from '../../../../shared/errors.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { PostgresClient } from './postgres-client.ts';
import { readReport, reportQuery, type ServerReport } from './report.ts';
import { findLowDisk, hasFile, isPrimaryByFiles, runningServer, type LowDisk } from './server-files.ts';
import { StopReason, type ServerOptions, type Stop } from './stop-reason.ts';
import { lastLines } from '../../../core/recipes/causes.ts';
import { serverLog } from '../logs.ts';

/** All in milliseconds. */
const intervals = {
  usual: 500,
  silent: 250,
  /** While the server has refused sessions for long. It logs each refusal. */
  refused: 2000,
  disks: 5000,
  /** For a response. */
  timeout: 3000,
};

/** Debian's path of the server's own socket. */
const usualSocket = '/var/run/postgresql/.s.PGSQL.5432';

/** Why a server does not respond: it has no data, it is stopped, or neither is known. */
export type Absence = 'none' | 'stopped' | 'unknown';

/** The PostgreSQL server of a node, asked over its own socket in one lasting session. */
export class ServerSource extends PolledSource {
  #client: PostgresClient | null = null;
  #report: ServerReport | null = null;
  #absence: Absence = 'unknown';
  #startsAsPrimary: boolean | null = null;
  /** The last refusal, e.g. `the database system is starting up`. */
  #refusal: string | null = null;
  #socket = usualSocket;
  #stop: StopReason | null = null;
  #hasLostData: boolean | null = null;
  #lowDisk: LowDisk | null = null;
  #measuredAt = Number.NEGATIVE_INFINITY;

  /** @param clientName of the clients' role and database */
  constructor(
    private readonly options: ServerOptions,
    private readonly clientName: string,
  ) {
    super(options.now);
    void this.poll();
  }

  /** The last one. It is kept while the server does not respond. */
  get report(): ServerReport | null {
    return this.#report;
  }

  get absence(): Absence {
    return this.#absence;
  }

  /** The role of a server that is stopped or has never responded, according to its files. Otherwise null. */
  get startsAsPrimary(): boolean | null {
    return this.#startsAsPrimary;
  }

  /** Null unless it is stopped, and the reason was looked for. */
  get stop(): Stop | null {
    return this.#stop?.found ?? null;
  }

  /** It has no data, but the log of a server that ran here. */
  get hasLostData(): boolean {
    return this.#hasLostData === true;
  }

  get lowDisk(): LowDisk | null {
    return this.#lowDisk;
  }

  /** Why the server accepts no sessions although it runs. Null if it does, or if it does not run. */
  get refusal(): string | null {
    return this.#refusal;
  }

  override get settled(): boolean {
    return !this.asking && this.#stop?.found !== null && !(this.#absence === 'unknown' && this.mayBeSlow);
  }

  override close(): void {
    super.close();
    this.#drop();
  }

  protected async ask(): Promise<void> {
    await Promise.all([this.#askServer(), this.#measure()]);
    this.#stop = this.#absence === 'stopped' ? (this.#stop ?? new StopReason(this.options)) : null;
    void this.#stop?.refresh();
    this.#hasLostData = this.#absence === 'none' ? (this.#hasLostData ?? (await this.#hasLog())) : null;
  }

  protected asked(): void {
    if (this.isNews(this.answers, this.#absence, this.#startsAsPrimary, this.#refusal, this.#report, this.#lowDisk))
      this.options.onChange();
  }

  protected pause(): number {
    if (this.answers) return intervals.usual;
    return this.#refusal !== null && !this.mayBeSlow ? intervals.refused : intervals.silent;
  }

  async #askServer(): Promise<void> {
    const { sockets, node } = this.options;
    try {
      const login = { user: 'postgres', database: 'postgres', password: '' };
      this.#client ??= new PostgresClient(sockets.stream(this.#socket), login, () => undefined);
      const statement = { name: 'report', text: reportQuery };
      const { rows } = await this.#client.query(
        statement,
        [this.clientName],
        intervals.timeout * sockets.timeoutFactor,
      );
      this.#report = readReport(rows[0]?.['report'], node);
      this.#absence = 'unknown';
      this.#refusal = null;
      this.#startsAsPrimary = null;
      this.heard();
      // A smart shutdown would wait for this session forever.
      if (this.#report.isStopping === true) this.#drop();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#drop();
      const absence = error.reason === 'no-listener' ? await this.#findAbsence() : 'unknown';
      if (absence === 'moved') return this.#askServer();
      const needsFiles =
        absence === 'stopped' ||
        (this.#report === null && absence === 'unknown' && (await hasFile(sockets, 'PG_VERSION')) === true);
      this.#startsAsPrimary = needsFiles ? await isPrimaryByFiles(sockets) : null;
      this.#refusal = error.code === 'source/unreadable' ? error.message : null;
      this.#absence = absence;
      this.silent();
    }
  }

  async #hasLog(): Promise<boolean> {
    return ((await lastLines(this.options.sockets, this.options.node, serverLog)) ?? []).length > 0;
  }

  async #measure(): Promise<void> {
    const { now, sockets } = this.options;
    if (now() - this.#measuredAt < intervals.disks) return;
    this.#measuredAt = now();
    this.#lowDisk = await findLowDisk(sockets);
  }

  #drop(): void {
    this.#client?.close();
    this.#client = null;
  }

  /** Nobody listens on its socket. `moved`: it has another one, e.g. after a change of `port`. */
  async #findAbsence(): Promise<Absence | 'moved'> {
    const { sockets } = this.options;
    const hasData = await hasFile(sockets, 'PG_VERSION');
    if (hasData !== true) return hasData === false ? 'none' : 'unknown';
    const running = await runningServer(sockets);
    if (running === null) return 'stopped';
    if (running.socket === null || running.socket === this.#socket) return 'unknown';
    this.#socket = running.socket;
    return 'moved';
  }
}
