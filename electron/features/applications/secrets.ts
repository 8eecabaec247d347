import { escape as escapeForUrl } from 'node:querystring';
import { isSecret } from '../../lib/secrets/is-secret.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';

/** A shorter secret is only masked as a whole word. Otherwise it would be found all over the output. */
const minDistinctLength = 4;

/** Matches the value of a switch whose name suggests a secret, such as `USE_AUTH=1`. */
const switchValuePattern = /^(?:[01yn]|no|on|off|yes|\W*)$/i;

/** Matches the password in a URL such as `postgresql://app:PASSWORD@host`. */
const passwordInUrlPattern = /^[a-z][a-z\d+.-]*:\/\/[^\s:/@]*:(.+)@[^@]*$/i;

/**
 * Returns a function that replaces the values of the secret ones among these variables by their names, e.g. `$TOKEN`.
 * It also masks the values of the command's options such as `--password`.
 */
export function createVariableMasker(
  variables: Readonly<Record<string, string>>,
  command: readonly string[] = [],
): (text: string) => string {
  const entries = Object.entries(variables);
  const secrets = [
    ...entries.filter(([name, value]) => isSecret(name, value) && !isPathOfKey(name, value)),
    ...entries.map(([, value]) => ['PASSWORD', passwordInUrlPattern.exec(value)?.[1] ?? ''] as const),
    ...listPasswordArguments(command).map((value) => ['PASSWORD', value] as const),
  ]
    // Output is masked line by line.
    .flatMap(([name, value]) => value.split(/\r?\n/).map((part) => ({ name, part })))
    .filter(({ part }) => part.length >= minDistinctLength || !switchValuePattern.test(part))
    .flatMap(({ name, part }) => listEncodings(part).map((encoded) => ({ name, part: encoded })))
    .toSorted((a, b) => b.part.length - a.part.length);
  const isInsideWord = (part: string, index: number, text: string) =>
    part.length < minDistinctLength && /\w/.test(text.charAt(index - 1) + text.charAt(index + part.length));
  return (text) =>
    secrets.reduce(
      (masked, { name, part }) =>
        masked.replaceAll(part, (_match, index: number) => (isInsideWord(part, index, masked) ? part : `$${name}`)),
      text,
    );
}

/** Lists the forms in which programs print a value: as it is, in a URL, in JSON, and in Base64. */
const listEncodings = (value: string): readonly string[] => [
  ...new Set([value, escapeForUrl(value), JSON.stringify(value).slice(1, -1), Buffer.from(value).toString('base64')]),
];

function listPasswordArguments(command: readonly string[]): readonly string[] {
  const words = command.flatMap((word) => /^(--?[\w-]+)=(.*)$/s.exec(word)?.slice(1) ?? [word]);
  const isPasswordOption = (word = '') => /^--?[\w-]+$/.test(word) && maskPasswords(`${word} x`) !== `${word} x`;
  return words.filter((word, index) => isPasswordOption(words[index - 1]) && !word.startsWith('-'));
}

const isPathOfKey = (name: string, value: string) => /key$/i.test(name) && /^(?:\/[\w.-]+){2,}$/.test(value);
