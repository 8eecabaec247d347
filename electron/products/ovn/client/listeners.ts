import { LabError } from '../../../../shared/errors.ts';
import { readUuidColumn, readStringColumn, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { ObservedOvnDatabase } from '../observe/ovsdb/database-server.ts';
import { parseTransactResults, getSelectedRows } from './canary-rows.ts';
import { requestLocally } from './local-request.ts';

/** The addresses on which an OVSDB server is configured to listen. */
export interface OvsdbListeners {
  /**
   * The listen addresses as `ovsdb-server/list-remotes` prints them, e.g. `ptcp:6641:0.0.0.0`. The entry
   * `db:OVN_Northbound,NB_Global,connections` stands for those in the database's table `Connection`.
   */
  readonly remotes: readonly string[];
  /** The rows of the table `Connection`. */
  readonly connections: readonly {
    readonly uuid: string;
    readonly target: string;
    readonly readOnly: boolean;
    /** The role that restricts its clients. Empty if there is none. */
    readonly role: string;
  }[];
}

/**
 * Queries a server's listener settings through the Unix sockets on its own node.
 * @returns null if the server does not respond
 */
export async function readListeners(
  sockets: NodeSockets,
  database: ObservedOvnDatabase,
): Promise<OvsdbListeners | null> {
  try {
    const [remotesResponse, selectResponse] = await Promise.all([
      requestLocally(sockets, database.controlSocket, 'ovsdb-server/list-remotes'),
      requestLocally(sockets, database.socket, 'transact', [
        database.name,
        { op: 'select', table: 'Connection', where: [] },
      ]),
    ]);
    const rows: readonly OvsdbRow[] = getSelectedRows(parseTransactResults(selectResponse)[0]);
    return {
      remotes: readStringColumn(remotesResponse).split('\n'),
      connections: rows.map((row) => ({
        uuid: readUuidColumn(row['_uuid'])[0] ?? '',
        target: readStringColumn(row['target']),
        readOnly: row['read_only'] === true,
        role: readStringColumn(row['role']),
      })),
    };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return null;
  }
}
