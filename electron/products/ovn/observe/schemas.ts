import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { JsonRpcSession } from '../../../../shared/ovsdb/session.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import type { ObservedLab, Part } from '../../../core/observers/observed-lab.ts';
import { parsed } from '../../../lib/state/state-file.ts';
import type { TablesWatch } from './network/tables-watch.ts';
import type { OvnDatabase } from './ovsdb/database-server.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';

/** Milliseconds for each of the two schemas. */
const limit = 5000;

const withVersion = v.object({ version: v.pipe(v.string(), v.regex(/^\d+\.\d+\.\d+$/)) });

/** Whether a version of a schema, e.g. `20.33.0`, is before another one. */
export const isOlder = (version: string, other: string): boolean => compareNames(version, other) < 0;

/**
 * Compares the schema of a database with that of the programs. A conversion ends all monitors (ovsdb-server(7),
 * 4.1.17), so it only reads them again when the contents have been loaded anew.
 */
export class SchemaCheck implements Part {
  #checked: unknown = null;
  #older: { readonly served: string; readonly installed: string } | null = null;
  #isReading = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly database: OvnDatabase,
    private readonly contents: TablesWatch,
  ) {}

  get waiting(): boolean {
    return this.#isReading;
  }

  react(): void {
    const { loaded, tables, node } = this.contents;
    if (!loaded || node === null || tables === this.#checked) return;
    this.#checked = tables;
    void this.#read(node, tables);
  }

  /** @param leader the node that takes the writes */
  warnings(leader: string | null): readonly Warning[] {
    if (this.#older === null || leader === null) return [];
    const { id, short, socket } = this.database;
    const { served, installed } = this.#older;
    const command = `ovsdb-client convert unix:${socket} ${this.#file}`;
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

  get #file(): string {
    return `/usr/share/ovn/ovn-${this.database.id}.ovsschema`;
  }

  async #read(node: string, tables: unknown): Promise<void> {
    const { lab, database } = this;
    const sockets = lab.sockets(lab.nodes.named(node)?.id ?? '');
    const session = new JsonRpcSession(database.name, sockets.open(database.socket), nodeTimers);
    const timeout = limit * sockets.timeoutFactor;
    this.#isReading = true;
    const both = await Promise.all([
      session.call('get_schema', [database.name], timeout),
      readFile(sockets, `file:${this.#file}`, timeout).then((file) => parsed(file?.toString() ?? '')),
    ]).catch((error: unknown) => {
      // A server that does not respond has its own warning, and its contents are loaded again.
      if (error instanceof LabError) return [];
      throw error;
    });
    session.close();
    if (this.#checked !== tables) return;
    const [served, installed] = both.flatMap((schema) => (v.is(withVersion, schema) ? schema.version : []));
    const isOld = served !== undefined && installed !== undefined && isOlder(served, installed);
    this.#older = isOld ? { served, installed } : null;
    this.#isReading = false;
    lab.changed();
  }
}
