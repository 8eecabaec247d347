import { CommandError } from './command-error.ts';
import { goQuote, goQuoteRune } from './go-text.ts';

/** A flag of a command. A `bool` needs no value (`--force`, `--force=false`). A `list` can be given several times. */
export interface Flag {
  readonly name: string;
  /** One letter, e.g. `f` for `-f`. */
  readonly shorthand?: string;
  readonly kind: 'bool' | 'text' | 'list' | 'integer' | 'decimal';
  /** Description for the help. A word in back quotes is the name of the value, as in pflag. */
  readonly usage: string;
  /** Default value. The help shows it unless it is empty, zero or false. */
  readonly defaultValue?: string;
}

/** The result of parsing: the arguments that are not flags, in order, and the flags. */
export interface ParsedFlags {
  readonly positional: readonly string[];
  readonly flags: FlagValues;
}

/** The values of the flags in a command line, by name. */
export class FlagValues {
  constructor(
    private readonly declaredFlags: readonly Flag[],
    private readonly valuesByName: ReadonlyMap<string, readonly string[]>,
  ) {}

  /** Whether a bool flag is set. */
  bool(name: string): boolean {
    return TRUE_VALUES.has(this.text(name));
  }

  /** The last value that was given, the default value, or `''`. */
  text(name: string): string {
    return (
      this.valuesByName.get(name)?.at(-1) ?? this.declaredFlags.find((flag) => flag.name === name)?.defaultValue ?? ''
    );
  }

  /** All values that were given, in order. */
  list(name: string): readonly string[] {
    return this.valuesByName.get(name) ?? [];
  }

  /** Value of an `integer` or `decimal` flag. */
  number(name: string): number {
    return Number(this.text(name));
  }
}

const TRUE_VALUES = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
const FALSE_VALUES = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);

/**
 * Parses arguments like Go's pflag: flags and positional arguments in any order, `--name value`, `--name=value`,
 * `-n value`, `-nvalue`, `-abc` for several bools, and `--` before arguments that are not flags.
 * @throws CommandError with pflag's message, e.g. `unknown flag: --x`, `flag needs an argument: --cert`
 */
export function parseFlags(argv: readonly string[], declaredFlags: readonly Flag[]): ParsedFlags {
  const positional: string[] = [];
  const valuesByName = new Map<string, string[]>();
  const remainingArguments = [...argv];
  const assign = (flag: Flag, value: string) => {
    const problem = findValueProblem(flag, value);
    if (problem !== null) {
      const flagName = flag.shorthand === undefined ? `--${flag.name}` : `-${flag.shorthand}, --${flag.name}`;
      throw new CommandError(`invalid argument ${goQuote(value)} for ${goQuote(flagName)} flag: ${problem}`);
    }
    valuesByName.set(flag.name, [...(valuesByName.get(flag.name) ?? []), value]);
  };
  for (let argument = remainingArguments.shift(); argument !== undefined; argument = remainingArguments.shift()) {
    if (argument === '--') {
      positional.push(...remainingArguments);
      break;
    }
    if (!argument.startsWith('-') || argument === '-') positional.push(argument);
    else if (argument.startsWith('--')) parseLong(argument, declaredFlags, remainingArguments, assign);
    else parseShort(argument, declaredFlags, remainingArguments, assign);
  }
  return { positional, flags: new FlagValues(declaredFlags, valuesByName) };
}

type AssignValue = (flag: Flag, value: string) => void;

/**
 * Parses `--name=value`, `--name value`, or `--name` for a bool. A separate value is removed from `remainingArguments`.
 */
function parseLong(
  argument: string,
  declaredFlags: readonly Flag[],
  remainingArguments: string[],
  assign: AssignValue,
): void {
  // `value` is undefined if there is no `=`.
  const [, name = '', value] = /^--([^=]*)(?:=([\s\S]*))?$/.exec(argument) ?? [];
  if (name === '' || name.startsWith('-')) throw new CommandError(`bad flag syntax: ${argument}`);
  const flag = declaredFlags.find((candidate) => candidate.name === name);
  if (flag === undefined) throw new CommandError(`unknown flag: --${name}`);
  if (value !== undefined) return assign(flag, value);
  if (flag.kind === 'bool') return assign(flag, 'true');
  const nextArgument = remainingArguments.shift();
  if (nextArgument === undefined) throw new CommandError(`flag needs an argument: --${name}`);
  assign(flag, nextArgument);
}

/**
 * Parses an argument such as `-df` letter by letter. Bool flags can follow each other. The first flag with a value ends
 * the argument: the value is the rest of it (`-n=5`, `-n5`), or is removed from `remainingArguments` (`-n 5`).
 */
function parseShort(
  argument: string,
  declaredFlags: readonly Flag[],
  remainingArguments: string[],
  assign: AssignValue,
): void {
  for (let letters = argument.slice(1); letters !== '';) {
    const letter = String.fromCodePoint(letters.codePointAt(0) ?? 0);
    const flag = declaredFlags.find((candidate) => candidate.shorthand === letter);
    if (flag === undefined) {
      throw new CommandError(`unknown shorthand flag: ${goQuoteRune(letter)} in -${letters}`);
    }
    const afterLetter = letters.slice(letter.length);
    if (afterLetter.startsWith('=')) return assign(flag, afterLetter.slice(1));
    if (flag.kind === 'bool') {
      assign(flag, 'true');
      letters = afterLetter;
      continue;
    }
    if (afterLetter !== '') return assign(flag, afterLetter);
    const nextArgument = remainingArguments.shift();
    if (nextArgument === undefined)
      throw new CommandError(`flag needs an argument: ${goQuoteRune(letter)} in -${letters}`);
    return assign(flag, nextArgument);
  }
}

/** Returns Go's error message if a value is not valid for the flag's kind, and otherwise `null`. */
function findValueProblem(flag: Flag, value: string): string | null {
  const syntaxError = (parser: string) => `strconv.${parser}: parsing ${goQuote(value)}: invalid syntax`;
  switch (flag.kind) {
    case 'bool':
      return TRUE_VALUES.has(value) || FALSE_VALUES.has(value) ? null : syntaxError('ParseBool');
    case 'integer':
      return /^[-+]?\d+$/.test(value) ? null : syntaxError('ParseInt');
    case 'decimal':
      // E.g. `3`, `-1.5`, `.5` or `1e3`.
      return /^[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?$/i.test(value) ? null : syntaxError('ParseFloat');
    case 'text':
    case 'list':
      return null;
  }
}

/**
 * Yields the indexes of the positional arguments before any `--`. The caller finds the subcommand among them. Like
 * cobra, this does not report unknown flags; {@link parseFlags} does so later.
 */
export function* findPositionalIndexes(argv: readonly string[], declaredFlags: readonly Flag[]): Generator<number> {
  const boolFlags = declaredFlags.filter((flag) => flag.kind === 'bool');
  for (let index = 0; index < argv.length; index++) {
    const argument = argv[index] ?? '';
    if (argument === '--') return;
    // A flag that is not a bool takes the next argument as its value, which is skipped.
    const isLongFlagWithoutEquals = argument.startsWith('--') && !argument.includes('=');
    const isSingleShortFlag = argument.startsWith('-') && argument.length === 2;
    if (isLongFlagWithoutEquals) {
      const takesValue = !boolFlags.some((flag) => flag.name === argument.slice(2));
      if (takesValue) index++;
    } else if (isSingleShortFlag) {
      const takesValue = !boolFlags.some((flag) => flag.shorthand === argument.slice(1));
      if (takesValue) index++;
    } else if (argument !== '' && !argument.startsWith('-')) yield index;
  }
}
