/* oxlint-disable quorate/own-words -- the messages are those of PostgreSQL */
import type { LogLine } from '../../../../shared/model/logs.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { quoteLogLine } from '../../../core/recipes/causes.ts';

/**
 * The settings that must be at least as high on a standby as on its primary, or the standby pauses its replay
 * (PostgreSQL 17 documentation, 26.4.3).
 */
export const hotStandbySettings = [
  'max_connections',
  'max_locks_per_transaction',
  'max_prepared_transactions',
  'max_wal_senders',
  'max_worker_processes',
] as const;

/** What the log of a standby says about its replication. */
export interface StandbyLogFindings {
  /**
   * The last error since the standby started, began to stream or got another source, as the server logged it. Null if
   * there is none.
   */
  readonly error: Quote | null;
  /**
   * The primary's value of each setting that is too low on this standby. The values are known even if the primary is
   * gone.
   */
  readonly requiredSettings: Readonly<Record<string, number>>;
  /** The last log line about a setting that is too low. */
  readonly settingTooLowQuote: Quote | null;
}

interface LogEntry {
  readonly line: LogLine;
  /** Whether a client session wrote the line, as opposed to one of the server's own processes. */
  readonly isSession: boolean;
  readonly level: string;
  readonly message: string;
}

/** Matches Debian's `log_line_prefix` after the time. Sessions have `user@database` after the process ID. */
const linePrefixPattern = /^\[\d+\] (\S*@\S* )?([A-Z]+): +(.*)$/;

function parseEntries(lines: readonly LogLine[]): readonly LogEntry[] {
  return lines.flatMap((line) => {
    const hasTimestamp = line.untimed !== true;
    const match = hasTimestamp ? linePrefixPattern.exec(line.text) : null;
    const [, session, level, message = ''] = match ?? [];
    return level === undefined ? [] : [{ line, isSession: session !== undefined, level, message }];
  });
}

/** Matches the messages after which earlier replication errors no longer apply. */
const freshStartPattern = /^(entering standby mode|started streaming WAL|parameter "primary_(conninfo|slot_name)" )/;
/** Matches the message of a standby that is already past the point at which its new source's timeline begins. */
const timelineForkedPattern = /^new timeline \d+ forked off/;

/** Matches the message about a setting that is too low, and captures its name and the primary's value. */
export const settingTooLowPattern = /(\w+) = \d+ is a lower setting than on the primary server, .* (\d+)\.$/;

/**
 * Extracts the replication error and the settings that are too low from the end of a running standby's log, as
 * PostgreSQL 17 writes it.
 */
export function analyseStandbyLog(lines: readonly LogLine[]): StandbyLogFindings {
  let error: Quote | null = null;
  let settingTooLowQuote: Quote | null = null;
  let requiredSettings: Record<string, number> = {};
  for (const { line, isSession, level, message } of parseEntries(lines)) {
    if (isSession) continue;
    if (message === 'entering standby mode') {
      requiredSettings = {};
      settingTooLowQuote = null;
    }
    // The WAL receiver is terminated at every change of its source, which is no error.
    const isFatal = level === 'FATAL' && !message.startsWith('terminating walreceiver');
    if (freshStartPattern.test(message)) error = null;
    else if (isFatal || timelineForkedPattern.test(message)) error = quoteLogLine(line);
    const [, name, value] = settingTooLowPattern.exec(message) ?? [];
    if (name === undefined) continue;
    requiredSettings[name] = Number(value);
    settingTooLowQuote = quoteLogLine(line);
  }
  return { error, requiredSettings, settingTooLowQuote };
}

/** Matches FATAL messages that the server survives, or that are only a consequence of its shutdown. */
const harmlessFatalPattern =
  /^terminating |^could not (connect to the primary|start WAL streaming|receive data from WAL|send end-of-streaming)/;
const startupFailedPattern = /^startup process \(PID \d+\) (exited|was terminated)/;

/**
 * Finds the log line that says why a stopped server has exited or has failed to start. Returns null if there is none,
 * as after SIGKILL. It replays the log from the oldest line, and keeps the best explanation since the last start: a
 * panic, a shutdown request, or the last fatal error before an exit.
 */
export function findStopReasonInLog(lines: readonly LogLine[]): Quote | null {
  let reason: LogLine | null = null;
  // An error of a running server only becomes the reason if the server then exits.
  let lastError: LogLine | null = null;
  // The lines may begin in the middle of a run, so assume that the server was ready then.
  let isRunning = true;
  for (const entry of parseEntries(lines)) {
    const { line, message } = entry;
    switch (classifyEntry(entry)) {
      case 'starting-or-ready':
        reason = null;
        lastError = null;
        isRunning = message.includes('is ready');
        break;
      case 'panic':
      case 'shutdown-request':
        reason = line;
        break;
      case 'postmaster-exit':
        reason ??= line;
        break;
      case 'error':
        lastError = line;
        // An error before the server is ready means that its start has failed.
        if (!isRunning) reason = line;
        break;
      case 'startup-failed':
        // This line only says that the start has failed. An earlier line may say why.
        reason = lastError ?? reason ?? line;
        break;
      case 'shut-down':
        reason ??= lastError;
        isRunning = false;
        break;
      case null:
        break;
    }
  }
  // Before it has set up its logging, the server prints an error without a timestamp.
  const earlyError = lines
    .slice(lines.findLastIndex(({ untimed }) => untimed !== true) + 1)
    .findLast(({ text }) => text.startsWith('postgres: '));
  if (earlyError !== undefined) return quoteLogLine(earlyError);
  // If the log ends with an error, that error wins. After a kill no line marks the end of the run, so the server still
  // counts as running above, although the error is from a new start that failed before it logged anything else.
  const lastTimedLine = lines.findLast(({ untimed }) => untimed !== true);
  const endsWithError = lastError !== null && lastError.at === lastTimedLine?.at;
  const reasonLine = endsWithError ? lastError : reason;
  return reasonLine === null ? null : quoteLogLine(reasonLine);
}

type ServerEvent =
  | 'starting-or-ready'
  | 'panic'
  | 'shutdown-request'
  | 'postmaster-exit'
  | 'error'
  | 'startup-failed'
  | 'shut-down';

/** Returns what a log entry says about the server's start or exit, or null if it says nothing about them. */
function classifyEntry({ isSession, level, message }: LogEntry): ServerEvent | null {
  // These two count even if a session logs them, because they mean that the whole server goes down. The postmaster is
  // the server's main process.
  if (level === 'PANIC') return 'panic';
  if (message.includes('unexpected postmaster exit')) return 'postmaster-exit';
  if (isSession) return null;
  if (/^(starting PostgreSQL|database system is ready)/.test(message)) return 'starting-or-ready';
  if (/^received \w+ shutdown request/.test(message)) return 'shutdown-request';
  if (startupFailedPattern.test(message)) return 'startup-failed';
  if (message === 'database system is shut down') return 'shut-down';
  const isFatal = level === 'FATAL' && !harmlessFatalPattern.test(message);
  return isFatal || settingTooLowPattern.test(message) ? 'error' : null;
}
