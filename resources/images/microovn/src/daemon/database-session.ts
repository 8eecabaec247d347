import type { Socket } from 'node:net';
import { type OvsdbRow, OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import { JsonRpcSession, type Json } from '../../../../../shared/ovsdb/session.ts';
import { setColumns, type ClusterContents, readClusterContents } from './cluster-contents.ts';
import { nodeTimers, toTextStream } from './streams.ts';
import type { OvsdbOperation } from './transaction.ts';
import { pollUntil } from './until.ts';

export const DATABASE_NAME = 'MicroOVN';

const REQUEST_TIMEOUT_MS = 2000;
const CATCH_UP_TIMEOUT_MS = 2000;
const INITIAL_CONTENTS_TIMEOUT_MS = 5000;

/** A server of the cluster database to which a session can be opened. */
export interface DatabaseSource {
  readonly name: string;
  /** Whether this is the node's own Raft server. Only that server can tell whether the node leads. */
  readonly isLocal: boolean;
  /** Connects to the server. The implementation applies its own timeout. */
  open(): Promise<Socket>;
}

/**
 * An OVSDB session with one server of MicroOVN's cluster database. It mirrors two things through OVSDB monitors: the
 * contents, and the server's own Raft state from the built-in database `_Server`.
 */
export class DatabaseSession {
  readonly #serverTables = new OvsdbTables();
  readonly #contentTables = new OvsdbTables(setColumns);
  readonly #rpc: JsonRpcSession;
  #onChange: () => void = () => {};
  #lastMessageAt = Date.now();

  private constructor(
    readonly source: DatabaseSource,
    socket: Socket,
  ) {
    const stream = toTextStream(socket, () => (this.#lastMessageAt = Date.now()));
    this.#rpc = new JsonRpcSession(source.name, stream, nodeTimers);
  }

  /**
   * Opens a session with a server that is connected to a majority.
   * @param minGeneration the generation (change counter) that the contents must have reached. A server that has just
   *   joined counts as connected before it is up to date, and the daemon must not act on its stale contents
   * @throws Error if the server is not connected to a majority, or does not respond or catch up in time
   */
  static async open(source: DatabaseSource, minGeneration: number): Promise<DatabaseSession> {
    const session = new DatabaseSession(source, await source.open());
    try {
      await session.#startMonitors();
      await pollUntil(`${source.name} to catch up`, CATCH_UP_TIMEOUT_MS, () =>
        Promise.resolve(session.readContents().generation >= minGeneration ? true : null),
      );
      if (session.#rpc.isClosed) throw new Error('closed');
      return session;
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** Milliseconds since the last message from the server. */
  get idleMs(): number {
    return Date.now() - this.#lastMessageAt;
  }

  /** Whether the server is connected to a majority. */
  get hasMajority(): boolean {
    return this.#serverStateRow?.['connected'] === true;
  }

  /** Whether this node's own server leads the database. */
  get isLeader(): boolean {
    return this.source.isLocal && this.#serverStateRow?.['leader'] === true;
  }

  readContents(): ClusterContents {
    return readClusterContents(this.#contentTables);
  }

  /**
   * Runs a transaction.
   * @throws LabError 'source/silent' at the timeout, or if the session closes
   */
  transact(operations: readonly OvsdbOperation[], timeoutMs: number): Promise<Json> {
    return this.#rpc.call('transact', [DATABASE_NAME, ...operations], timeoutMs);
  }

  /** Calls the listener after each change of the contents or of the server's state. */
  onChange(listener: () => void): void {
    this.#onChange = listener;
  }

  onClose(listener: (reason: string) => void): void {
    this.#rpc.onClose(listener);
  }

  close(): void {
    this.#rpc.close();
  }

  /**
   * Starts the two monitors, named `server` and `contents`. A monitor responds with the initial contents of its tables,
   * and then sends each change as an `update2` notification.
   */
  async #startMonitors(): Promise<void> {
    // An update can arrive in the same chunk as a monitor's initial contents, before those are stored. So each monitor
    // has a buffer for updates, which is deleted once its initial contents are stored.
    const earlyUpdates = new Map<OvsdbTables, Json[]>([
      [this.#serverTables, []],
      [this.#contentTables, []],
    ]);
    this.#rpc.onNotify((method, params) => {
      if (method !== 'update2' || !Array.isArray(params)) return;
      const [monitorName, updates] = params as unknown as readonly [Json, Json];
      const tables = monitorName === 'server' ? this.#serverTables : this.#contentTables;
      const buffer = earlyUpdates.get(tables);
      if (buffer !== undefined) buffer.push(updates);
      else {
        tables.apply(updates);
        this.#onChange();
      }
    });
    const startMonitor = async (tables: OvsdbTables, params: readonly Json[], timeoutMs: number) => {
      tables.apply(await this.#rpc.call('monitor_cond', params, timeoutMs));
      for (const updates of earlyUpdates.get(tables) ?? []) tables.apply(updates);
      earlyUpdates.delete(tables);
    };
    // Tell the server to keep the connection open when a database is added, removed or converted.
    await this.#rpc.call('set_db_change_aware', [true], REQUEST_TIMEOUT_MS);
    const columns = ['name', 'model', 'connected', 'leader'];
    await startMonitor(this.#serverTables, ['_Server', 'server', { Database: [{ columns }] }], REQUEST_TIMEOUT_MS);
    if (!this.hasMajority) throw new Error('no majority');
    // `[{}]` selects all rows and columns of a table.
    const allTables = { Member: [{}], Token: [{}], Config: [{}], Cluster: [{}] };
    await startMonitor(this.#contentTables, [DATABASE_NAME, 'contents', allTables], INITIAL_CONTENTS_TIMEOUT_MS);
  }

  get #serverStateRow(): OvsdbRow | undefined {
    return [...this.#serverTables.getTable('Database').values()].find((row) => row['name'] === DATABASE_NAME);
  }
}
