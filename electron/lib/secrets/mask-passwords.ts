/**
 * Matches a password by the option or key before it, e.g. `--password x`, `core.trust_password x`, `secret: 'x y'`.
 * Group 1 is the option or key, and group 2 the password. It does not match:
 * - Options that take no value, such as `--no-password`.
 * - Another option or a shell redirection in place of the value.
 * - A shell variable or a marker as the value, or the `secret:` of a marker.
 * - A numeric `token`, which is a timeout of Corosync.
 */
const passwordAfterKeywordPattern =
  /((?:(?<![\w-])--?(?!-|(?:no|ask|prompt|with|without|show|reset)-)[\w-]*(?:password|passwd|passphrase|secret|token|(?<=-)pass)|[\w.]*_password)[ \t]+(?![-<>])|(?<![\w-])--(?:[\w-]*-)?pass=|[\w.-]*(?:password|passwd|passphrase|secret|token)[ \t]*[=:][ \t]*)(?<!<secret:)(?!["']?(?:\$|<secret:)|(?<=token[ \t=:]+)\d+\b)("[^"]*"|'[^']*'|[^\s"';&|)]+)/gi;
/**
 * Matches the password in SQL's `PASSWORD 'x'` and `IDENTIFIED BY 'x'`, but not in the option `--password 'x'`. Group 1
 * is the text before it, including the opening quote.
 */
const passwordInSqlPattern = /(\b(?:PASSWORD|IDENTIFIED BY)\s+')(?<!-password\s+')(?!\$)(?:[^'\n]|'')+(?=')/gi;
/** Matches the password in a URL, e.g. `postgres://user:x@host`. Group 1 is the text before it. */
const passwordInUrlPattern = /(\b[a-z][a-z\d+.-]*:\/\/[^\s:/@]*:)(?!\$)[^\s/'"]+(?=@)/gi;

/** All patterns of passwords. In each, group 1 is the text before the password. */
export const passwordPatterns = [passwordInUrlPattern, passwordInSqlPattern, passwordAfterKeywordPattern];

/** Returns a command or text with `$PASSWORD` in place of each password, so that it can be stored and shown. */
export const maskPasswords = (text: string): string =>
  passwordPatterns.reduce((masked, pattern) => masked.replaceAll(pattern, '$1$PASSWORD'), text);
