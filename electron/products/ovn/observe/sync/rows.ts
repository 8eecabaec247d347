import { createHash } from 'node:crypto';
import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { readStringColumn, type OvsdbRow } from '../../../../../shared/ovsdb/rows.ts';
import type { Json, JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { OvsdbConnection } from '../ovsdb/ovsdb-connection.ts';

/**
 * What is compared of an OVSDB row between two replicas. Replication preserves a row's UUID (replication.c), so the
 * UUID identifies the row in both.
 */
export interface OvsdbRowDigest {
  readonly table: string;
  /** The row's name, or an empty string if it has none. */
  readonly name: string;
  /** A hash of all columns except the ephemeral ones, which are not replicated. */
  readonly hash: string;
}

/** The digests of all rows of a replica, by UUID. */
export type OvsdbRowDigests = ReadonlyMap<string, OvsdbRowDigest>;

const requestTimeoutMs = 10_000;

/**
 * Maintains the digests of all rows of one database on one node, so that a backup can be compared with its source. An
 * OVSDB `monitor` (RFC 7047) transfers the contents once, and then every row that changes.
 */
export class SyncRows {
  readonly #connection: OvsdbConnection;
  #rows = new Map<string, OvsdbRowDigest>();
  #isLoaded = false;

  constructor(
    private readonly options: {
      readonly sockets: NodeSockets;
      readonly node: string;
      readonly database: ObservedOvnDatabase;
      readonly now: () => Millis;
      readonly onChange: () => void;
    },
  ) {
    const { sockets, node, database, now } = options;
    this.#connection = new OvsdbConnection({
      sockets,
      socketPath: database.socket,
      name: `contents of ${database.name} on ${node}`,
      now,
      inactivityProbe: null,
      onSessionOpened: (session) => void this.#monitor(session),
      onChange: () => {},
    });
  }

  /** The rows, or null while the contents are unknown. */
  get rows(): OvsdbRowDigests | null {
    return this.#isLoaded && this.#connection.answers ? this.#rows : null;
  }

  close(): void {
    this.#connection.close();
  }

  /** Loads all rows in a new session. Updates that arrive before the initial contents are applied after them. */
  async #monitor(session: JsonRpcSession): Promise<void> {
    const { name } = this.options.database;
    this.#isLoaded = false;
    const queuedUpdates: Json[] = [];
    session.onNotify((method, params) => {
      if (method !== 'update' || !Array.isArray(params)) return;
      const updates = (params as readonly Json[])[1] ?? {};
      if (!this.#isLoaded) queuedUpdates.push(updates);
      else this.#applyUpdates(updates);
    });
    try {
      const schema = await session.call('get_schema', [name], requestTimeoutMs);
      const contents = await session.call('monitor', [name, 'rows', buildFullMonitorRequest(schema)], requestTimeoutMs);
      this.#rows = new Map();
      this.#isLoaded = true;
      for (const updates of [contents, ...queuedUpdates]) this.#applyUpdates(updates);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      session.close();
    }
  }

  /** Applies updates of the form `{ TABLE: { UUID: { new: ROW } } }`. An entry without `new` is a deleted row. */
  #applyUpdates(updates: Json): void {
    for (const [table, rows] of Object.entries(updates as Record<string, Record<string, { new?: OvsdbRow }>>))
      for (const [uuid, { new: row }] of Object.entries(rows)) {
        if (row === undefined) this.#rows.delete(uuid);
        else this.#rows.set(uuid, { table, name: getRowName(row), hash: hashRow(row) });
      }
    this.options.onChange();
  }
}

/**
 * Builds the monitor request for all columns of all tables, except the ephemeral ones.
 * @param schema the response to `get_schema` (RFC 7047 section 3.2)
 */
export function buildFullMonitorRequest(schema: Json): Record<string, { readonly columns: readonly string[] }[]> {
  const { tables } = schema as unknown as {
    tables: Record<string, { columns: Record<string, { ephemeral?: boolean }> }>;
  };
  return Object.fromEntries(
    Object.entries(tables).map(([table, { columns }]) => [
      table,
      [{ columns: Object.entries(columns).flatMap(([name, { ephemeral }]) => (ephemeral === true ? [] : [name])) }],
    ]),
  );
}

function hashRow(row: OvsdbRow): string {
  const columns = Object.entries(row).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return createHash('sha1').update(JSON.stringify(columns)).digest('base64');
}

function getRowName(row: OvsdbRow): string {
  return readStringColumn(row['name']) || readStringColumn(row['logical_port']) || readStringColumn(row['hostname']);
}
