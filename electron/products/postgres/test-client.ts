import type { Duplex } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import type { Json } from '../../../shared/ovsdb/session.ts';
import { PostgresClient, type PostgresLogin } from './observe/postgres-client.ts';
import type { Answer, Remote } from '../ovn/client/connection.ts';
import type { CanaryProtocol, Connection, ConnectionHooks } from '../../drills/canary-protocol.ts';

/**
 * The canary's own table. The first mark creates it, and it is dropped with its last row. As in OVSDB, a write is only accepted if the mark
 * exists, so that a server which resumes later refuses the writes that are still in its input.
 */
const table = 'quorate_canary';

interface Operation {
  /** Run one after the other, each with `values` if it has parameters. The result is that of the first. */
  readonly statements: readonly string[];
  readonly values: readonly string[];
  /** Refused if no row was written. */
  readonly writes?: true;
  /** Has nothing to do if there is no table. */
  readonly removes?: true;
}

const operation = (one: Operation): Json => one as unknown as Json;

/** SQLSTATE of a table that does not exist (PostgreSQL 17 documentation, appendix A), and our own for a missing mark. */
const noTable = '42P01';
const noMark = 'no mark';

/** How long to wait for the first response of a server, in ms. */
const greetingTimeout = 3000;

/**
 * @param dial opens a stream from the node that the canary writes from, and calls `onArrival` with the time at which data arrived there
 */
export function postgresProtocol(
  login: PostgresLogin,
  dial: (remote: Remote, onArrival: (at: Millis | null) => void) => Duplex,
): CanaryProtocol {
  return {
    connect: (remote, hooks) => new PostgresLink(remote, login, dial, hooks),
    insertMark: (drill) =>
      operation({
        statements: [
          `CREATE TABLE IF NOT EXISTS ${table} (drill text, n text)`,
          `INSERT INTO ${table} VALUES ($1, 'mark')`,
        ],
        values: [drill],
      }),
    writeRow: (drill, n) => [
      operation({
        statements: [
          `INSERT INTO ${table} SELECT $1::text, $2::text WHERE EXISTS (SELECT FROM ${table} WHERE drill = $1 AND n = 'mark')`,
        ],
        values: [drill, String(n)],
        writes: true,
      }),
    ],
    seekRow: (drill, n) =>
      operation({
        statements: [`SELECT drill FROM ${table} WHERE drill = $1 AND n = $2`],
        values: [drill, String(n)],
      }),
    selectAll: () => operation({ statements: [`SELECT drill, n FROM ${table}`], values: [] }),
    deleteRows: (drill) =>
      operation({
        statements: [
          `DELETE FROM ${table} WHERE drill = $1`,
          `DO $$ BEGIN IF NOT EXISTS (SELECT FROM ${table}) THEN DROP TABLE ${table}; END IF; END $$`,
        ],
        values: [drill],
        removes: true,
      }),
    readRows,
    isMarkMissing: (error) => error instanceof LabError && (error.detail === noMark || error.detail === noTable),
  };
}

function readRows(rows: Json): ReadonlyMap<string, ReadonlySet<number>> {
  const found = new Map<string, Set<number>>();
  for (const { drill, n } of rows as readonly { readonly drill: string; readonly n: string }[]) {
    const numbers = found.get(drill) ?? new Set();
    found.set(drill, numbers);
    if (n !== 'mark') numbers.add(Number(n));
  }
  return found;
}

/** A session of the canary. Standbys refuse its writes. */
class PostgresLink implements Connection {
  readonly #client: PostgresClient;
  #openSince: Millis | null = null;
  #endedAt: Millis | null = null;
  #arrivedAt: Millis | null = null;
  readonly #waiting: Millis[] = [];
  readonly isClustered = false;
  refusedAt: Millis | null = null;
  silent = false;
  reading = false;

  constructor(
    readonly remote: Remote,
    login: PostgresLogin,
    dial: (remote: Remote, onArrival: (at: Millis | null) => void) => Duplex,
    private readonly hooks: ConnectionHooks,
  ) {
    const stream = dial(remote, (at) => (this.#arrivedAt = at));
    this.#client = new PostgresClient(stream, login, () => {
      this.#endedAt = hooks.now();
      hooks.onChange();
    });
    void this.#greet();
  }

  get open(): boolean {
    return this.#openSince !== null && !this.ended;
  }

  get ended(): boolean {
    return this.#client.ended;
  }

  get endedAt(): Millis | null {
    return this.#endedAt;
  }

  get leadsSince(): Millis | null {
    return this.open ? this.#openSince : null;
  }

  get waitsSince(): Millis | null {
    return this.#waiting[0] ?? null;
  }

  async transact(operations: readonly Json[], timeout: number): Promise<Answer> {
    const startedAt = this.hooks.now();
    this.#waiting.push(startedAt);
    try {
      const results: Json[] = [];
      for (const one of operations as unknown as readonly Operation[]) results.push(await this.#run(one, timeout));
      this.silent = false;
      return { results, at: this.#arrivedAt ?? this.hooks.now() };
    } catch (error) {
      if (error instanceof LabError && error.code === 'source/silent') this.silent = true;
      throw error;
    } finally {
      this.#waiting.splice(this.#waiting.indexOf(startedAt), 1);
    }
  }

  close(): void {
    this.#client.close();
  }

  async #run({ statements, values, writes, removes }: Operation, timeout: number): Promise<Json> {
    let rows: Json | null = null;
    for (const statement of statements) {
      try {
        const result = await this.#client.query(statement, /\$1/.test(statement) ? values : [], timeout);
        if (writes === true && result.count === 0)
          throw new LabError('source/unreadable', 'The mark of the drill is missing.', { detail: noMark });
        rows ??= result.rows as Json;
      } catch (error) {
        if (removes === true && error instanceof LabError && error.detail === noTable) break;
        throw error;
      }
    }
    return { rows: rows ?? [] };
  }

  async #greet(): Promise<void> {
    try {
      await this.#client.query('SELECT 1', [], greetingTimeout);
      this.#openSince = this.#arrivedAt ?? this.hooks.now();
      this.hooks.onChange();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.close();
      this.#endedAt ??= this.hooks.now();
    }
  }
}
