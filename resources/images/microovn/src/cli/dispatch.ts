import type { MicroOvnCommand, CommandEnvironment } from './command.ts';
import { CommandError } from './command-error.ts';
import { DaemonClient, getControlSocketPath } from './daemon.ts';
import { parseFlags, findPositionalIndexes } from './flags.ts';
import { goQuote } from './go-text.ts';
import { GLOBAL_FLAGS, formatCobraHelp, formatCommandPath, formatCobraUsage, type CommandPath } from './help.ts';
import { formatCobraSuggestions } from './suggest.ts';

/**
 * Runs a command line like Go's cobra: finds the command, parses flags, checks arguments, and runs it.
 * @param argv - the command line without the program's name
 * @returns the exit code: 0, or 1 for a failure, which is printed to stderr as `Error: <message>`
 */
export async function dispatch(
  root: MicroOvnCommand,
  argv: readonly string[],
  environment: CommandEnvironment,
): Promise<number> {
  const { path, remainingArgv } = findCommand([root], argv);
  const command = path.at(-1) ?? root;
  try {
    // The root command takes no arguments. If no subcommand matched, a positional argument is a mistyped subcommand.
    const isRootCommand = path.length === 1;
    if (command.subcommands !== undefined && isRootCommand) {
      const unknownWord = findFirstPositional(remainingArgv, path);
      if (unknownWord !== undefined) return reportUnknownCommand(unknownWord, root, environment);
    }
    const isTopLevelHelp = command.name === 'help' && path.length === 2;
    if (isTopLevelHelp) return printHelpTopic(root, remainingArgv, environment);
    await executeCommand(path, remainingArgv, environment);
    return 0;
  } catch (thrown) {
    if (!(thrown instanceof CommandError)) throw thrown;
    environment.printError(`Error: ${thrown.message}\n`);
    return 1;
  }
}

/**
 * Descends through the subcommands named in the arguments, and removes their names from the arguments. The returned
 * `path` has the root command, then each subcommand.
 */
function findCommand(
  path: CommandPath,
  argv: readonly string[],
): { path: CommandPath; remainingArgv: readonly string[] } {
  const command = path.at(-1) ?? path[0];
  const [index] = findPositionalIndexes(argv, listFlags(command));
  if (index === undefined) return { path, remainingArgv: argv };
  const subcommand = command.subcommands?.find((candidate) => candidate.name === argv[index]);
  if (subcommand === undefined) return { path, remainingArgv: argv };
  const argvWithoutName = argv.filter((_, position) => position !== index);
  return findCommand([...path, subcommand], argvWithoutName);
}

function listFlags(command: MicroOvnCommand) {
  return [...(command.flags ?? []), ...GLOBAL_FLAGS];
}

function findFirstPositional(argv: readonly string[], path: CommandPath): string | undefined {
  const command = path.at(-1) ?? path[0];
  const [index] = findPositionalIndexes(argv, listFlags(command));
  return index === undefined ? undefined : argv[index];
}

function reportUnknownCommand(word: string, root: MicroOvnCommand, environment: CommandEnvironment): number {
  const suggestions = formatCobraSuggestions(
    word,
    (root.subcommands ?? []).map(({ name }) => name),
  );
  environment.printError(`Error: unknown command ${goQuote(word)} for ${goQuote(root.name)}${suggestions}\n`);
  environment.printError(`Run '${root.name} --help' for usage.\n`);
  return 1;
}

/**
 * Runs `help [command]`, which prints the help of the command that `argv` names. As in cobra, an unknown topic also
 * exits with 0.
 */
function printHelpTopic(root: MicroOvnCommand, argv: readonly string[], environment: CommandEnvironment): number {
  const { positional } = parseFlags(argv, GLOBAL_FLAGS);
  const { path, remainingArgv } = findCommand([root], positional);
  const isUnknownTopic = path.length === 1 && remainingArgv.length > 0;
  if (isUnknownTopic) {
    const quotedTopic = remainingArgv.map((word) => `\`${word}\``).join(' ');
    environment.printError(`Unknown help topic [${quotedTopic}]\n${formatCobraUsage([root])}`);
  } else environment.print(formatCobraHelp(path));
  return 0;
}

/**
 * Parses the flags of the last command in `path` and checks its arguments. Then prints its help, version or usage, or
 * runs it.
 */
async function executeCommand(
  path: CommandPath,
  argv: readonly string[],
  environment: CommandEnvironment,
): Promise<void> {
  const command = path.at(-1) ?? path[0];
  // A command that skips flag parsing accepts any arguments, even `--help`.
  const { positional, flags } = parseFlags(command.skipsFlagParsing ? [] : argv, listFlags(command));
  if (flags.bool('help') || command.run === undefined) return environment.print(formatCobraHelp(path));
  const problem = command.argumentRule?.(positional, formatCommandPath(path)) ?? null;
  if (problem !== null) throw new CommandError(problem);
  if (command.printVersion !== undefined && flags.bool('version')) return command.printVersion(environment);
  // Instead of a function, `run` can name the text to print.
  if (command.run === 'help') return environment.print(formatCobraHelp(path));
  if (command.run === 'usage') return environment.printError(formatCobraUsage(path));
  const trace = flags.bool('debug') ? (line: string) => environment.printError(`${line}\n`) : undefined;
  const daemon = new DaemonClient(getControlSocketPath(flags.text('state-dir'), environment.variables), trace);
  await command.run({ ...environment, args: positional, flags, daemon });
}
