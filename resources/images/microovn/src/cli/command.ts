import type { DaemonClient } from './daemon.ts';
import { goQuote } from './go-text.ts';
import type { Flag, FlagValues } from './flags.ts';

/** The input, output and environment of a `microovn` command. Tests pass their own. */
export interface CommandEnvironment {
  print(text: string): void;
  printError(text: string): void;
  /** Reads the next line of stdin without its line ending; `null` at the end of the input. */
  readLine(): Promise<string | null>;
  /** All of stdin. */
  readAllStdin(): Promise<string>;
  readonly variables: Readonly<Record<string, string | undefined>>;
  hostName(): string;
  /** The address that `cluster bootstrap` uses, without port. `null` if no interface has one. */
  hostAddress(): string | null;
  /** Version of an installed Debian package, or `unknown` if it is not installed. */
  packageVersion(name: string): Promise<string>;
  now(): Date;
}

/** Everything that a running command can use. */
export interface MicroOvnInvocation extends CommandEnvironment {
  readonly args: readonly string[];
  readonly flags: FlagValues;
  readonly daemon: DaemonClient;
}

/** Checks the arguments of a command. Returns the problem, e.g. `accepts 1 arg(s), received 0`, or `null`. */
export type ArgumentRule = (args: readonly string[], commandPath: string) => string | null;

/** A command of `microovn`, modelled on Go's cobra, with its subcommands in the order of the help. */
export interface MicroOvnCommand {
  readonly name: string;
  /** For the help, e.g. `NAME`. */
  readonly argumentNames?: string;
  /** One line for the list of commands. */
  readonly summary: string;
  /** First paragraph of the help. Default: `summary`. */
  readonly description?: string;
  readonly flags?: readonly Flag[];
  readonly subcommands?: readonly MicroOvnCommand[];
  /** Default: any arguments. For the root command, an unknown argument is an unknown command. */
  readonly argumentRule?: ArgumentRule;
  /** Passes on all arguments without parsing them, including `--help`. */
  readonly skipsFlagParsing?: true;
  /**
   * Runs the command. If it throws a CommandError, that is printed, and the exit code is 1. Instead of a function,
   * `'help'` (the default) prints the help on stdout, and `'usage'` prints the usage on stderr. Both exit with code 0.
   */
  readonly run?: ((invocation: MicroOvnInvocation) => Promise<void>) | 'help' | 'usage';
  /** Called instead of `run` for `--version`. */
  readonly printVersion?: (environment: CommandEnvironment) => Promise<void>;
}

/** Creates a rule that accepts exactly `count` arguments. */
export function exactArgs(count: number): ArgumentRule {
  return (args) => (args.length === count ? null : `accepts ${String(count)} arg(s), received ${String(args.length)}`);
}

/** Creates a rule that accepts exactly one argument, which must be one of `values`. */
export function oneArgOf(values: readonly string[]): ArgumentRule {
  return (args, commandPath) => {
    const [value = ''] = args;
    return (
      exactArgs(1)(args, commandPath) ??
      (values.includes(value) ? null : `invalid argument ${goQuote(value)} for ${goQuote(commandPath)}`)
    );
  };
}

/** Accepts no arguments. Any argument is treated as a mistyped subcommand. */
export const noSubcommand: ArgumentRule = (args, commandPath) =>
  args[0] === undefined ? null : `unknown command ${goQuote(args[0])} for ${goQuote(commandPath)}`;
