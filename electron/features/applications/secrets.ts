import { isSecret } from '../../lib/secrets/is-secret.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';

/** A shorter value, such as `1` or `no`, would be found all over the output. */
const minSecretLength = 4;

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
    .filter(({ part }) => part.length >= minSecretLength)
    .toSorted((a, b) => b.part.length - a.part.length);
  return (text) => secrets.reduce((masked, { name, part }) => masked.replaceAll(part, () => `$${name}`), text);
}

function listPasswordArguments(command: readonly string[]): readonly string[] {
  const words = command.flatMap((word) => /^(--?[\w-]+)=(.*)$/s.exec(word)?.slice(1) ?? [word]);
  const isPasswordOption = (word = '') => /^--?[\w-]+$/.test(word) && maskPasswords(`${word} x`) !== `${word} x`;
  return words.filter((word, index) => isPasswordOption(words[index - 1]) && !word.startsWith('-'));
}

const isPathOfKey = (name: string, value: string) => /key$/i.test(name) && /^(?:\/[\w.-]+){2,}$/.test(value);
