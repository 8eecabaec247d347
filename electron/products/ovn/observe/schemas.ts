import * as v from 'valibot';
import type { Warning } from '../../../../shared/model/warning.ts';
import { JsonRpcSession } from '../../../../shared/ovsdb/session.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import type { ObservedLab, ObserverPart } from '../../../core/observers/observed-lab.ts';
import { tryParseJson } from '../../../lib/state/state-file.ts';
import type { TablesWatch } from './network/tables-watch.ts';
import type { ObservedOvnDatabase } from './ovsdb/database-server.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { tryRead } from '../../../lib/try-read.ts';

/** The timeout for reading a schema. */
const readTimeoutMs = 5000;

const objectWithVersion = v.object({ version: v.pipe(v.string(), v.regex(/^\d+\.\d+\.\d+$/)) });

/** Whether a dotted version, e.g. `20.33.0`, is older than another one. */
export const isOlderVersion = (version: string, other: string): boolean => compareNames(version, other) < 0;

/**
 * Warns if the schema that a database serves is older than the one installed with OVN's programs. The schemas are read
 * again whenever the observer has reloaded the database's tables. That covers schema conversions, since they cancel all
 * monitors (ovsdb-server(7), 4.1.17).
 */
export class SchemaCheck implements ObserverPart {
  /** The tables for which the schemas were last read. Only their identity matters: a reload creates a new object. */
  #checkedTables: unknown = null;
  #mismatchedVersions: { readonly served: string; readonly installed: string } | null = null;
  #isReading = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly database: ObservedOvnDatabase,
    private readonly tablesWatch: TablesWatch,
  ) {}

  get waiting(): boolean {
    return this.#isReading;
  }

  reactToChange(): void {
    const { isLoaded, tables, node } = this.tablesWatch;
    if (!isLoaded || node === null || tables === this.#checkedTables) return;
    this.#checkedTables = tables;
    void this.#checkSchemas(node, tables);
  }

  listWarnings(leader: string | null): readonly Warning[] {
    if (this.#mismatchedVersions === null || leader === null) return [];
    const { id, short, socket } = this.database;
    const { served, installed } = this.#mismatchedVersions;
    const command = `ovsdb-client convert unix:${socket} ${this.#installedSchemaFile}`;
    return [
      {
        code: 'database/old-schema',
        message: `${short} on ${leader} has the schema ${served}, but the programs expect ${installed}. Changes that need a newer table do not take effect.`,
        ...advise(this.lab.request.name, 'Convert it', { do: 'type', node: leader, command }),
        node: leader,
        database: id,
      },
    ];
  }

  get #installedSchemaFile(): string {
    return `/usr/share/ovn/ovn-${this.database.id}.ovsschema`;
  }

  /**
   * Reads the served and the installed schema on a node, and compares their versions. The result is dropped if a newer
   * check has begun meanwhile.
   */
  async #checkSchemas(node: string, tables: unknown): Promise<void> {
    const { lab, database } = this;
    const sockets = lab.getSockets(lab.nodes.findByName(node)?.id ?? '');
    const session = new JsonRpcSession(database.name, sockets.open(database.socket), sockets.timers);
    const timeoutMs = readTimeoutMs * sockets.timeoutFactor;
    this.#isReading = true;
    const reads = Promise.all([
      session.call('get_schema', [database.name], timeoutMs),
      readNodeFile(sockets, `file:${this.#installedSchemaFile}`, timeoutMs).then((file) =>
        tryParseJson(file?.toString() ?? ''),
      ),
    ]);
    // An unresponsive server has its own warning. Once it responds, its tables are reloaded, which repeats this check.
    const schemas = (await tryRead(reads)) ?? [];
    session.close();
    if (this.#checkedTables !== tables) return;
    const [served, installed] = schemas.flatMap((schema) => (v.is(objectWithVersion, schema) ? schema.version : []));
    const isOutdated = served !== undefined && installed !== undefined && isOlderVersion(served, installed);
    this.#mismatchedVersions = isOutdated ? { served, installed } : null;
    this.#isReading = false;
    lab.reportChange();
  }
}
