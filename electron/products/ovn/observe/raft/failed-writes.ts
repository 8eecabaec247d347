import type { Millis } from '../../../../../shared/model/observed.ts';
import type { LogLine } from '../../../../../shared/model/logs.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { readLastLogLines, quoteLogLine } from '../../../../core/recipes/causes.ts';
import { ovsLogFile } from '../../logs.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { readNodeFileTail } from '../../../../engines/nodes/read-file.ts';

/** The minimum interval between two reads of a server's log. */
const minReadIntervalMs = 2000;

const isFailure = ({ text }: LogLine) => text.includes(': write failed (');

/**
 * Returns the log line that says why the last write of a standalone ovsdb-server to its database file failed, or null
 * if that write succeeded. The log has a line for each failed write:
 * `2026-12-21T01:23:55.802Z|00003|ovsdb_log|WARN|/var/lib/ovn/ovnnb_db.db: write failed (No space left on
 * device)`. The database file has a date in each entry: `{"_date":1797816235754,…}`, in milliseconds. A failure only
 * counts if no entry is newer.
 */
export function findFailedWrite(logTail: readonly LogLine[], databaseFileTail: string): Quote | null {
  const lastFailure = logTail.findLast(isFailure);
  const [, lastWrittenAt] = [...databaseFileTail.matchAll(/"_date":(\d+)/g)].at(-1) ?? [];
  if (lastFailure === undefined || lastWrittenAt === undefined) return null;
  const hasWrittenSince = lastFailure.at < Number(lastWrittenAt);
  return hasWrittenSince ? null : quoteLogLine(lastFailure);
}

/** Watches the log of one active server for writes that fail, because the server itself does not report them. */
export class FailedWriteDetector {
  #reason: Quote | null = null;
  #lastReadAt: Millis | null = null;
  #isReading = false;

  constructor(
    private readonly sockets: NodeSockets,
    private readonly node: string,
    private readonly database: ObservedOvnDatabase,
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** The log line that says why the last write failed. Null if it succeeded, or if that is not known. */
  get reason(): Quote | null {
    return this.#reason;
  }

  /** Starts reading the log, unless that was done a moment ago. */
  refresh(): void {
    if (this.#isReading || this.now() - (this.#lastReadAt ?? Number.NEGATIVE_INFINITY) < minReadIntervalMs) return;
    this.#isReading = true;
    void this.#read();
  }

  async #read(): Promise<void> {
    const { file, log } = this.database;
    const lines = log === undefined ? null : await readLastLogLines(this.sockets, this.node, ovsLogFile(log));
    // The database file is only read if the log has a failure, to see whether a later write has succeeded.
    const hasLoggedFailure = lines?.some(isFailure) === true;
    const databaseFileTail = hasLoggedFailure && file !== undefined ? await readNodeFileTail(this.sockets, file) : null;
    this.#isReading = false;
    this.#lastReadAt = this.now();
    const reason = lines === null || databaseFileTail === null ? null : findFailedWrite(lines, databaseFileTail);
    if (reason?.text === this.#reason?.text) return;
    this.#reason = reason;
    this.onChange();
  }
}
