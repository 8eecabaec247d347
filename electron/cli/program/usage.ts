import type { Command } from 'commander';
import { didYouMean } from '../../lib/did-you-mean.ts';

/**
 * Command names that users know from other tools, each group with the `quorate` commands to suggest instead. Only
 * commands that exist at the current level are suggested. Both lists are separated by spaces.
 */
const synonyms: readonly (readonly [foreignNames: string, suggestions: string])[] = [
  ['status ps ls labs', 'list inspect'],
  ['show describe info get', 'inspect list'],
  ['rm remove delete del down', 'destroy remove'],
  ['ssh console attach bash sh', 'shell'],
  ['create new up launch save make', 'deploy take add'],
  ['log tail', 'logs'],
  ['check lint', 'validate'],
  ['disconnect partition isolate', 'cut'],
  ['connect heal uncut', 'reconnect'],
  ['backup checkpoint rollback revert', 'snapshot'],
  ['scale grow join', 'member add'],
  ['ping traceroute path', 'trace'],
  ['tcpdump sniff pcap wireshark', 'capture'],
  ['topology network', 'graph'],
  ['unpause', 'resume'],
  ['fix recover', 'repair'],
  ['promote switchover upgrade action', 'do'],
  ['failover', 'drill do'],
  ['rto rpo downtime', 'drill'],
];

/**
 * Makes Commander print a command's usage errors in the format of all other errors, with a suggested fix.
 * @param commandPath e.g. `quorate member`
 */
export function configureUsageErrors(command: Command, commandPath: string): void {
  command.configureOutput({ outputError: (text, write) => write(formatUsageError(text, command, commandPath)) });
}

/**
 * Reformats an error text of Commander, such as `error: unknown option '--nme'` with the second line
 * `(Did you mean --name?)`, as a message and a `fix:` line.
 */
function formatUsageError(text: string, command: Command, commandPath: string): string {
  const [firstLine = '', commanderHint] = text
    .replace(/^error: /, '')
    .trim()
    .split('\n');
  const unknownCommand = /^unknown command '(.*)'$/s.exec(firstLine)?.[1];
  const { message, didYouMeanHint } =
    unknownCommand === undefined
      ? rewordCommanderError(firstLine, commanderHint)
      : describeUnknownCommand(unknownCommand, command, commandPath);
  const fix = `${didYouMeanHint}${suggestAlternative(firstLine, command)}See \`${commandPath} --help\`.`;
  return `quorate: ${message.replace(/\.$/, '')}.\n  fix: ${fix}\n`;
}

interface UsageProblem {
  readonly message: string;
  /** Either empty, or a question followed by a space, e.g. `Did you mean --name? `. */
  readonly didYouMeanHint: string;
}

/** Keeps Commander's words, but with a capital letter, double quotes, and no parentheses around the hint. */
function rewordCommanderError(firstLine: string, commanderHint: string | undefined): UsageProblem {
  const doubleQuotedLine = firstLine.replaceAll(/(?<=^| )'(.*?)'(?=$|[ .])/g, '"$1"');
  return {
    message: doubleQuotedLine.charAt(0).toUpperCase() + doubleQuotedLine.slice(1),
    didYouMeanHint: commanderHint === undefined ? '' : `${commanderHint.replaceAll(/[()]/g, '')} `,
  };
}

/** Describes an unknown command with Quorate's own suggestions, which unlike Commander's include synonyms. */
function describeUnknownCommand(typedName: string, command: Command, commandPath: string): UsageProblem {
  const suggestions = suggestCommands(typedName, command).map((name) => `\`${commandPath} ${name}\``);
  return {
    message: `There is no command "${typedName}"`,
    didYouMeanHint: suggestions.length > 0 ? `Did you mean ${suggestions.join(' or ')}? ` : '',
  };
}

/**
 * Suggests what to type instead of a usage that other tools accept. Returns an empty string if there is no suggestion.
 */
function suggestAlternative(errorMessage: string, command: Command): string {
  if (errorMessage.startsWith('too many arguments') && command.registeredArguments.at(-1)?.name() === 'node')
    return 'Name one node at a time. ';
  if (
    /^(?:unknown option|an option follows)/.test(errorMessage) &&
    command.registeredArguments.at(-1)?.name() === 'command'
  )
    return 'If it is an option of your command, put `--` before that command. ';
  const isTail = command.name() === 'logs' && /^unknown option '(--tail|-n)\b/.test(errorMessage);
  return isTail ? 'Use --since, e.g. `--since 5m`, or pipe the output into `tail`. ' : '';
}

/**
 * Rewrites `help snapshot take` as `snapshot take --help`, and returns any other arguments unchanged. Commander's own
 * `help` command has two problems: it reads only one argument, and it exits with `process.exitCode`, which Quorate
 * holds at 1 until a command has finished.
 */
export function withHelpOption(program: Command, argv: readonly string[]): readonly string[] {
  const commandPath: string[] = [];
  let command = program;
  let isHelpRequested = false;
  for (const arg of argv) {
    if (command.commands.length === 0 || arg.startsWith('-')) break;
    if (arg === 'help') {
      isHelpRequested = true;
      continue;
    }
    commandPath.push(arg);
    const subcommand = command.commands.find((one) => one.name() === arg || one.aliases().includes(arg));
    // For an unknown command, leave out `--help`, so that Commander reports the command as unknown.
    if (subcommand === undefined) return isHelpRequested ? commandPath : argv;
    command = subcommand;
  }
  return isHelpRequested ? [...commandPath, '--help'] : argv;
}

/** Suggests commands for an unknown command name: its synonyms, or else the command with the most similar spelling. */
function suggestCommands(typedName: string, command: Command): readonly string[] {
  if (typedName === 'version' && command.parent === null) return ['--version'];
  // Names that begin with `__` are internal commands.
  const commandNames = command.commands.map((one) => one.name()).filter((name) => !name.startsWith('__'));
  const [, suggestions] = synonyms.find(([foreignNames]) => foreignNames.split(' ').includes(typedName)) ?? [];
  const equivalents = suggestions?.split(' ') ?? [];
  const available = equivalents.filter((name) => commandNames.includes(name));
  if (available.length > 0) return available;
  const similarName = didYouMean(typedName, commandNames);
  return similarName === null ? [] : [similarName];
}

/** The options of `quorate deploy`, by the key that a lab file has for them. */
const optionsByField: Readonly<Record<string, string>> = { nodes: '--nodes', memoryMiB: '--memory' };

/**
 * Rewrites the field names in an error message as the options that the user typed, e.g. `settings.transport` as
 * `--set transport`. The backend names fields as lab files do. A field for which the user typed no option keeps its
 * name.
 */
export function withOptionNames(text: string, argv: readonly string[]): string {
  // The command line, with `--nodes=3` normalised to `--nodes 3`.
  const commandLine = argv.join(' ').replaceAll(/(^| )(--[\w-]+)=/g, '$1$2 ');
  const findSettingOption = (setting: string) =>
    [`--set ${setting}`, `--set-file ${setting}`].find((option) => commandLine.includes(`${option}=`));
  const findTopLevelOption = (field: string) => {
    const option = optionsByField[field];
    return commandLine.includes(`${option} `) ? option : undefined;
  };
  const quotedField = /`(?:settings\.([\w-]+)|(nodes|memoryMiB))`/g;
  return text.replaceAll(quotedField, (match, setting?: string, topLevelField?: string) => {
    const typedOption = setting === undefined ? findTopLevelOption(topLevelField ?? '') : findSettingOption(setting);
    return typedOption === undefined ? match : `\`${typedOption}\``;
  });
}
