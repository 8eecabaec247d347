import { LabError } from '../../../shared/errors.ts';
import {
  isMultilineSecret,
  listMissingSecrets,
  type SecretValues,
  type UserTexts,
} from '../../../shared/model/secret-markers.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { readTextFile } from '../../lib/files/read-text-file.ts';
import type { CliContext } from '../cli.ts';
import { askWithoutEcho } from '../process/terminal.ts';

/** The options that give the values of markers. */
export interface SecretOptions {
  /** Each as `name=value`. */
  readonly secret?: readonly string[];
  /** Each as `name=path`. */
  readonly secretFile?: readonly string[];
}

/** Reads `--secret` and `--secret-file`. @throws LabError 'input/*' */
export async function readSecretOptions({ secret = [], secretFile = [] }: SecretOptions): Promise<SecretValues> {
  const fromFiles = secretFile.map(async (text) => {
    const [name, path] = splitOption(text, '--secret-file NAME=PATH');
    const file = await readTextFile(path, `the secret ${name} from`);
    return [name, file.text.replace(/\n$/, '')] as const;
  });
  return Object.fromEntries([
    ...(await Promise.all(fromFiles)),
    ...secret.map((text) => splitOption(text, '--secret NAME=VALUE')),
  ]);
}

/** The error does not quote the text, which may be the secret itself. */
function splitOption(text: string, usage: string): readonly [string, string] {
  const equalsIndex = text.indexOf('=');
  if (equalsIndex > 0) return [text.slice(0, equalsIndex), text.slice(equalsIndex + 1)];
  throw new LabError('input/invalid', 'A secret needs a name.', { field: 'secret', fix: `\`${usage}\`` });
}

/**
 * Asks at the terminal for the markers that have no value yet, and returns all values.
 * @throws LabError 'input/invalid' with the options, if nobody can answer or an answer is empty; 'cancelled'
 */
export async function askForSecrets(
  cli: CliContext,
  input: UserTexts,
  given: SecretValues = {},
): Promise<SecretValues> {
  const createError = (names: readonly string[]) => {
    const options = names.map((name) =>
      isMultilineSecret(input, name) ? `--secret-file ${name}=PATH` : `--secret ${name}=VALUE`,
    );
    const message = `The ${plural(names.length, 'secret', 'secrets')} ${formatList(names)} ${plural(names.length, 'has', 'have')} no value. Nothing was changed.`;
    return new LabError('input/invalid', message, { field: 'secret', fix: `Add \`${options.join(' ')}\`` });
  };
  const missingNames = listMissingSecrets(input, given);
  // A prompt takes one line, and the shell would run the other lines of a pasted key.
  const unaskable = missingNames.filter((name) => !cli.stdin.isTTY || isMultilineSecret(input, name));
  if (unaskable.length > 0) throw createError(unaskable);
  const secrets = { ...given };
  for (const name of missingNames) {
    const answer = await askWithoutEcho(cli, `Secret ${name}: `);
    if (answer === '') throw createError([name]);
    secrets[name] = answer;
  }
  return secrets;
}
