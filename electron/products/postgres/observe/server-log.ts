/* oxlint-disable quorate/own-words -- the messages are those of PostgreSQL */
import type { LogLine } from '../../../../shared/model/logs.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { quoteOf } from '../../../core/recipes/causes.ts';

/** A standby stops its replay if one of these is higher on the primary (PostgreSQL 17 documentation, 26.4.3). */
export const limits = [
  'max_connections',
  'max_locks_per_transaction',
  'max_prepared_transactions',
  'max_wal_senders',
  'max_worker_processes',
] as const;

/** What the log of a standby says about its replication. */
export interface Logged {
  /** The last error since it started, streamed or got another source, in the server's words. Null if there is none. */
  readonly error: Quote | null;
  /**
   * The primary's values of {@link limits} because of which replay has paused. They are known even if the primary is
   * gone.
   */
  readonly neededLimits: Readonly<Record<string, number>>;
  /** The last line that names one of these. */
  readonly limitsQuote: Quote | null;
}

interface Entry {
  readonly line: LogLine;
  /** Written by a session, and not by one of the server's own processes. */
  readonly isSession: boolean;
  readonly level: string;
  readonly message: string;
}

/** Debian's `log_line_prefix` after the time: sessions have `user@database` after the process id. */
const prefix = /^\[\d+\] (\S*@\S* )?([A-Z]+): +(.*)$/;

function entriesOf(lines: readonly LogLine[]): readonly Entry[] {
  return lines.flatMap((line) => {
    const [, session, level, message = ''] = (line.untimed === true ? null : prefix.exec(line.text)) ?? [];
    return level === undefined ? [] : [{ line, isSession: session !== undefined, level, message }];
  });
}

const freshStart = /^(entering standby mode|started streaming WAL|parameter "primary_(conninfo|slot_name)" )/;
const forked = /^new timeline \d+ forked off/;

/** Finds the name of one of {@link limits}, and the primary's value. */
export const lowerLimit = /(\w+) = \d+ is a lower setting than on the primary server, .* (\d+)\.$/;

/** Reads the end of the log of a running standby, as PostgreSQL 17 writes it. */
export function readLog(lines: readonly LogLine[]): Logged {
  let error: Quote | null = null;
  let limitsQuote: Quote | null = null;
  let neededLimits: Record<string, number> = {};
  for (const { line, isSession, level, message } of entriesOf(lines)) {
    if (isSession) continue;
    if (message === 'entering standby mode') [neededLimits, limitsQuote] = [{}, null];
    if (freshStart.test(message)) error = null;
    // The receiver is terminated with every change of its source.
    else if ((level === 'FATAL' && !message.startsWith('terminating walreceiver')) || forked.test(message))
      error = quoteOf(line);
    const [, name, value] = lowerLimit.exec(message) ?? [];
    if (name === undefined) continue;
    neededLimits[name] = Number(value);
    limitsQuote = quoteOf(line);
  }
  return { error, neededLimits, limitsQuote };
}

/** Errors that a server survives, or that only follow from its end. */
const notFatalToServer =
  /^terminating |^could not (connect to the primary|start WAL streaming|receive data from WAL|send end-of-streaming)/;
const startupFailed = /^startup process \(PID \d+\) (exited|was terminated)/;

/** The line that says why a stopped server has ended, or has not started. Null if there is none, as after SIGKILL. */
export function whyStopped(lines: readonly LogLine[]): Quote | null {
  let reason: LogLine | null = null;
  let lastError: LogLine | null = null;
  let runs = true;
  for (const { line, isSession, level, message } of entriesOf(lines)) {
    if (level === 'PANIC') reason = line;
    else if (message.includes('unexpected postmaster exit')) reason ??= line;
    else if (isSession) continue;
    else if (/^(starting PostgreSQL|database system is ready)/.test(message)) {
      [reason, lastError] = [null, null];
      runs = message.includes('is ready');
    } else if (/^received \w+ shutdown request/.test(message)) reason = line;
    else if (startupFailed.test(message)) reason = lastError ?? reason ?? line;
    else if (message === 'database system is shut down') {
      reason ??= lastError;
      runs = false;
    } else if ((level === 'FATAL' && !notFatalToServer.test(message)) || lowerLimit.test(message)) {
      lastError = line;
      if (!runs) reason = line;
    }
  }
  // A start can fail before it logs anything else, and after a kill nothing marks the end of the run before.
  const last = lines.findLast(({ untimed }) => untimed !== true);
  const found = lastError !== null && lastError.at === last?.at ? lastError : reason;
  return found === null ? null : quoteOf(found);
}
