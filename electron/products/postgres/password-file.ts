/** The connection for which libpq looks up a password in a password file (`.pgpass`). */
export interface PasswordLookup {
  /** The names and addresses of the server. */
  readonly hosts: readonly string[];
  readonly port: number;
  readonly database: string;
  readonly user: string;
}

/** One field of a line: escaped characters, and any others except `:`. */
const field = String.raw`((?:\\.|[^:\\])*)`;
const linePattern = new RegExp(`^${Array.from({ length: 5 }, () => field).join(':')}`);

/**
 * Finds a password in the text of a `.pgpass` file as libpq does: the first line that matches the connection decides.
 * Lines are `HOST:PORT:DATABASE:USER:PASSWORD`, where `*` matches anything and a backslash
 * escapes `:` and itself. Returns null if no line matches.
 */
export function findPgpassPassword(text: string, { hosts, port, database, user }: PasswordLookup): string | null {
  const acceptedValues = [hosts, [String(port)], [database], [user]];
  const unescapeField = (value: string) => value.replaceAll(/\\(.)/g, '$1');
  for (const line of text.split(/\r?\n/)) {
    const fields = line.startsWith('#') ? undefined : linePattern.exec(line)?.slice(1);
    if (fields === undefined) continue;
    const matches = acceptedValues.every(
      (values, index) => fields[index] === '*' || values.includes(unescapeField(fields[index] ?? '')),
    );
    if (matches) return unescapeField(fields[4] ?? '');
  }
  return null;
}
