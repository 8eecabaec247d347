import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { lastLines } from '../../../core/recipes/causes.ts';
import { programs, settingsFolder } from '../commands.ts';
import { serverLog } from '../logs.ts';
import { whyStopped } from './server-log.ts';

/** Milliseconds between two looks at the log, and at the settings. */
const intervals = { log: 1000, settings: 10_000 };

/** `pg_ctl` runs this before a start. If it fails, the error is only printed, and the log does not get it. */
const checkSettings = [
  'runuser',
  '-u',
  'postgres',
  '--',
  `${programs}/postgres`,
  '-D',
  settingsFolder,
  '-C',
  'data_directory',
];

export interface ServerOptions extends SourceOptions {
  /** Runs a command in the node. @throws LabError */
  readonly exec: (command: readonly string[]) => Promise<ExecResult>;
}

/** What is known about the end of a server. */
export interface Stop {
  /** Null if nothing names a reason. */
  readonly quote: Quote | null;
  /** It has no log, so its data may still be arriving. */
  readonly neverRan: boolean;
}

/** Finds out why a server is stopped, for as long as it is. */
export class StopReason {
  /** Null until the first look has ended. */
  found: Stop | null = null;
  #isLooking = false;
  #lookedAt: Millis = Number.NEGATIVE_INFINITY;
  #checkedAt: Millis = Number.NEGATIVE_INFINITY;
  #badSetting: Quote | null = null;

  constructor(private readonly options: ServerOptions) {}

  /** Looks again if it is time. Only rejects for bugs in Quorate. */
  async refresh(): Promise<void> {
    const { now, sockets, node, onChange } = this.options;
    if (this.#isLooking || now() - this.#lookedAt < intervals.log) return;
    this.#isLooking = true;
    const lines = await lastLines(sockets, node, serverLog);
    if (lines !== null && now() - this.#checkedAt >= intervals.settings) await this.#checkSettings();
    const before = JSON.stringify(this.found);
    const quote = this.#badSetting ?? whyStopped(lines ?? []);
    // The log of a first start exists a moment before the server does.
    this.found = {
      quote,
      neverRan: quote === null && (lines === null || lines.length === 0 || this.found?.neverRan === true),
    };
    this.#lookedAt = now();
    this.#isLooking = false;
    if (JSON.stringify(this.found) !== before) onChange();
  }

  async #checkSettings(): Promise<void> {
    const { exec, node, now } = this.options;
    this.#checkedAt = now();
    try {
      const { exitCode, stderr } = await exec(checkSettings);
      const text = /(?:LOG|FATAL): {2}.*/.exec(stderr)?.[0];
      this.#badSetting = exitCode === 0 || text === undefined ? null : { node, text };
    } catch (error) {
      // The node has ended meanwhile, which the view shows.
      if (!(error instanceof LabError)) throw error;
    }
  }
}
