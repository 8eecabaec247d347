import { parseArgs, type ParseArgsConfig } from 'node:util';

/**
 * Parses the options and positional arguments of a Quorate command in a walkthrough. Only `--set` may be repeated.
 * @throws TypeError that names the invalid option
 */
export function parseActionOptions(args: string[], options: NonNullable<ParseArgsConfig['options']>) {
  const parsed = parseArgs({ args, options, allowPositionals: true, strict: true, tokens: true });
  const names = parsed.tokens.flatMap((token) => (token.kind === 'option' && token.name !== 'set' ? token.name : []));
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate !== undefined) throw new TypeError(`\`--${duplicate}\` appears twice`);
  return parsed;
}

/** Returns the error message for surplus arguments. */
export const describeSurplusArguments = (args: readonly string[]) =>
  `This command has no place for "${args.join(' ')}".`;
