/** What libpq looks up in a password file. */
export interface Lookup {
  /** The names and addresses of the server. */
  readonly hosts: readonly string[];
  readonly database: string;
  readonly user: string;
}

const field = String.raw`((?:\\.|[^:\\])*)`;
const entry = new RegExp(`^${Array.from({ length: 5 }, () => field).join(':')}`);

/**
 * The password of the first line that matches, for the port 5432. Lines are `HOST:PORT:DATABASE:USER:PASSWORD`, with
 * `*` for anything and a backslash before `:` and itself (PostgreSQL 17 documentation, 32.16). Null if there is none.
 */
export function passwordIn(text: string, { hosts, database, user }: Lookup): string | null {
  const wanted = [hosts, ['5432'], [database], [user]];
  const plain = (value: string) => value.replaceAll(/\\(.)/g, '$1');
  for (const line of text.split(/\r?\n/)) {
    const fields = line.startsWith('#') ? undefined : entry.exec(line)?.slice(1);
    if (fields === undefined) continue;
    const matches = wanted.every((values, at) => fields[at] === '*' || values.includes(plain(fields[at] ?? '')));
    if (matches) return plain(fields[4] ?? '');
  }
  return null;
}
