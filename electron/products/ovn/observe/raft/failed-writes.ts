import type { Millis } from '../../../../../shared/model/lab.ts';
import type { NodeSockets } from '../../../../nodes/node-sockets.ts';
import type { OvnDatabase } from '../ovsdb/database-server.ts';
import { readEnd } from '../../../../nodes/read-file.ts';

/** Milliseconds until the files are read again. */
const pace = 2000;

/**
 * Why the last write of a standalone ovsdb-server to its file failed, e.g. `No space left on device`. Null if it succeeded. The log has a line for
 * each failed write: `2026-12-21T01:23:55.802Z|00003|ovsdb_log|WARN|/var/lib/ovn/ovnnb_db.db: write failed (No space left on device)`. The file
 * has a date in each entry: `{"_date":1797816235754,…}`, in milliseconds.
 * @param log the end of its log
 * @param file the end of its database file
 */
export function failedWrite(log: string, file: string): string | null {
  const [, time = '', reason = ''] = [...log.matchAll(/^(\S+Z)\|.*: write failed \((.+?)\)$/gm)].at(-1) ?? [];
  const [, writtenAt] = [...file.matchAll(/"_date":(\d+)/g)].at(-1) ?? [];
  if (reason === '' || writtenAt === undefined || Date.parse(time) < Number(writtenAt)) return null;
  return reason;
}

/** Watches the log of one active server for writes that fail, because the server itself does not report them. */
export class FailedWrites {
  #reason: string | null = null;
  #readAt: Millis | null = null;
  #reading = false;

  constructor(
    private readonly sockets: NodeSockets,
    private readonly database: OvnDatabase,
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** Why its last write failed. Null if it succeeded, or if that is not known. */
  get reason(): string | null {
    return this.#reason;
  }

  /** Reads the log, unless that was done a moment ago. */
  look(): void {
    if (this.#reading || this.now() - (this.#readAt ?? Number.NEGATIVE_INFINITY) < pace) return;
    this.#reading = true;
    void this.#read();
  }

  async #read(): Promise<void> {
    const { file, log } = this.database;
    const lines = log === undefined ? null : await readEnd(this.sockets, log);
    const isSuspect = lines?.includes(': write failed (') === true;
    const contents = isSuspect && file !== undefined ? await readEnd(this.sockets, file) : null;
    this.#reading = false;
    this.#readAt = this.now();
    const reason = lines === null || contents === null ? null : failedWrite(lines, contents);
    if (reason === this.#reason) return;
    this.#reason = reason;
    this.onChange();
  }
}
