import { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { Json, JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';

/** Which rows and columns of an OVSDB table to monitor. */
export interface TableRequest {
  /** The columns, by default all. The server refuses a list with a column that its schema does not have. */
  readonly columns?: readonly string[];
  /** Conditions as in RFC 7047, e.g. `[['type', '==', 'geneve']]`. By default, all rows are monitored. */
  readonly where?: readonly (readonly [string, string, string])[];
  /** The columns that are sets, i.e. that may hold more than one element. */
  readonly setColumns?: readonly string[];
}

export type TableRequests = Readonly<Record<string, TableRequest>>;

/**
 * Manages the OVSDB monitors (`monitor_cond`) of one JSON-RPC session, one per database. Only one instance may exist
 * per session, because it consumes all notifications.
 */
export class OvsdbMonitors {
  readonly #listeners = new Map<string, { readonly onUpdate: (updates: Json) => void; readonly onEnd: () => void }>();

  constructor(private readonly session: JsonRpcSession) {
    session.onNotify((method, params) => {
      if (!Array.isArray(params)) return;
      const [id, updates] = params as readonly Json[];
      const listener = this.#listeners.get(JSON.stringify(id));
      if (method === 'update2') listener?.onUpdate(updates ?? {});
      if (method !== 'monitor_canceled') return;
      this.#listeners.delete(JSON.stringify(id));
      listener?.onEnd();
    });
  }

  /**
   * Monitors tables until the session ends, or until `cancel` is called. Resolves to their contents, which are kept up
   * to date. `onChange` is called after each update, possibly before the code that awaits this promise continues.
   * @param onEnd called if the server cancels the monitor, because the database was converted or removed
   *   (ovsdb-server(7), 4.1.7)
   * @throws LabError 'source/silent' | 'source/unreadable'
   */
  async monitor(
    database: string,
    requests: TableRequests,
    onChange: (tables: OvsdbTables) => void,
    timeoutMs: number,
    onEnd: () => void = () => {},
  ): Promise<OvsdbTables> {
    const id = ['quorate', database];
    const setColumnsByTable = Object.fromEntries(
      Object.entries(requests).map(([table, { setColumns }]) => [table, setColumns ?? []]),
    );
    const tables = new OvsdbTables(setColumnsByTable);
    const monitorRequests = Object.fromEntries(
      Object.entries(requests).map(([table, { columns, where }]) => [
        table,
        [{ ...(columns === undefined ? {} : { columns }), ...(where === undefined ? {} : { where }) }],
      ]),
    );
    // An update can arrive before the initial contents have been applied. It is then queued.
    const queuedUpdates: Json[] = [];
    let hasInitialContents = false;
    const onUpdate = (updates: Json) => {
      if (!hasInitialContents) {
        queuedUpdates.push(updates);
        return;
      }
      tables.apply(updates);
      onChange(tables);
    };
    this.#listeners.set(JSON.stringify(id), { onUpdate, onEnd });
    tables.apply(await this.session.call('monitor_cond', [database, id, monitorRequests], timeoutMs));
    for (const updates of queuedUpdates) tables.apply(updates);
    hasInitialContents = true;
    return tables;
  }

  /**
   * Runs a transaction in the monitors' session, and resolves to the result of each operation (RFC 7047, 4.1.3).
   * @throws LabError 'source/silent' | 'source/unreadable'
   */
  transact(database: string, operations: readonly Json[], timeoutMs: number): Promise<Json> {
    return this.session.call('transact', [database, ...operations], timeoutMs);
  }

  cancel(database: string): void {
    const id = ['quorate', database];
    if (!this.#listeners.delete(JSON.stringify(id)) || this.session.isClosed) return;
    // The response can be ignored, because later updates have no listener.
    this.session.call('monitor_cancel', [id], 5000).catch(() => undefined);
  }
}
