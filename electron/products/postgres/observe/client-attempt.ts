import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import type { ClientAttempt } from '../../../core/observers/client-probe.ts';
import type { PostgresClientProfile } from './clients.ts';
import { mayBeTlsMismatch, PostgresClient, readClientCertificate } from './postgres-client.ts';
import { stripSocketPath } from '../../../engines/nodes/byte-stream.ts';
import { getServerPort } from '../server-location.ts';

/** Returns a subquery for the name of one permanent user table that meets the SQL condition. */
const buildFirstTableSubquery = (condition: string) => `(SELECT oid::regclass::text FROM pg_class
  WHERE oid >= 16384 AND relkind IN ('r', 'p') AND relpersistence <> 't' AND relname <> 'quorate_canary' AND ${condition} LIMIT 1)`;

/**
 * Sent to each server and returned by it. It fills more than one packet in each direction, so that a path fails that
 * only loses large ones.
 */
const padding = ' '.repeat(3000);

/** The query for what this session may write. User objects have OIDs from 16384 (`FirstNormalObjectId`). */
const rightsQuery = `SELECT $1::text, pg_is_in_recovery() AS "isStandby",
  current_setting('transaction_read_only')::bool AS "isReadOnly",
  coalesce(has_schema_privilege(current_schema(), 'CREATE'), false) AS "mayCreate",
  ${buildFirstTableSubquery("has_schema_privilege(relnamespace, 'USAGE') AND has_any_column_privilege(oid, 'INSERT')")} AS writable,
  ${buildFirstTableSubquery('relowner = quote_ident(current_user)::regrole')} AS own,
  has_table_privilege('pg_settings', 'UPDATE') AS "mayLock",
  (SELECT json_build_object('table', adrelid::regclass::text, 'sequence', seqrelid::regclass::text)
    FROM pg_attrdef JOIN pg_depend ON classid = pg_attrdef.tableoid AND objid = pg_attrdef.oid
      JOIN pg_sequence ON refclassid = 'pg_class'::regclass AND refobjid = seqrelid JOIN pg_class ON pg_class.oid = adrelid
    WHERE relpersistence <> 't' AND has_schema_privilege(relnamespace, 'USAGE') AND has_any_column_privilege(adrelid, 'INSERT')
      AND NOT has_sequence_privilege(seqrelid, 'USAGE, UPDATE')
    ORDER BY adrelid, seqrelid LIMIT 1) AS "deniedSequence"`;

/** A sequence that the role may not use, although it is the default of a table into which the role may insert. */
const deniedSequenceSchema = v.object({ table: v.string(), sequence: v.string() });
export type DeniedSequence = v.InferOutput<typeof deniedSequenceSchema>;

type OnDeniedSequence = (serverNode: string, denied: DeniedSequence | null) => void;

const rightsSchema = v.object({
  isReadOnly: v.boolean(),
  mayCreate: v.boolean(),
  /** A table into which the role may insert, or null. */
  writable: v.nullable(v.string()),
  /** A table that the role owns, or null. */
  own: v.nullable(v.string()),
  /** Whether the role may lock rows of `pg_settings`, which `noOpWriteStatement` does. */
  mayLock: v.boolean(),
});

/**
 * A statement that the server checks like any write. It finds no row, so it uses no transaction ID, and it locks no
 * user table.
 */
const noOpWriteStatement = 'SELECT FROM pg_settings WHERE false FOR UPDATE';

/**
 * Returns the statements that test whether a session with these rights can write, without committing anything. A real
 * write uses up a transaction ID and space in the WAL, so:
 * - If the rights say that a write works, only `noOpWriteStatement` is run, if the role may run it.
 * - Otherwise a real write is tried and rolled back, to get the error that clients would get.
 */
export function buildProbeStatements({
  isReadOnly,
  mayCreate,
  writable: writableTable,
  own: ownedTable,
  mayLock,
}: v.InferOutput<typeof rightsSchema>): readonly string[] {
  const table = writableTable ?? ownedTable;
  // A role that owns a table but may insert into none has lost its right to write. A role without any table must be
  // able to create one.
  const hasWriteRight = table === null ? mayCreate : writableTable !== null;
  const shouldWriteSucceed = !isReadOnly && hasWriteRight;
  if (shouldWriteSucceed) return mayLock ? [noOpWriteStatement] : [];
  return [
    'BEGIN',
    table === null ? 'CREATE TABLE quorate_probe ()' : `INSERT INTO ${table} SELECT WHERE false`,
    'ROLLBACK',
  ];
}

/**
 * Creates `ClientProbe.attempt` for PostgreSQL: a function that logs in to a server as the lab's clients do, and tests
 * a write. It rejects with the error that a client would get. If that error may be due to the wrong TLS setting, it
 * tries once more with the opposite setting.
 * @param onDeniedSequence called after each login to a primary. Such a sequence does not fail the attempt, because the
 *   other tables still accept writes
 */
