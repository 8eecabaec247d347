import type { Duplex } from 'node:stream';
import pg from 'pg';
import { LabError } from '../../../../shared/errors.ts';
import { unverifiedTlsOptions } from '../../../lib/unverified-tls.ts';
import type { Timers } from '../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { withTimeout } from '../../../lib/with-timeout.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';

export interface PostgresLogin {
  readonly user: string;
  readonly database: string;
  /**
   * The password, or a function that reads it. The function is only called if the server asks for a
   * password.
   */
  readonly password: string | (() => Promise<string>);
  /** Whether to encrypt. The certificate is not verified, which is libpq's default too. */
  readonly usesTls?: boolean;
  readonly certificate?: ClientCertificate;
}

/** The certificate with which a client identifies itself, and its key. Empty if it has none. */
export interface ClientCertificate {
  readonly cert?: Buffer;
  readonly key?: Buffer;
}

/**
 * Reads the certificate that libpq presents for root on a node (PostgreSQL 17 documentation, 32.19.2).
 * @throws LabError 'source/silent' if the node does not respond
 */
export async function readClientCertificate(sockets: NodeSockets, timeoutMs: number): Promise<ClientCertificate> {
  const read = (suffix: string) => readNodeFile(sockets, `file:/root/.postgresql/postgresql.${suffix}`, timeoutMs);
  const cert = await read('crt');
  const key = cert === null ? null : await read('key');
  return cert === null || key === null ? {} : { cert, key };
}

/** A statement that the server plans only once in a session. */
export interface PreparedStatement {
  readonly name: string;
  readonly text: string;
}

export interface PostgresResult {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** The number of rows that were returned or changed. */
  readonly rowCount: number;
}

/**
 * A session with a PostgreSQL server inside a node. It wraps the `pg` client, and runs over any stream instead of a TCP
 * socket.
 */
export class PostgresClient {
  readonly #client: pg.Client;
  readonly #stream: Duplex;
  #isLoggedIn = false;
  readonly #login: Promise<unknown>;
  #endReason: string | null = null;
  /** The previous query. Queries are chained, because a session runs one at a time. */
  #previousQuery: Promise<unknown> = Promise.resolve();

  /**
   * @param stream the connection to the server, e.g. from `NodeSockets.stream`
   * @param onEnd called once when the session ends, with the reason
   * @param timers measure the timeouts of queries
   */
  constructor(
    stream: Duplex,
    { user, database, password, usesTls, certificate }: PostgresLogin,
    onEnd: (reason: string) => void,
    private readonly timers: Timers = nodeTimers,
  ) {
    this.#stream = stream;
    // Give every option explicitly, or pg would use the environment variables and the password file of this process.
    this.#client = new pg.Client({
      user,
      database,
      host: 'node',
      port: 5432,
      ssl: usesTls === true && { ...unverifiedTlsOptions, ...certificate },
      application_name: 'quorate',
      password: typeof password === 'string' ? () => password : password,
      stream: () => asSocket(stream),
    });
    const recordEnd = (reason: string) => {
      if (this.#endReason !== null) return;
      this.#endReason = reason;
      onEnd(reason);
    };
    this.#client.on('error', (error) => recordEnd(error.message));
    this.#client.on('connect', () => (this.#isLoggedIn = true));
    this.#client.on('end', () => recordEnd('end of file'));
    this.#login = this.#client.connect().catch((error: unknown) => {
      recordEnd(getErrorMessage(error));
      throw error;
    });
    // Avoid an unhandled rejection. A failed login is reported by each query instead.
    this.#login.catch(() => undefined);
  }

  get hasEnded(): boolean {
    return this.#endReason !== null;
  }

  /**
   * Runs one statement.
   * @throws LabError 'source/silent' if the server does not respond, 'source/unreadable' with the SQLSTATE as detail if
   *   it returns an error
   */
  async query(
    statement: string | PreparedStatement,
    values: readonly unknown[],
    timeoutMs: number,
  ): Promise<PostgresResult> {
    const createTimeoutError = () => new LabError('source/silent', `no response within ${timeoutMs / 1000} s`);
    try {
      return await withTimeout(this.#run(statement, values), timeoutMs, createTimeoutError, { timers: this.timers });
    } catch (error) {
      if (error instanceof LabError) throw error;
      const code = error instanceof pg.DatabaseError ? error.code : undefined;
      if (code === undefined) throw new LabError('source/silent', getErrorMessage(error), { cause: error });
      throw new LabError('source/unreadable', getErrorMessage(error), { cause: error, detail: code });
    }
  }

  close(): void {
    this.#endReason ??= 'closed';
    // Do not wait for the session to end, because the server may hang.
    void this.#client.end().catch(() => undefined);
    // Before the login is complete, pg would leave the stream open until the server closes it.
    if (!this.#isLoggedIn) this.#stream.destroy();
  }

  async #run(statement: string | PreparedStatement, values: readonly unknown[]): Promise<PostgresResult> {
    await this.#login;
    const config = typeof statement === 'string' ? { text: statement } : statement;
    const query = this.#previousQuery.then(() =>
      this.#client.query<Record<string, unknown>>({ ...config, values: [...values] }),
    );
    this.#previousQuery = query.catch(() => undefined);
    const { rows, rowCount } = await query;
    return { rows, rowCount: rowCount ?? 0 };
  }
}

/**
 * Whether a login that failed with this message may succeed with the opposite setting of `usesTls`. libpq tries both
 * (`sslmode=prefer`), because `pg_hba.conf` may allow only one.
 */
export const mayBeTlsMismatch = (reason: string): boolean => /pg_hba\.conf|does not support SSL/.test(reason);

const getErrorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Adds the methods that pg expects of a `net.Socket` to a stream that is already connected. */
function asSocket(stream: Duplex): Duplex {
  const noop = () => stream;
  return Object.assign(stream, {
    connect: () => {
      setImmediate(() => stream.emit('connect'));
      return stream;
    },
    setNoDelay: noop,
    setKeepAlive: noop,
    ref: noop,
    unref: noop,
  });
}
