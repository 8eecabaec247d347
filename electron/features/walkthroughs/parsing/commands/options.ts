import { parseArgs, type ParseArgsConfig } from 'node:util';

/** The options and other words of one of Quorate's own commands. @throws TypeError that names the option */
export function parse(args: string[], options: NonNullable<ParseArgsConfig['options']>) {
  const parsed = parseArgs({ args, options, allowPositionals: true, strict: true, tokens: true });
  const names = parsed.tokens.flatMap((token) => (token.kind === 'option' && token.name !== 'set' ? token.name : []));
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined) throw new TypeError(`\`--${twice}\` appears twice`);
  return parsed;
}

/** The mistake of words that are left over. */
export const tooMany = (words: readonly string[]) => `This command has no place for "${words.join(' ')}".`;
