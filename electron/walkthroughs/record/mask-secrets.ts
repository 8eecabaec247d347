import { tokenPattern } from '../is-secret.ts';
import type { Deed } from './history.ts';

/**
 * Passwords by what is before them, e.g. `--password x`, `core.trust_password x`, `secret: 'x y'`. Options such as `--no-password` have no value,
 * and neither the next option nor an operator of the shell is one.
 */
const password =
  /((?:(?<![\w-])--?(?!-|(?:no|ask|prompt|with|without|show|reset)-)[\w-]*(?:password|passphrase|secret|token)|[\w.]*_password)[ \t]+(?![-<>])|[\w.-]*(?:password|passwd|passphrase|secret|token)[ \t]*[=:][ \t]*)(?!["']?\$)("[^"]*"|'[^']*'|[^\s"';&|)]+)/gi;
/** `PASSWORD 'x'` of SQL. The quotes stay. */
const inSql = /(\b(?:PASSWORD|IDENTIFIED BY)\s+')(?<!-password\s+')(?!\$)(?:[^'\n]|'')+(?=')/gi;
/** `postgres://user:x@host` */
const inUrl = /(\b[a-z][a-z\d+.-]*:\/\/[^\s:/@]*:)(?!\$)[^\s/'"]+(?=@)/gi;
/** Commands that print a token. */
const makesToken = /\b(?:add|token|invite)\b/;

/** A command of a draft, whose output can be saved for a later one. */
export interface DraftCommand extends Deed {
  readonly save: string | null;
}

/** Replaces tokens by `$token`, which the command that printed it saves, and passwords by `$PASSWORD`. */
export function maskSecrets(deeds: readonly Deed[]): readonly DraftCommand[] {
  const masked = deeds.map((deed): DraftCommand => ({ ...deed, save: null }));
  const names = new Map<string, string>();
  for (const [index, deed] of masked.entries()) {
    const text = deed.text.replaceAll(tokenPattern, (secret) => {
      const known = names.get(secret);
      if (known !== undefined) return `$${known}`;
      const name = names.size === 0 ? 'token' : `token${names.size + 1}`;
      names.set(secret, name);
      const maker = masked.findLastIndex((one, at) => at < index && one.save === null && makesToken.test(one.text));
      const made = masked[maker];
      if (made !== undefined) masked[maker] = { ...made, save: name };
      return `$${name}`;
    });
    masked[index] = { ...(masked[index] ?? deed), text: maskPasswords(text) };
  }
  return masked;
}

/** The text with `$PASSWORD` in place of each password. */
export const maskPasswords = (text: string): string =>
  [inUrl, inSql, password].reduce((masked, pattern) => masked.replaceAll(pattern, '$1$PASSWORD'), text);
