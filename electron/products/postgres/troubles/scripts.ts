/** Root in these nodes may neither move the data nor send signals to the server. */
export const asPostgres = (line: string) => `runuser -u postgres -- sh -c '${line}'`;

/** Runs statements as the superuser. */
export const sql = (...statements: readonly string[]) =>
  `psql -X -v ON_ERROR_STOP=1 ${statements.map((one) => `-c "${one}"`).join(' ')}`;

/** Changes a setting of one server. */
export const set = (setting: string) => sql(`ALTER SYSTEM SET ${setting}`, 'SELECT pg_reload_conf()');

/** Restarts the server. */
export const restart = 'systemctl restart postgresql';

/** Runs a line as the owner of the data, while the server is stopped. */
export const whileStopped = (line: string) =>
  `systemctl stop postgresql\n${asPostgres(line)}\nsystemctl start postgresql`;
