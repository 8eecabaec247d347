import type { LogLine } from '../../../../../shared/model/logs.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { quoteLogLine } from '../../../../core/recipes/causes.ts';

/** An error in the log of an ovsdb-server that explains why it does not work. */
export interface LoggedError {
  /**
   * The operation that failed. `write`: an entry could not be written. `sync`: it could not be synced. `open`: the
   * database could not be opened, so the server does not start.
   */
  readonly operation: 'write' | 'sync' | 'open';
  /** The reason that the server gives, e.g. `No space left on device`. */
  readonly reason: string;
  readonly quote: Quote;
}

export const noSpaceReason = 'No space left on device';

const errorPatterns = [
  { operation: 'write', pattern: /write failed \((.+?)\)/ },
  // The two excluded reasons do not mean that the disk fails. When a server joins or compacts, it closes its old file
  // while another thread may still be syncing it (ovsdb/log.c).
  { operation: 'sync', pattern: /fsync failed \((?!Invalid argument|Bad file descriptor)(.+?)\)/ },
  { operation: 'open', pattern: /failed to open database '[^']*': (?:ovsdb error: )?(.+)/ },
] as const;

/**
 * Finds the last error of the process that wrote the end of this log, e.g.
 * `2026-01-31T21:39:56.083Z|00021|ovsdb_log|WARN|/var/lib/ovn/ovnnb_db.db: write failed (No space left on device)`.
 * Returns null if there is none.
 */
export function findOvsdbLogError(log: readonly LogLine[]): LoggedError | null {
  const isProcessStart = ({ text }: LogLine) => text.includes('|vlog|INFO|opened log file ');
  // Skip a process that has only just started and logged nothing else: it is about to fail for the same reason as its
  // predecessor.
  const withoutTrailingStarts = log.slice(0, log.findLastIndex((line) => !isProcessStart(line)) + 1);
  const linesOfLastProcess = withoutTrailingStarts.slice(withoutTrailingStarts.findLastIndex(isProcessStart) + 1);
  for (const line of linesOfLastProcess.toReversed()) {
    // A compaction writes everything to a new file, which clears earlier errors.
    if (line.text.includes('|ovsdb_server|INFO|compacting ')) return null;
    for (const { operation, pattern } of errorPatterns) {
      const reason = pattern.exec(line.text)?.[1];
      if (reason !== undefined) return { operation, reason, quote: quoteLogLine(line) };
    }
  }
  return null;
}