export function createClientAttempt(
  clientProfile: PostgresClientProfile,
  onDeniedSequence: OnDeniedSequence,
): (attempt: ClientAttempt) => Promise<void> {
  // The routes, from a client's node to a server's address, that need TLS. They are remembered, because each attempt
  // with the wrong TLS setting leaves a line in the server's log.
  const routesNeedingTls = new Set<string>();
  return async (attempt) => {
    const route = `${attempt.clientNode} ${attempt.address}`;
    const usesTls = routesNeedingTls.has(route);
    try {
      await runSession(clientProfile, attempt, usesTls, onDeniedSequence);
    } catch (firstError) {
      if (!(firstError instanceof LabError) || !mayBeTlsMismatch(firstError.message)) throw firstError;
      if (clientProfile.lacksTls === true) throw firstError;
      try {
        await runSession(clientProfile, attempt, !usesTls, onDeniedSequence);
      } catch (secondError) {
        throw chooseErrorToReport(firstError, secondError);
      }
      // The opposite setting has worked.
      if (usesTls) routesNeedingTls.delete(route);
      else routesNeedingTls.add(route);
    }
  };
}

/**
 * Chooses between the errors of both TLS settings. If the second is not about TLS, that setting was right, so its error
 * is the real problem. If both may be about TLS, the first is preferred, provided that the server itself has sent it.
 */
function chooseErrorToReport(firstError: LabError, secondError: unknown): unknown {
  const wereBothRefused = secondError instanceof LabError && mayBeTlsMismatch(secondError.message);
  const isFirstFromServer = firstError.code === 'source/unreadable';
  return wereBothRefused && isFirstFromServer ? firstError : secondError;
}

/**
 * Runs one login and test write. The timeout restarts whenever data arrives, because a login takes five round trips and
 * a slow link is not a broken one.
 */
async function runSession(
  clientProfile: PostgresClientProfile,
  attempt: ClientAttempt,
  usesTls: boolean,
  onDeniedSequence: OnDeniedSequence,
): Promise<void> {
  const { sockets, address, timeout: timeoutMs, acceptsWrites } = attempt;
  const certificate = usesTls ? await readClientCertificate(sockets, timeoutMs) : {};
  const timeoutSeconds = Math.ceil(timeoutMs / 1000);
  let stopTimer = () => {};
  const restartTimer = () => {
    stopTimer();
    stopTimer = sockets.timers.after(timeoutMs, () =>
      stream.destroy(new LabError('source/silent', `no response within ${timeoutSeconds} s`)),
    );
  };
  const stream = sockets.stream(`peer:${address} ${timeoutSeconds}`, restartTimer);
  restartTimer();
  const login = {
    user: clientProfile.name,
    database: clientProfile.name,
    password: () => readPassword(clientProfile, attempt),
    usesTls,
    certificate,
  };
  const client = new PostgresClient(stream, login, () => undefined, sockets.timers);
  // The first query includes the five round trips of the login.
  const query = (statement: string, ...values: readonly string[]) => client.query(statement, values, timeoutMs * 5);
  try {
    // Only a server that should accept writes, i.e. a primary, gets a test write.
    if (acceptsWrites) {
      const { rows } = await query(rightsQuery, padding);
      // A test write would put an error into the log of a standby, which is tried while no primary is known.
      if (rows[0]?.['isStandby'] === true) throw new LabError('source/unreadable', 'server is in hot standby mode');
      onDeniedSequence(attempt.node, v.parse(v.nullish(deniedSequenceSchema, null), rows[0]?.['deniedSequence']));
      for (const statement of buildProbeStatements(v.parse(rightsSchema, rows[0]))) await query(statement);
    } else {
      await query('SELECT $1::text', padding);
    }
  } catch (error) {
    throw error instanceof LabError ? stripSocketPath(error) : error;
  } finally {
    client.close();
    stopTimer();
  }
}

/** Reads the clients' password from the password file on the client's node. Throws if libpq would find none there. */
async function readPassword(
  clientProfile: PostgresClientProfile,
  { sockets, node: serverNode, clientNode, address, timeout: timeoutMs }: ClientAttempt,
): Promise<string> {
  // With `private:`, the node refuses to read a file to which other users have access.
  const path = `${clientProfile.needsPrivateFile ? 'private' : 'file'}:${clientProfile.passwordFile}`;
  const file = await readNodeFile(sockets, path, timeoutMs).catch((error: unknown) => {
    // oxlint-disable-next-line quorate/own-words -- the words of the C library
    if (!(error instanceof LabError) || !/Operation not permitted/.test(error.message)) throw error;
    throw new LabError(
      'source/unreadable',
      `${clientProfile.passwordFile} on ${clientNode} has group or world access`,
      {
        reason: 'open-password-file',
      },
    );
  });
  // The address is `tcp:HOST:PORT`.
  const password = clientProfile.findPassword(file?.toString() ?? '', {
    hosts: [serverNode, address.split(':')[1] ?? ''],
    port: getServerPort(address),
  });
  if (password !== null && password !== '') return password;
  throw new LabError(
    'source/unreadable',
    `${clientProfile.passwordFile} on ${clientNode} has no password for ${clientProfile.name}`,
    {
      reason: 'no-password',
    },
  );
}
