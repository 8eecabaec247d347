import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import type { Attempt } from '../../../core/observers/client-probe.ts';
import type { Clients } from './clients.ts';
import { mayBeEncryption, PostgresClient } from './postgres-client.ts';
import { withoutPath } from '../../../engines/nodes/byte-stream.ts';

const firstTable = (condition: string) => `(SELECT oid::regclass::text FROM pg_class
  WHERE oid >= 16384 AND relkind IN ('r', 'p') AND relpersistence <> 't' AND relname <> 'quorate_canary' AND ${condition} LIMIT 1)`;

/** What this session may write. Objects of users have ids from 16384 (`FirstNormalObjectId`). */
const rightsQuery = `SELECT current_setting('transaction_read_only')::bool AS "isReadOnly",
  coalesce(has_schema_privilege(current_schema(), 'CREATE'), false) AS "mayCreate",
  ${firstTable("has_schema_privilege(relnamespace, 'USAGE') AND has_any_column_privilege(oid, 'INSERT')")} AS writable,
  ${firstTable('relowner = quote_ident(current_user)::regrole')} AS own,
  has_table_privilege('pg_settings', 'UPDATE') AS "mayLock"`;

const rights = v.object({
  isReadOnly: v.boolean(),
  mayCreate: v.boolean(),
  /** A table into which it may insert. */
  writable: v.nullable(v.string()),
  /** One that it owns. */
  own: v.nullable(v.string()),
  mayLock: v.boolean(),
});

/**
 * The server checks this like any write. As it finds no row, it gets no transaction id, and it locks no table of the
 * user.
 */
const emptyWrite = 'SELECT FROM pg_settings WHERE false FOR UPDATE';

/**
 * The statements of a write that is not committed. A real one costs a transaction id and write-ahead log, so it is only
 * tried if it is expected to fail. Then the error is the one that clients get. A role that may fill tables but not
 * create them counts as able to write.
 */
export function writeFor({
  isReadOnly,
  mayCreate,
  writable,
  own,
  mayLock,
}: v.InferOutput<typeof rights>): readonly string[] {
  const table = writable ?? own;
  const isAllowed = !isReadOnly && (table === null ? mayCreate : writable !== null);
  if (isAllowed) return mayLock ? [emptyWrite] : [];
  return [
    'BEGIN',
    table === null ? 'CREATE TABLE quorate_probe ()' : `INSERT INTO ${table} SELECT WHERE false`,
    'ROLLBACK',
  ];
}

/** `ClientProbe.attempt` for PostgreSQL. */
export function attemptAs(clients: Clients): (attempt: Attempt) => Promise<void> {
  // The wrong choice leaves a line in the server's log, so the right one is kept.
  const needsTls = new Set<string>();
  return async (attempt) => {
    const way = `${attempt.from} ${attempt.address}`;
    const tls = needsTls.has(way);
    try {
      await session(clients, attempt, tls);
    } catch (first) {
      if (!(first instanceof LabError) || !mayBeEncryption(first.message)) throw first;
      try {
        await session(clients, attempt, !tls);
      } catch (second) {
        if (second instanceof LabError && mayBeEncryption(second.message))
          throw first.code === 'source/unreadable' ? first : second;
        throw second;
      }
      needsTls[tls ? 'delete' : 'add'](way);
    }
  };
}

/** The time limit is for each silence, since a login takes five round trips and a slow link is not a broken one. */
async function session(clients: Clients, attempt: Attempt, tls: boolean): Promise<void> {
  const { sockets, address, timeout, writes } = attempt;
  const seconds = Math.ceil(timeout / 1000);
  let stopTimer = () => {};
  const listen = () => {
    stopTimer();
    stopTimer = nodeTimers.after(timeout, () =>
      stream.destroy(new LabError('source/silent', `no answer within ${seconds} s`)),
    );
  };
  const stream = sockets.stream(`peer:${address} ${seconds}`, listen);
  listen();
  const login = { user: clients.name, database: clients.name, password: () => passwordOf(clients, attempt), tls };
  const client = new PostgresClient(stream, login, () => undefined);
  const query = (statement: string) => client.query(statement, [], timeout * 5);
  try {
    const { rows } = await query(writes ? rightsQuery : '');
    for (const statement of writes ? writeFor(v.parse(rights, rows[0])) : []) await query(statement);
  } catch (error) {
    throw error instanceof LabError ? withoutPath(error) : error;
  } finally {
    client.close();
    stopTimer();
  }
}

async function passwordOf(clients: Clients, { sockets, node, from, address, timeout }: Attempt): Promise<string> {
  const path = `${clients.needsPrivateFile ? 'private' : 'file'}:${clients.passwordFile}`;
  const file = await readFile(sockets, path, timeout).catch((error: unknown) => {
    // oxlint-disable-next-line quorate/own-words -- the words of the C library
    if (!(error instanceof LabError) || !/Operation not permitted/.test(error.message)) throw error;
    throw new LabError('source/unreadable', `${clients.passwordFile} on ${from} has group or world access`, {
      reason: 'open-password-file',
    });
  });
  const password = clients.passwordIn(file?.toString() ?? '', [node, address.split(':')[1] ?? '']);
  if (password !== null && password !== '') return password;
  throw new LabError('source/unreadable', `${clients.passwordFile} on ${from} has no password for ${clients.name}`, {
    reason: 'no-password',
  });
}
