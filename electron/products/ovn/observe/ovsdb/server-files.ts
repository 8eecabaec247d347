import type { Millis } from '../../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readEnd } from '../../../../engines/nodes/read-file.ts';
import { lastLines } from '../../../../core/recipes/causes.ts';
import { ovsLogAt } from '../../logs.ts';
import type { OvnDatabase } from './database-server.ts';
import { readLoggedError, type LoggedError } from './server-log.ts';

/** Milliseconds until the files are read again. */
const pace = 2000;

/**
 * The files of a database server. They show whether a server that does not respond has a database, and why it cannot
 * use it.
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
    private readonly database: OvnDatabase,
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** There is a database file, and a server has used it; null while unknown. */
  get hasDatabase(): boolean | null {
    return this.#hasDatabase;
  }

  /** Its server was never started on this node; false while unknown. */
  get isUnstarted(): boolean {
    return this.#isUnstarted;
  }

  /** The last error in the log; null if there is none. */
  get error(): LoggedError | null {
    return this.#error;
  }

  get reading(): boolean {
    return this.#reading;
  }

  /** The files were read, or there is nothing to read. */
  get settled(): boolean {
    return this.#readAt !== null || (this.database.file === undefined && this.database.log === undefined);
  }

  /** Reads the files, unless this was done a moment ago. */
  look(): void {
    if (this.#reading || this.now() - (this.#readAt ?? Number.NEGATIVE_INFINITY) < pace) return;
    this.#reading = true;
    void this.#read();
  }

  async #read(): Promise<void> {
    const { file, log, unstarted } = this.database;
    const [lines, contents, mark] = await Promise.all([
      log === undefined ? null : lastLines(this.sockets, this.node, ovsLogAt(log)),
      ...[file, unstarted].map((path) => (path === undefined ? null : readEnd(this.sockets, path))),
    ]);
    this.#reading = false;
    this.#readAt = this.now();
    const before = JSON.stringify([this.#hasDatabase, this.#isUnstarted, this.#error]);
    this.#hasDatabase = file === undefined ? null : contents !== null && mark === null;
    this.#isUnstarted = mark !== null;
    this.#error = lines == null ? null : readLoggedError(lines);
    if (before !== JSON.stringify([this.#hasDatabase, this.#isUnstarted, this.#error])) this.onChange();
  }
}
