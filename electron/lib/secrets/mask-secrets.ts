import { tokenPattern } from './is-secret.ts';
import { maskPasswords, passwordPatterns } from './mask-passwords.ts';

/** Matches a PEM private key. If its end is missing, as in a truncated log, the rest of the text matches. */
const privateKeyPattern = /-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g;
/** Matches the value of a JSON key that suggests a secret. Group 1 is the key with its colon. */
const secretInJsonPattern =
  /("[\w.-]*(?:token|secret|passw|passphrase|credential)[\w.-]*"\s*:\s*)"(?:[^"\\\n]|\\.)*"/gi;
/** Matches the credentials of an HTTP request. Group 1 is the text before them. */
const authorizationPattern = /(\bauthorization['"]?\s*[:=]\s*['"]?(?:basic|bearer)\s+)[^\s'"]+/gi;

/** Passwords in the commands and settings that a log repeats, each with the text before it as group 1. */
const repeatedPasswordPatterns = [
  // The short option for a password in some clients.
  /((?:-cli\b.{0,300}\s-a|\bsshpass\s+-p)\s*)\S+/g,
  // `user:password` in an option or a variable, as for curl.
  /((?:\s-u|\s--user|_USER)[\s=]+["']?[^\s:]+:)[^\s"']+/g,
  // A quoted line of a configuration file, whose name may be misspelt, e.g. `'requirepass x'`.
  /('(?:\w+ )?[\w-]+(?:pass?|auth) )[^'\n]+(?=')/gi,
  // The notice about a new value, e.g. `"ssl_passphrase_command" changed to "x"`.
  /((?:passphrase|password(?!_encryption)|secret)\w*" changed to ").+(?=")/gi,
];

/** The patterns of all that {@link maskSecrets} masks. Group 1, if there is one, is the text before the secret. */
export const secretPatterns: readonly RegExp[] = [
  privateKeyPattern,
  ...passwordPatterns,
  ...repeatedPasswordPatterns,
  secretInJsonPattern,
  authorizationPattern,
  tokenPattern,
];

/**
 * Masks everything in a text that looks like a password, a token or a private key. It is meant for logs and reports, so
 * it masks too much rather than too little: a long hash counts as a token.
 */
export const maskSecrets = (text: string): string =>
  repeatedPasswordPatterns
    .reduce(
      (masked, pattern) => masked.replaceAll(pattern, '$1$PASSWORD'),
      maskPasswords(text.replaceAll(privateKeyPattern, '$PRIVATE_KEY')),
    )
    .replaceAll(secretInJsonPattern, '$1"$SECRET"')
    .replaceAll(authorizationPattern, '$1$TOKEN')
    .replaceAll(tokenPattern, '$TOKEN');

/** Returns a function that masks the successive lines of one stream, in which a private key spans several lines. */
export function createLineMasker(): (line: string) => string {
  let isInsideKey = false;
  return (line) => {
    // The lines of a key are Base64. Any other line ends the key, so that a truncated key does not hide the whole log.
    const isKeyLine =
      isInsideKey && /^\s*['"]?(?:[\w+/=]*|-----END [A-Z ]*-----)(?:\\n)?['"]?(?: \+|,)?\s*$/.test(line);
    const beginsKey = /-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(line);
    isInsideKey = (isKeyLine || beginsKey) && !line.includes('-----END ');
    return isKeyLine ? '$PRIVATE_KEY' : maskSecrets(line);
  };
}
