/** The connection for which libpq looks up a password in a password file (`.pgpass`). */
export interface PasswordLookup {
  /** The names and addresses of the server. */
  readonly hosts: readonly string[];
  readonly database: string;
  readonly user: string;
}

const field = String.raw`((?:\\.|[^:\\])*)`;
const entry = new RegExp(`^${Array.from({ length: 5 }, () => field).join(':')}`);

/**
 * Finds a password in the text of a `.pgpass` file as libpq does: that of the first line which matches, for the port
 * 5432. Lines are `HOST:PORT:DATABASE:USER:PASSWORD`, where `*` matches anything and a backslash escapes `:` and itself
 * (PostgreSQL 17 documentation, 32.16). Returns null if no line matches.
 */
export function findPgpassPassword(text: string, { hosts, database, user }: PasswordLookup): string | null {
  const acceptedValues = [hosts, ['5432'], [database], [user]];
  const unescapeField = (value: string) => value.replaceAll(/\\(.)/g, '$1');
  for (const line of text.split(/\r?\n/)) {
    const fields = line.startsWith('#') ? undefined : entry.exec(line)?.slice(1);
    if (fields === undefined) continue;
    const matches = acceptedValues.every(
      (values, index) => fields[index] === '*' || values.includes(unescapeField(fields[index] ?? '')),
    );
    if (matches) return unescapeField(fields[4] ?? '');
  }
  return null;
}
