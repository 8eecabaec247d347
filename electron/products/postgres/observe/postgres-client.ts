import type { Duplex } from 'node:stream';
import pg from 'pg';
import { LabError } from '../../../../shared/errors.ts';
import { unverified } from '../../../lib/unverified.ts';
import { withTimeout } from '../../../lib/with-timeout.ts';

export interface PostgresLogin {
  readonly user: string;
  readonly database: string;
  /** Empty on the node's own socket, where the server trusts the operating system's user. */
  readonly password: string | (() => Promise<string>);
  /** Encrypts without checking the certificate, as libpq does by default. */
  readonly tls?: boolean;
}

/** A statement that the server plans only once in a session. */
export interface Prepared {
  readonly name: string;
  readonly text: string;
}

export interface PostgresResult {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** Rows that were returned or changed. */
  readonly count: number;
}

/** A session with a PostgreSQL server in a node. */
export class PostgresClient {
  readonly #client: pg.Client;
  readonly #stream: Duplex;
  #isLoggedIn = false;
  readonly #ready: Promise<unknown>;
  #ended: string | null = null;
  /** The query before. A session runs one after the other. */
  #last: Promise<unknown> = Promise.resolve();

  /**
   * @param stream to the server, e.g. from `NodeSockets.stream`
   * @param onEnd called once, with the reason
   */
  constructor(stream: Duplex, { user, database, password, tls }: PostgresLogin, onEnd: (reason: string) => void) {
    this.#stream = stream;
    // Without explicit values, pg uses the environment variables and the password file of this process.
    this.#client = new pg.Client({
      user,
      database,
      host: 'node',
      port: 5432,
      ssl: tls === true && { ...unverified },
      application_name: 'quorate',
      password: typeof password === 'string' ? () => password : password,
      stream: () => asSocket(stream),
    });
    const end = (reason: string) => {
      if (this.#ended !== null) return;
      this.#ended = reason;
      onEnd(reason);
    };
    this.#client.on('error', (error) => end(error.message));
    this.#client.on('connect', () => (this.#isLoggedIn = true));
    this.#client.on('end', () => end('end of file'));
    this.#ready = this.#client.connect().catch((error: unknown) => {
      end(messageOf(error));
      throw error;
    });
    // A failure is reported to everybody who queries.
    this.#ready.catch(() => undefined);
  }

  get ended(): boolean {
    return this.#ended !== null;
  }

  /**
   * Runs one statement.
   * @param timeout milliseconds
   * @throws LabError 'source/silent' if the server does not respond, 'source/unreadable' with the SQLSTATE as detail if
   *   it refused
   */
  async query(statement: string | Prepared, values: readonly unknown[], timeout: number): Promise<PostgresResult> {
    const silent = () => new LabError('source/silent', `no answer within ${timeout / 1000} s`);
    try {
      return await withTimeout(this.#run(statement, values), timeout, silent, { ref: false });
    } catch (error) {
      if (error instanceof LabError) throw error;
      const code = error instanceof pg.DatabaseError ? error.code : undefined;
      if (code === undefined) throw new LabError('source/silent', messageOf(error), { cause: error });
      throw new LabError('source/unreadable', messageOf(error), { cause: error, detail: code });
    }
  }

  close(): void {
    this.#ended ??= 'closed';
    // The server may hang, so this does not wait for its end.
    void this.#client.end().catch(() => undefined);
    // pg would leave it open until the server closes it.
    if (!this.#isLoggedIn) this.#stream.destroy();
  }

  async #run(statement: string | Prepared, values: readonly unknown[]): Promise<PostgresResult> {
    await this.#ready;
    const config = typeof statement === 'string' ? { text: statement } : statement;
    const query = this.#last.then(() =>
      this.#client.query<Record<string, unknown>>({ ...config, values: [...values] }),
    );
    this.#last = query.catch(() => undefined);
    const { rows, rowCount } = await query;
    return { rows, count: rowCount ?? 0 };
  }
}

/**
 * Whether the other setting of `tls` may work. libpq tries both (`sslmode=prefer`), because `pg_hba.conf` can allow
 * only one.
 */
export const mayBeEncryption = (reason: string): boolean => /pg_hba\.conf|does not support SSL/.test(reason);

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** What pg expects of a `net.Socket`. The stream is connected from the beginning. */
function asSocket(stream: Duplex): Duplex {
  const none = () => stream;
  return Object.assign(stream, {
    connect: () => {
      setImmediate(() => stream.emit('connect'));
      return stream;
    },
    setNoDelay: none,
    setKeepAlive: none,
    ref: none,
    unref: none,
  });
}
