import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { readLastLogLines } from '../../../core/recipes/causes.ts';
import { postgresBinFolder, postgresConfigFolder } from '../commands.ts';
import { postgresServerLog } from '../logs.ts';
import { findStopReasonInLog } from './server-log.ts';

/** The intervals between two reads of the log, and between two checks of the configuration. */
const intervalsMs = { logRead: 1000, configCheck: 10_000 };

/**
 * The command that makes `postgres` parse its configuration. `pg_ctl` runs the same command before a start, and prints
 * the error instead of logging it.
 */
const checkConfigCommand = [
  'runuser',
  '-u',
  'postgres',
  '--',
  `${postgresBinFolder}/postgres`,
  '-D',
  postgresConfigFolder,
  '-C',
  'data_directory',
];

export interface ServerSourceOptions extends SourceOptions {
  /** Runs a command in the node. @throws LabError */
  readonly exec: (command: readonly string[]) => Promise<ExecResult>;
}

/** What is known about why a server is stopped. */
export interface ServerStop {
  /** The message that gives the reason, or null if there is none. */
  readonly quote: Quote | null;
  /** True if the server has not completed a first start, e.g. while a standby is still being cloned. */
  readonly neverRan: boolean;
}

/**
 * Finds out why a PostgreSQL server is stopped, from its log and its configuration. It is refreshed for as long as the
 * server is stopped.
 */
export class StopReasonFinder {
  /** The result, or null until the first refresh has finished. */
  result: ServerStop | null = null;
  #isRefreshing = false;
  #refreshedAt: Millis = Number.NEGATIVE_INFINITY;
  #configCheckedAt: Millis = Number.NEGATIVE_INFINITY;
  #configError: Quote | null = null;

  constructor(private readonly options: ServerSourceOptions) {}

  /** Reads the log and checks the configuration again if that is due. Only rejects for bugs in Quorate. */
  async refresh(): Promise<void> {
    const { now, sockets, node, onChange } = this.options;
    if (this.#isRefreshing || now() - this.#refreshedAt < intervalsMs.logRead) return;
    this.#isRefreshing = true;
    const logLines = await readLastLogLines(sockets, node, postgresServerLog);
    if (logLines !== null && now() - this.#configCheckedAt >= intervalsMs.configCheck) await this.#checkConfig();
    const previousJson = JSON.stringify(this.result);
    const quote = this.#configError ?? findStopReasonInLog(logLines ?? []);
    // A first start creates the log a moment before the server runs. So `neverRan` stays true even when the log
    // appears, until a reason for the stop is found.
    const hasNoLog = logLines === null || logLines.length === 0;
    this.result = { quote, neverRan: quote === null && (hasNoLog || this.result?.neverRan === true) };
    this.#refreshedAt = now();
    this.#isRefreshing = false;
    if (JSON.stringify(this.result) !== previousJson) onChange();
  }

  /**
   * Lets `postgres` parse its configuration, and stores the first error line, e.g.
   * `LOG:  invalid value for parameter …`.
   */
  async #checkConfig(): Promise<void> {
    const { exec, node, now } = this.options;
    this.#configCheckedAt = now();
    try {
      const { exitCode, stdout, stderr } = await exec(checkConfigCommand);
      const errorLine =
        exitCode === 0 ? await this.#findAccessError(stdout.trim()) : /(?:LOG|FATAL): {2}.*/.exec(stderr)?.[0];
      this.#configError = errorLine === undefined ? null : { node, text: errorLine };
    } catch (error) {
      // The node has stopped in the meantime, which the view shows anyway.
      if (!(error instanceof LabError)) throw error;
    }
  }

  /** Debian's `pg_ctlcluster` refuses a data folder with another owner before the server could log anything. */
  async #findAccessError(dataFolder: string): Promise<string | undefined> {
    const { stderr } = await this.options.exec(['runuser', '-u', 'postgres', '--', 'ls', dataFolder]);
    return /.*Permission denied/.exec(stderr)?.[0];
  }
}
