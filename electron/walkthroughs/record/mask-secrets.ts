import { tokenPattern } from '../../secrets/is-secret.ts';
import { maskPasswords } from '../../secrets/mask-passwords.ts';
import type { Deed } from './history.ts';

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
