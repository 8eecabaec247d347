/**
 * Matches words that look like a join token: 40 or more characters of base64 without a slash, with at least one digit
 * and one letter. Paths do not match, since they have slashes between short words.
 */
export const tokenPattern = /(?<![\w+/=-])(?=[\w+=-]*\d)(?=[\w+=-]*[A-Za-z])[\w+=-]{40,}(?![\w+/=-])/g;

/** Matches names that suggest a secret, e.g. `token`, `join_token`, `DB_PASSWORD`, `MYSQL_PWD`, `apiKey`. */
const secretName = /token|secret|passw|passphrase|credential|key$|auth$|dsn$|(?:^|_)pass$|_pwd?$/i;

/**
 * Whether an output that a walkthrough saves must not be shown: its name suggests a secret, or it contains a token or a
 * private key.
 */
export function isSecret(name: string, value: string): boolean {
  return secretName.test(name) || value.search(tokenPattern) !== -1 || value.includes('PRIVATE KEY-----');
}
