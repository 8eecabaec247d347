import type { Millis } from '../../../../../shared/model/observed.ts';
import type { LogLine } from '../../../../../shared/model/logs.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { readLastLogLines, quoteLogLine } from '../../../../core/recipes/causes.ts';
import { ovsLogFile } from '../../logs.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { readNodeFileTail } from '../../../../engines/nodes/read-file.ts';

/** The minimum interval between two reads of the files. */
const minReadIntervalMs = 2000;

const isFailure = ({ text }: LogLine) => text.includes(': write failed (');

/**
 * Returns the log line that says why the last write of a standalone ovsdb-server to its file failed, or null if that
 * write succeeded. The log has a line for each failed write:
 * `2026-12-21T01:23:55.802Z|00003|ovsdb_log|WARN|/var/lib/ovn/ovnnb_db.db: write failed (No space left on
 * device)`. The file has a date in each entry: `{"_date":1797816235754,…}`, in milliseconds. A failure only counts if
 * no entry is newer.
 * @param log the end of the server's log
 * @param file the end of its database file
 */
export function findFailedWrite(log: readonly LogLine[], file: string): Quote | null {
  const line = log.findLast(isFailure);
  const [, writtenAt] = [...file.matchAll(/"_date":(\d+)/g)].at(-1) ?? [];
  return line === undefined || writtenAt === undefined || line.at < Number(writtenAt) ? null : quoteLogLine(line);
}

/** Watches the log of one active server for writes that fail, because the server itself does not report them. */
export class FailedWriteDetector {
  #reason: Quote | null = null;
  #readAt: Millis | null = null;
  #reading = false;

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
    if (this.#reading || this.now() - (this.#readAt ?? Number.NEGATIVE_INFINITY) < minReadIntervalMs) return;
    this.#reading = true;
    void this.#read();
  }

  async #read(): Promise<void> {
    const { file, log } = this.database;
    const lines = log === undefined ? null : await readLastLogLines(this.sockets, this.node, ovsLogFile(log));
    // The database file is only read if the log has a failure, to see whether a later write has succeeded.
    const hasLoggedFailure = lines?.some(isFailure) === true;
    const contents = hasLoggedFailure && file !== undefined ? await readNodeFileTail(this.sockets, file) : null;
    this.#reading = false;
    this.#readAt = this.now();
    const reason = lines === null || contents === null ? null : findFailedWrite(lines, contents);
    if (reason?.text === this.#reason?.text) return;
    this.#reason = reason;
    this.onChange();
  }
}
