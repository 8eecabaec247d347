/**
 * Passwords by what is before them, e.g. `--password x`, `core.trust_password x`, `secret: 'x y'`. Options such as
 * `--no-password` have no value, and neither the next option nor an operator of the shell is one. A token that is a
 * number is a timeout of Corosync.
 */
const password =
  /((?:(?<![\w-])--?(?!-|(?:no|ask|prompt|with|without|show|reset)-)[\w-]*(?:password|passphrase|secret|token)|[\w.]*_password)[ \t]+(?![-<>])|[\w.-]*(?:password|passwd|passphrase|secret|token)[ \t]*[=:][ \t]*)(?!["']?\$|(?<=token[ \t=:]+)\d+\b)("[^"]*"|'[^']*'|[^\s"';&|)]+)/gi;
/** `PASSWORD 'x'` of SQL. The quotes stay. */
const inSql = /(\b(?:PASSWORD|IDENTIFIED BY)\s+')(?<!-password\s+')(?!\$)(?:[^'\n]|'')+(?=')/gi;
/** `postgres://user:x@host` */
const inUrl = /(\b[a-z][a-z\d+.-]*:\/\/[^\s:/@]*:)(?!\$)[^\s/'"]+(?=@)/gi;

/** The text with `$PASSWORD` in place of each password. */
export const maskPasswords = (text: string): string =>
  [inUrl, inSql, password].reduce((masked, pattern) => masked.replaceAll(pattern, '$1$PASSWORD'), text);
