import { text } from 'node:stream/consumers';
import { LabError } from '../../../shared/errors.ts';
import {
  bySeries,
  timeoutsOf,
  type ClientNode,
  type Connection,
  type ConnectionEvents,
  type TestClient,
} from '../../core/recipes/test-client.ts';
import { clientPasswordFile } from './commands.ts';
import { mayBeEncryption, PostgresClient } from './observe/postgres-client.ts';
import { passwordIn } from './password-file.ts';
import { hostOf } from './server-state.ts';

/** The canary's own table. The first mark creates it, and it is dropped with its last row. */
export const canaryTable = 'quorate_canary';

/** SQLSTATE of a table that does not exist (PostgreSQL 17 documentation, appendix A). */
const noTable = '42P01';

/**
 * SQLSTATEs of a session that is ended from outside, e.g. by a shutdown while its commit waits for a standby. The
 * commit can still count.
 */
const endsSession = /^(?:57P|08)/;

/**
 * Clients know all servers, and standbys refuse their writes.
 * @param name of the clients' role and database
 * @param own the address of the server on the client's node
 */
export function sqlClient(from: ClientNode, name: string, own = hostOf(from, from.node)): TestClient {
  const { sockets, nodes } = from;
  let known: Promise<string> | null = null;
  const file = () => (known ??= text(sockets.stream(`file:${clientPasswordFile}`)));
  const remotes = nodes.map((node) => ({ address: `tcp:${node === from.node ? own : hostOf(from, node)}:5432`, node }));
  const needsTls = new Set<string>();
  return {
    remotes,
    local: { address: 'tcp:127.0.0.1:5432', node: from.node },
    connect: ({ address, node }, events) => {
      const hosts = node === null ? [] : [node, hostOf(from, node)];
      const password = async () => passwordIn(await file(), { hosts, user: name, database: name }) ?? '';
      const login = { user: name, database: name, password, tls: needsTls.has(address) };
      const session = new PostgresClient(sockets.stream(`peer:${address}`, events.arrived), login, (reason) => {
        if (mayBeEncryption(reason)) needsTls[login.tls ? 'delete' : 'add'](address);
        events.ended();
      });
      void greet(session, events, timeoutsOf(from).greeting);
      return connectionOf(session, timeoutsOf(from).request);
    },
  };
}

async function greet(session: PostgresClient, events: ConnectionEvents, timeout: number): Promise<void> {
  try {
    await session.query('SELECT 1', [], timeout);
    events.serves('standalone');
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    session.close();
    events.ended();
  }
}

function connectionOf(session: PostgresClient, timeout: number): Connection {
  const query = (statement: string, ...values: readonly unknown[]) =>
    session.query(statement, values, timeout).catch((error: unknown) => {
      if (!(error instanceof LabError) || !endsSession.test(error.detail ?? '')) throw error;
      throw new LabError('source/silent', error.message, { cause: error });
    });
  /** A table that does not exist has no rows. */
  const onRows = (statement: string, ...values: readonly unknown[]) =>
    query(statement, ...values).catch((error: unknown) => {
      if (error instanceof LabError && error.detail === noTable) return { rows: [], count: 0 };
      throw error;
    });
  return {
    mark: async (series) => {
      await query(`CREATE TABLE IF NOT EXISTS ${canaryTable} (drill text, n text)`);
      await query(`INSERT INTO ${canaryTable} VALUES ($1, 'mark')`, series);
    },
    write: async (series, n) => {
      const isMarked = `EXISTS (SELECT FROM ${canaryTable} WHERE drill = $1 AND n = 'mark')`;
      return (
        (await onRows(`INSERT INTO ${canaryTable} SELECT $1::text, $2::text WHERE ${isMarked}`, series, n)).count > 0
      );
    },
    read: async (series, n) =>
      (await onRows(`SELECT FROM ${canaryTable} WHERE drill = $1 AND n = $2`, series, n)).count > 0,
    list: async () =>
      bySeries((await onRows(`SELECT * FROM ${canaryTable}`)).rows.map(({ drill, n }) => [String(drill), n])),
    cleanUp: async (series) => {
      await onRows(`DELETE FROM ${canaryTable} WHERE drill = ANY ($1)`, series);
      await onRows(
        `DO $$ BEGIN IF NOT EXISTS (SELECT FROM ${canaryTable}) THEN DROP TABLE ${canaryTable}; END IF; END $$`,
      );
    },
    close: () => session.close(),
  };
}
