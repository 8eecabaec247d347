import { LabError } from '../../../../shared/errors.ts';
import { readFile } from '../../../nodes/read-file.ts';
import type { SourceOptions } from '../../../observe/observed-lab.ts';
import { PolledSource } from '../../../observe/polled-source.ts';
import { PostgresClient } from './postgres-client.ts';
import { readReport, reportQuery, type ServerReport } from './report.ts';

/** Milliseconds between two questions, the same while the server does not respond, and the time limit of a response. */
const intervals = { usual: 500, silent: 250, timeout: 3000 };

/** A reason of `byteStream`. */
const nobodyListens = /nobody listens/;

/** Debian's paths of the server's own socket and of its data. */
const socket = '/var/run/postgresql/.s.PGSQL.5432';
const dataFolder = '/var/lib/postgresql/17/main';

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

  constructor(private readonly options: SourceOptions) {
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

  /** The role of a stopped server, according to its files. Null if it is not stopped. */
  get startsAsPrimary(): boolean | null {
    return this.#absence === 'stopped' ? this.#startsAsPrimary : null;
  }

  /** Why the server accepts no sessions although it runs. Null if it does, or if it does not run. */
  get refusal(): string | null {
    return this.#refusal;
  }

  override get settled(): boolean {
    return !this.asking && !(this.#absence === 'unknown' && this.mayBeSlow);
  }

  override close(): void {
    super.close();
    this.#drop();
  }

  protected async ask(): Promise<void> {
    try {
      this.#client ??= this.#connect();
      const { rows } = await this.#client.query(
        reportQuery,
        [],
        intervals.timeout * this.options.sockets.timeoutFactor,
      );
      this.#report = readReport(rows[0]?.['report']);
      this.#absence = 'unknown';
      this.#refusal = null;
      this.heard();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#drop();
      this.#refusal = error.code === 'source/unreadable' ? error.message : null;
      this.#absence = nobodyListens.test(error.message) ? await this.#findAbsence() : 'unknown';
      this.silent();
    }
  }

  protected asked(): void {
    if (this.isNews(this.answers, this.#absence, this.startsAsPrimary, this.#refusal, this.#report))
      this.options.onChange();
  }

  protected pause(): number {
    return this.answers ? intervals.usual : intervals.silent;
  }

  #connect(): PostgresClient {
    const login = { user: 'postgres', database: 'postgres', password: '' };
    return new PostgresClient(this.options.sockets.stream(socket), login, () => undefined);
  }

  #drop(): void {
    this.#client?.close();
    this.#client = null;
  }

  /** Nobody listens on its socket. The server was stopped if there is data, otherwise there was never one. */
  async #findAbsence(): Promise<Absence> {
    const hasData = await this.#has('PG_VERSION');
    if (hasData !== true) return hasData === false ? 'none' : 'unknown';
    // `pg_basebackup` writes the label first, and the signal last.
    const marks = await Promise.all([this.#has('standby.signal'), this.#has('backup_label')]);
    this.#startsAsPrimary = marks.includes(true) ? false : marks.includes(null) ? null : true;
    return 'stopped';
  }

  /** Whether the data folder has this file. Null if it cannot be read. */
  async #has(file: string): Promise<boolean | null> {
    const { sockets } = this.options;
    try {
      return (
        (await readFile(
          sockets,
          `file-as:postgres:${dataFolder}/${file}`,
          intervals.timeout * sockets.timeoutFactor,
        )) !== null
      );
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return null;
    }
  }
}
