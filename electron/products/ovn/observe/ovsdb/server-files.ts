import type { Millis } from '../../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readNodeFileTail } from '../../../../engines/nodes/read-file.ts';
import { readLastLogLines } from '../../../../core/recipes/causes.ts';
import { ovsLogFile } from '../../logs.ts';
import type { ObservedOvnDatabase } from './database-server.ts';
import { findOvsdbLogError, type LoggedError } from './server-log.ts';

/** The minimum interval between two reads of the files. */
const minReadIntervalMs = 2000;

/**
 * Reads the database file and the log of an ovsdb-server. They show whether a server that does not respond has a
 * database, and why it cannot use it.
 */
export class ServerFiles {
  #hasDatabase: boolean | null = null;
  #isUnstarted = false;
  #error: LoggedError | null = null;
  #readAt: Millis | null = null;
  #reading = false;

  constructor(
    private readonly sockets: NodeSockets,
    private readonly node: string,
    private readonly database: ObservedOvnDatabase,
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** Whether there is a database file that a server has used. Null while that is unknown. */
  get hasDatabase(): boolean | null {
    return this.#hasDatabase;
  }

  /** Whether the server was never started on this node. False while that is unknown. */
  get isUnstarted(): boolean {
    return this.#isUnstarted;
  }

  /** The last error in the log, or null if there is none. */
  get error(): LoggedError | null {
    return this.#error;
  }

  get reading(): boolean {
    return this.#reading;
  }

  /** Whether the files have been read, or there is nothing to read. */
  get settled(): boolean {
    return this.#readAt !== null || (this.database.file === undefined && this.database.log === undefined);
  }

  /** Starts reading the files, unless that was done a moment ago. */
  refresh(): void {
    if (this.#reading || this.now() - (this.#readAt ?? Number.NEGATIVE_INFINITY) < minReadIntervalMs) return;
    this.#reading = true;
    void this.#read();
  }

  /**
   * Reads the log, the database file, and the marker file that exists until the server's first start. Each is null if
   * it does not exist. While the marker exists, no server has used the database file.
   */
  async #read(): Promise<void> {
    const { file, log, unstartedMarkerPath } = this.database;
    const [lines, contents, unstartedMarker] = await Promise.all([
      log === undefined ? null : readLastLogLines(this.sockets, this.node, ovsLogFile(log)),
      ...[file, unstartedMarkerPath].map((path) => (path === undefined ? null : readNodeFileTail(this.sockets, path))),
    ]);
    this.#reading = false;
    this.#readAt = this.now();
    const previousResults = JSON.stringify([this.#hasDatabase, this.#isUnstarted, this.#error]);
    this.#hasDatabase = file === undefined ? null : contents !== null && unstartedMarker === null;
    this.#isUnstarted = unstartedMarker !== null;
    this.#error = lines == null ? null : findOvsdbLogError(lines);
    if (previousResults !== JSON.stringify([this.#hasDatabase, this.#isUnstarted, this.#error])) this.onChange();
  }
}
