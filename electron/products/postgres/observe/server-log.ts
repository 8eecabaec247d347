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
  readonly error: string | null;
  /** The primary's values of {@link limits} because of which replay has paused. They are known even if the primary is gone. */
  readonly neededLimits: Readonly<Record<string, number>>;
}

/** Only lines of the server's own processes: those of sessions have `user@database` after the process id. */
const ownLine = /^[\d-]+ [\d:.]+ \S+ \[\d+\] (\w+): +(.*)$/gm;
const freshStart = /^(entering standby mode|started streaming WAL|parameter "primary_(conninfo|slot_name)" )/;
const forked = /^new timeline \d+ forked off/;

/** Reads the end of a log with Debian's `log_line_prefix`, as PostgreSQL 17 writes it. */
export function readLog(text: string): Logged {
  let error: string | null = null;
  const neededLimits: Record<string, number> = {};
  for (const [, level, message = ''] of text.matchAll(ownLine)) {
    if (freshStart.test(message)) error = null;
    // The receiver is terminated with every change of its source.
    else if ((level === 'FATAL' && !message.startsWith('terminating walreceiver')) || forked.test(message))
      error = message.replaceAll(/ +/g, ' ');
    const [, name, value] =
      /^(\w+) = \d+ is a lower setting than on the primary server, .* (\d+)\.$/.exec(message) ?? [];
    if (name !== undefined) neededLimits[name] = Number(value);
  }
  return { error, neededLimits };
}
