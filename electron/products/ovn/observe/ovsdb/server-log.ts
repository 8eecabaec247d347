/** Why an ovsdb-server does not work, as its log file says. */
export interface LoggedError {
  /** `write`: an entry could not be written. `open`: the database could not be opened, so the server does not start. */
  readonly of: 'write' | 'open';
  /** E.g. `No space left on device`. */
  readonly reason: string;
}

const errors = [
  { of: 'write', line: /write failed \((.+?)\)/ },
  { of: 'open', line: /failed to open database '[^']*': (?:ovsdb error: )?(.+)/ },
] as const;

/**
 * The last error of the process that wrote the end of this log, e.g.
 * `2026-01-31T21:39:56.083Z|00021|ovsdb_log|WARN|/var/lib/ovn/ovnnb_db.db: write failed (No space left on device)`.
 * Null if there is none.
 */
export function readLoggedError(log: string): LoggedError | null {
  const processes = log.split(/^.*\|vlog\|INFO\|opened log file .*\n/m);
  // A process that has just started has not written anything yet, and is about to fail for the same reason as the one before.
  const last = processes.findLast((lines) => lines !== '') ?? '';
  for (const line of last.split('\n').toReversed()) {
    // A compaction writes everything to a new file.
    if (line.includes('|ovsdb_server|INFO|compacting ')) return null;
    for (const { of, line: pattern } of errors) {
      const reason = pattern.exec(line)?.[1];
      if (reason !== undefined) return { of, reason };
    }
  }
  return null;
}
