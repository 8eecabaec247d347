import { text } from 'node:stream/consumers';
import { LabError } from '../../../shared/errors.ts';
import {
  groupBySeries,
  getClientTimeouts,
  type ClientNode,
  type TestConnection,
  type ConnectionEvents,
  type TestClient,
} from '../../core/recipes/test-client.ts';
import { clientPasswordFile } from './commands.ts';
import {
  mayBeTlsMismatch,
  PostgresClient,
  readClientCertificate,
  type ClientCertificate,
} from './observe/postgres-client.ts';
import { findPgpassPassword } from './password-file.ts';
import { getNodeHostAddress } from './server-state.ts';
import { getServerPort } from './server-location.ts';
import { tryRead } from '../../lib/try-read.ts';

/**
 * The table that the test client writes to. Each row has a series (column `drill`) and the number of a write (column
 * `n`). A row with `n = 'mark'` registers a series, and only a registered series accepts writes. The table is created
 * for the first series, and dropped with its last row.
 */
export const canaryTable = 'quorate_canary';

/** The SQLSTATE for a table that does not exist (PostgreSQL 17 documentation, appendix A). */
const undefinedTableState = '42P01';

/**
 * Matches the SQLSTATEs of a session that is terminated from outside, e.g. by a shutdown while its commit waits for a
 * standby. The commit may still have taken effect, so its outcome is unknown.
 */
const sessionTerminatedStates = /^(?:57P|08)/;

/**
 * Creates the client that drills and Keep writing use to write to and read from a PostgreSQL lab. It knows all servers;
 * standbys refuse its writes.
 * @param clientNode the node on which the client runs
 * @param loginName the name of both the PostgreSQL user and the database that the client logs in to
 * @param localHost the address of the server on the client's own node
 */
export function createPostgresTestClient(
  clientNode: ClientNode,
  loginName: string,
  localHost = getNodeHostAddress(clientNode, clientNode.node),
): TestClient {
  const { sockets, replicaNodes } = clientNode;
  let cachedPasswordFile: Promise<string> | null = null;
  const readPasswordFile = () => (cachedPasswordFile ??= text(sockets.stream(`file:${clientPasswordFile}`)));
  const getPort = (node: string) => getServerPort(clientNode.replicaAddresses?.get(node));
  const remotes = replicaNodes.map((node) => ({
    address: `tcp:${node === clientNode.node ? localHost : getNodeHostAddress(clientNode, node)}:${getPort(node)}`,
    node,
  }));
  const addressesNeedingTls = new Set<string>();
  let certificate: ClientCertificate = {};
  return {
    addresses: remotes,
    localEndpoint: { address: `tcp:127.0.0.1:${getPort(clientNode.node)}`, node: clientNode.node },
    connect: ({ address, node }, events) => {
      const serverHostNames = node === null ? [] : [node, getNodeHostAddress(clientNode, node)];
      const password = async () =>
        findPgpassPassword(await readPasswordFile(), {
          hosts: serverHostNames,
          port: getServerPort(address),
          user: loginName,
          database: loginName,
        }) ?? '';
      const login = {
        user: loginName,
        database: loginName,
        password,
        certificate,
        usesTls: addressesNeedingTls.has(address),
      };
      // The relay in the client's node opens the TCP connection. The callback runs when the session ends.
      const session = new PostgresClient(sockets.stream(`peer:${address}`, events.onArrival), login, (reason) => {
        // The next connection to this server tries the opposite TLS setting.
        if (mayBeTlsMismatch(reason)) {
          if (login.usesTls) addressesNeedingTls.delete(address);
          else addressesNeedingTls.add(address);
          void tryRead(readClientCertificate(sockets, getClientTimeouts(clientNode).request)).then(
            (read) => (certificate = read ?? certificate),
          );
        }
        events.onEnded();
      });
      void checkNewSession(session, events, getClientTimeouts(clientNode).greeting);
      return createConnection(session, getClientTimeouts(clientNode).request);
    },
  };
}

/** Checks that a new session works, and reports the result through `events`. */
async function checkNewSession(session: PostgresClient, events: ConnectionEvents, timeoutMs: number): Promise<void> {
  try {
    await session.query('SELECT 1', [], timeoutMs);
    // The role is not queried. `standalone` only says that the server responds.
    events.onRole('standalone');
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    session.close();
    events.onEnded();
  }
}

/**
 * Implements the test client's operations as SQL on the canary table. `write` returns false if the series is not
 * registered, and `hasWrite` returns whether a write exists.
 */
function createConnection(session: PostgresClient, timeoutMs: number): TestConnection {
  // A terminated session is reported like an unresponsive server, so that the outcome of the write counts as unknown.
  const query = (statement: string, ...values: readonly unknown[]) =>
    session.query(statement, values, timeoutMs).catch((error: unknown) => {
      if (!(error instanceof LabError) || !sessionTerminatedStates.test(error.detail ?? '')) throw error;
      throw new LabError('source/silent', error.message, { cause: error });
    });
  /** Runs a statement on the canary table, and treats a missing table as an empty one. */
  const queryTable = (statement: string, ...values: readonly unknown[]) =>
    query(statement, ...values).catch((error: unknown) => {
      if (error instanceof LabError && error.detail === undefinedTableState) return { rows: [], rowCount: 0 };
      throw error;
    });
  return {
    registerSeries: async (series) => {
      await query(`CREATE TABLE IF NOT EXISTS ${canaryTable} (drill text, n text)`);
      await query(`INSERT INTO ${canaryTable} VALUES ($1, 'mark')`, series);
    },
    write: async (series, n) => {
      const isRegisteredSql = `EXISTS (SELECT FROM ${canaryTable} WHERE drill = $1 AND n = 'mark')`;
      const { rowCount } = await queryTable(
        `INSERT INTO ${canaryTable} SELECT $1::text, $2::text WHERE ${isRegisteredSql}`,
        series,
        n,
      );
      return rowCount > 0;
    },
    hasWrite: async (series, n) =>
      (await queryTable(`SELECT FROM ${canaryTable} WHERE drill = $1 AND n = $2`, series, n)).rowCount > 0,
    readAllRows: async () =>
      groupBySeries((await queryTable(`SELECT * FROM ${canaryTable}`)).rows.map(({ drill, n }) => [String(drill), n])),
    cleanUp: async (series) => {
      await queryTable(`DELETE FROM ${canaryTable} WHERE drill = ANY ($1)`, series);
      await queryTable(
        `DO $$ BEGIN IF NOT EXISTS (SELECT FROM ${canaryTable}) THEN DROP TABLE ${canaryTable}; END IF; END $$`,
      );
    },
    close: () => session.close(),
  };
}
