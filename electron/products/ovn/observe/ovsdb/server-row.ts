import type { OvsdbRow, OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import { readUuidColumn, readStringColumn } from '../../../../../shared/ovsdb/rows.ts';
import type { TableRequests } from './monitors.ts';

/**
 * The row of one database in the table `Database` of `_Server`, which every ovsdb-server has (ovsdb-server(7) section
 * 3).
 */
export interface ServerRow {
  /** The service model: `clustered`, `relay` or `standalone`. */
  readonly model: string;
  readonly connected: boolean;
  readonly leads: boolean;
  /** The short ids of the cluster and of the server, e.g. `da88`. Each is null while there is none. */
  readonly clusterId: string | null;
  readonly serverId: string | null;
  /** The index of the last applied entry of the Raft log, or null for a database without one. */
  readonly index: number | null;
}

/**
 * Builds the request that monitors one database's row in `_Server`. It leaves out the column `schema`, which has 16 kB
 * for each row.
 */
export function serverRowRequest(name: string): TableRequests {
  const columns = ['name', 'model', 'connected', 'leader', 'cid', 'sid', 'index'];
  return { Database: { columns, where: [['name', '==', name]] } };
}

/** Returns the row of the monitored database, or null while the server does not have this database. */
export function readServerRow(tables: OvsdbTables): ServerRow | null {
  const [row] = tables.getTable('Database').values();
  return row === undefined ? null : readRow(row);
}

function readRow(row: OvsdbRow): ServerRow {
  const readShortId = (column: string) => readUuidColumn(row[column])[0]?.slice(0, 4) ?? null;
  return {
    // Columns with a default value (false, empty sets) are not transmitted.
    model: readStringColumn(row['model']),
    connected: row['connected'] === true,
    leads: row['leader'] === true,
    clusterId: readShortId('cid'),
    serverId: readShortId('sid'),
    index: typeof row['index'] === 'number' ? row['index'] : null,
  };
}

/** Whether anything has changed other than the index, which increases with each write. */
export function hasServerRoleChanged(before: ServerRow | null, after: ServerRow | null): boolean {
  if (before === null || after === null) return before !== after;
  return (
    before.model !== after.model ||
    before.connected !== after.connected ||
    before.leads !== after.leads ||
    before.clusterId !== after.clusterId ||
    before.serverId !== after.serverId
  );
}
