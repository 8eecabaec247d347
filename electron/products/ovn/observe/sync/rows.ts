import { createHash } from 'node:crypto';
import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { text, type Row } from '../../../../../shared/ovsdb/rows.ts';
import type { Json, JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import type { OvnDatabase } from '../ovsdb/database-server.ts';
import { OvsdbConnection } from '../ovsdb/ovsdb-connection.ts';

/**
 * What is needed to compare a row in two copies. Replication keeps the UUIDs (replication.c), so they identify a row in
 * both.
 */
export interface KnownRow {
  readonly table: string;
  /** Empty if the row has no name. */
  readonly name: string;
  /** Hash of all columns except the ephemeral ones, which are not replicated. */
  readonly digest: string;
}

/** By UUID. */
export type Rows = ReadonlyMap<string, KnownRow>;

const timeout = 10_000;

/**
 * Hashes of all rows of one database on one node. A `monitor` (RFC 7047) keeps them up to date: it transfers the
 * contents once, and then every row that changes.
 */
export class SyncRows {
  readonly #connection: OvsdbConnection;
  #rows = new Map<string, KnownRow>();
  #loaded = false;

  constructor(
    private readonly options: {
      readonly sockets: NodeSockets;
      readonly node: string;
      readonly database: OvnDatabase;
      readonly now: () => Millis;
      readonly onChange: () => void;
    },
  ) {
    const { sockets, node, database, now } = options;
    this.#connection = new OvsdbConnection({
      sockets,
      socket: database.socket,
      name: `contents of ${database.name} on ${node}`,
      now,
      probe: null,
      onSession: (session) => void this.#follow(session),
      onChange: () => {},
    });
  }

  /** Null while the contents are unknown. */
  get rows(): Rows | null {
    return this.#loaded && this.#connection.answers ? this.#rows : null;
  }

  close(): void {
    this.#connection.close();
  }

  async #follow(session: JsonRpcSession): Promise<void> {
    const { name } = this.options.database;
    this.#loaded = false;
    const early: Json[] = [];
    session.onNotify((method, params) => {
      if (method !== 'update' || !Array.isArray(params)) return;
      const updates = (params as readonly Json[])[1] ?? {};
      if (!this.#loaded) early.push(updates);
      else this.#apply(updates);
    });
    try {
      const schema = await session.call('get_schema', [name], timeout);
      const contents = await session.call('monitor', [name, 'rows', monitorRequest(schema)], timeout);
      this.#rows = new Map();
      this.#loaded = true;
      for (const updates of [contents, ...early]) this.#apply(updates);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      session.close();
    }
  }

  #apply(updates: Json): void {
    for (const [table, rows] of Object.entries(updates as Record<string, Record<string, { new?: Row }>>))
      for (const [uuid, { new: row }] of Object.entries(rows)) {
        if (row === undefined) this.#rows.delete(uuid);
        else this.#rows.set(uuid, { table, name: nameOf(row), digest: digest(row) });
      }
    this.options.onChange();
  }
}

/**
 * The request for all columns of all tables, except the ephemeral ones.
 * @param schema the answer of `get_schema` (RFC 7047 section 3.2)
 */
export function monitorRequest(schema: Json): Record<string, { readonly columns: readonly string[] }[]> {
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

function digest(row: Row): string {
  const columns = Object.entries(row).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return createHash('sha1').update(JSON.stringify(columns)).digest('base64');
}

function nameOf(row: Row): string {
  return text(row['name']) || text(row['logical_port']) || text(row['hostname']);
}
