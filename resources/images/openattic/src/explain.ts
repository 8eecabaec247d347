import type { DatabaseLogin } from './database-ini.ts';
import { databaseIniPath } from './database-ini.ts';
import { OpenAtticError } from './refusal.ts';

/**
 * Describes a failed database connection as libpq and the server would, with a hint at the missing step of the
 * installation guide.
 */
export function explainConnectionError(error: unknown, login: DatabaseLogin): OpenAtticError {
  const { code = '', message = String(error) } = error as { readonly code?: string; readonly message?: string };
  const reason = code === 'ECONNREFUSED' ? 'Connection refused' : message;
  const text = `connection to server at "${login.host}", port ${login.port} failed: ${reason}`;
  return new OpenAtticError(503, text, chooseHint(code, message, login));
}

/** PostgreSQL's error codes, from appendix A of its documentation (version 17). */
const sqlStates = {
  invalidAuthorisation: '28000',
  wrongPassword: '28P01',
  unknownDatabase: '3D000',
  readOnlyTransaction: '25006',
};

/** Chooses the hint by the error code, which is one of Node.js or a SQLSTATE. */
function chooseHint(code: string, message: string, { host, name: databaseName }: DatabaseLogin): string | null {
  if (code === 'ECONNREFUSED')
    return `PostgreSQL on ${host} does not run, or only listens on localhost: see listen_addresses in postgresql.conf there (step 3).`;
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return `${host} is not known here: check DNS or /etc/hosts (step 1).`;
  if (code === 'ETIMEDOUT' || code === 'EHOSTUNREACH') return `${host} does not respond. Is it running?`;
  if (code === sqlStates.invalidAuthorisation && message.includes('pg_hba.conf'))
    return `${host} does not accept this host yet: add a line to pg_hba.conf there and restart PostgreSQL (step 3).`;
  if (code === sqlStates.wrongPassword) return `Copy the password from ${databaseIniPath} on the first host (step 2).`;
  if (code === sqlStates.unknownDatabase)
    return `There is no database "${databaseName}" yet: run \`oaconfig install\` on the first host (step 1).`;
  if (code === sqlStates.readOnlyTransaction)
    return `The server on ${host} is a standby: set "host" in ${databaseIniPath} to the primary.`;
  return null;
}
