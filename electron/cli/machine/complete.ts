import type { Command } from 'commander';
import { LabError } from '../../../shared/errors.ts';
import { listRoleNames } from '../../../shared/model/role-words.ts';
import type { CliContext } from '../cli.ts';
import { listLabActions } from '../labs/do.ts';
import { fetchLabSummaries } from '../labs/labs.ts';
import { listZones } from '../../../shared/model/zones.ts';
import { nodeActions } from '../../../shared/model/node-action.ts';

/** A command or subcommand of `quorate`, reduced to what shell completion needs. */
export interface CompletableCommand {
  readonly name: string;
  readonly options: readonly string[];
  /** The options that take a value, by their long and short flags, each with its choices if it has any. */
  readonly valueChoices: ReadonlyMap<string, readonly string[]>;
  /** The kind of each argument. The last argument repeats if `variadic` is set. */
  readonly argumentKinds: readonly ('lab' | 'node' | 'action' | 'recipe' | 'shell' | 'snapshot' | 'verb' | 'other')[];
  readonly variadic: boolean;
  readonly subcommands: readonly CompletableCommand[];
}

/** The options whose value is a node. */
const nodeOptions = ['--target', '--node', '--isolate', '--bridge', '--one-way'];

/** The commands in which a zone can stand for its nodes. */
const commandsWithZones = new Set([...nodeActions, 'restore', 'disk', 'link', 'partition', 'prove', 'capture']);

const shells = ['bash', 'zsh', 'fish'] as const;

/**
 * Returns the shell completions for the argument at the cursor. The cases, in order, are: the name of a command or
 * subcommand, the value of `--on`, an option, the value of another option, and any other argument.
 * @param commands the commands that are possible at the start of `argv`
 * @param argv the arguments after `quorate`, up to and including the one at the cursor, which can be empty
 */
export async function listCompletions(
  cli: CliContext,
  commands: readonly CompletableCommand[],
  argv: readonly string[],
): Promise<readonly string[]> {
  const argAtCursor = argv.at(-1) ?? '';
  const precedingArgs = argv.slice(0, -1);
  const command = commands.find((candidate) => candidate.name === precedingArgs[0]);
  if (!command) return precedingArgs.length === 0 ? commands.map(({ name }) => name) : [];
  if (command.subcommands.length > 0) return listCompletions(cli, command.subcommands, argv.slice(1));
  if (precedingArgs.at(-1) === '--on') return (await cli.client.call('engine.places', {})).map(({ name }) => name);
  if (argAtCursor.startsWith('-')) return command.options;
  const previousArg = precedingArgs.at(-1) ?? '';
  const choices = nodeOptions.includes(previousArg) ? undefined : command.valueChoices.get(previousArg);
  return choices ?? completeArgument(cli, command, precedingArgs, argAtCursor);
}

/**
 * Returns the names that fit the kind of argument at the cursor: recipes, labs, nodes and so on.
 * @param precedingArgs the arguments before the cursor, beginning with the command's name
 */
async function completeArgument(
  cli: CliContext,
  command: CompletableCommand,
  precedingArgs: readonly string[],
  argAtCursor: string,
): Promise<readonly string[]> {
  const positionals = listPositionals(command, precedingArgs.slice(1));
  const position = command.variadic
    ? Math.min(positionals.length, command.argumentKinds.length - 1)
    : positionals.length;
  const kind = getExpectedKind(command, position, precedingArgs.at(-1) ?? '');
  if (kind === 'recipe') return completeRecipe(cli, command);
  // `quorate experiment LAB NAME`
  if (command.name === 'experiment' && position === 1) return completeExperiment(cli, argAtCursor);
  if (kind === 'shell') return shells;
  if (command.argumentKinds.includes('snapshot') && (kind === 'lab' || kind === 'snapshot')) {
    // The labs are taken from the snapshots too, because a lab that was destroyed can still have some.
    const snapshots = await cli.client.call('snapshot.list', kind === 'lab' ? {} : { lab: positionals[0] ?? '' });
    return [...new Set(snapshots.map(({ lab, name }) => (kind === 'lab' ? lab : name)))];
  }
  if (kind === 'lab') return (await fetchLabSummaries(cli)).map((lab) => lab.name);
  if (kind === 'node' || kind === 'action') return completeNodeOrAction(cli, command, kind, positionals);
  return [];
}

/** Returns the arguments that are neither options nor their values. */
function listPositionals({ valueChoices }: CompletableCommand, args: readonly string[]): readonly string[] {
  // bash passes `key=value` and `incus:lab` as three words each (COMP_WORDBREAKS).
  const isWordBreak = (arg: string | undefined) => arg === '=' || arg === ':';
  return args.filter(
    (arg, index) =>
      !arg.startsWith('-') &&
      !valueChoices.has(args[index - 1] ?? '') &&
      !isWordBreak(arg) &&
      !isWordBreak(args[index - 1]),
  );
}

/**
 * Returns the kind of argument that a command expects at a position, or undefined if it takes no more. That is the
 * declared kind, except in two places after the lab (position 0), where a node is expected: as the value of an option
 * such as `--node`, and in any argument of `link` and `partition`.
 */
function getExpectedKind(
  command: CompletableCommand,
  position: number,
  previousArg: string,
): CompletableCommand['argumentKinds'][number] | undefined {
  const declaredKind = command.argumentKinds[position];
  const isNodeOptionValue = nodeOptions.includes(previousArg);
  const isLinkEnd = ['link', 'partition'].includes(command.name) && declaredKind !== undefined;
  return position > 0 && (isNodeOptionValue || isLinkEnd) ? 'node' : declaredKind;
}

/**
 * Lists the recipes that a command accepts. `recipe remove`, `recipe show` and `recipe test` only take recipe folders,
 * which the user has `added` or which are `shipped` with Quorate. Other commands take any recipe.
 */
async function completeRecipe(cli: CliContext, command: CompletableCommand): Promise<readonly string[]> {
  const recipes = await cli.client.call('recipe.list', {});
  const allowedOrigins = { remove: ['added'], show: ['added', 'shipped'], test: ['added', 'shipped'] }[command.name];
  return recipes
    .filter(({ version }) => allowedOrigins === undefined || allowedOrigins.includes(version?.origin ?? ''))
    .map(({ kind: recipeName }) => recipeName);
}

/**
 * Lists the experiments whose names begin with `prefix`. The argument can also be a file: a path matches no name, so
 * the shell then falls back to completing file names.
 */
async function completeExperiment(cli: CliContext, prefix: string): Promise<readonly string[]> {
  const names = (await cli.client.call('experiment.list', {})).map(({ name }) => name);
  return names.filter((name) => name.startsWith(prefix));
}

/**
 * Lists the actions or the nodes of the lab that has been typed, as in `quorate do LAB ACTION NODE`. A node can also be
 * given by its role, such as `leader`. No node is offered after an action that applies to the whole lab.
 */
async function completeNodeOrAction(
  cli: CliContext,
  command: CompletableCommand,
  kind: 'node' | 'action',
  [typedLab, typedAction]: readonly string[],
): Promise<readonly string[]> {
  const lab = (await fetchLabSummaries(cli)).find(({ name }) => name === typedLab);
  if (lab === undefined) return [];
  const actions = command.argumentKinds.includes('action') ? await listLabActions(cli, lab.name) : [];
  if (kind === 'action') return actions.map(({ id }) => id);
  const isLabWideAction = actions.some(({ id, on }) => id === typedAction && on === 'lab');
  if (isLabWideAction) return [];
  const { card: recipe } = await cli.client.call('lab.recipe', { lab: lab.name });
  const zones = commandsWithZones.has(command.name) ? listZones(lab.nodes) : [];
  return [...[...lab.nodes, ...zones].map(({ name }) => name), ...listRoleNames(recipe?.databases ?? [])];
}

/**
 * Returns the script with which a shell gets its completions from `quorate __complete`.
 * @throws LabError 'input/unknown'
 */
export function getCompletionScript(shell: string): string {
  switch (shell) {
    case 'bash':
      return `_quorate() {
  local words
  words=$(quorate __complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}")
}
complete -o default -F _quorate quorate
`;
    case 'zsh':
      return `#compdef quorate
_quorate() {
  local -a found
  found=(\${(f)"$(quorate __complete -- "\${words[@]:1:$((CURRENT - 1))}" 2>/dev/null)"})
  (( \${#found} )) && compadd -a found || _files
}
compdef _quorate quorate
`;
    case 'fish':
      return `function __quorate
  set -l words (commandline -opc) (commandline -ct)
  quorate __complete -- $words[2..-1] 2>/dev/null
end
complete -c quorate -a '(__quorate)'
`;
    default:
      throw new LabError('input/unknown', `There is no completion for "${shell}".`, {
        field: 'shell',
        fix: `Use one of these: ${shells.join(', ')}.`,
      });
  }
}

/** Converts the subcommands of a Commander command to the form that completion needs. Each alias gets its own entry. */
export function listCompletableCommands(parent: Command): CompletableCommand[] {
  // Commands that start with `__`, such as `__complete`, are internal.
  return parent.commands
    .filter((command) => !command.name().startsWith('__'))
    .flatMap((command) => [command.name(), ...command.aliases()].map((name) => ({ command, name })))
    .map(({ command, name }) => ({
      name,
      options: command.options.flatMap((option) => option.long ?? []),
      valueChoices: new Map(
        command.options
          .filter(({ required, optional }) => required || optional)
          .flatMap(({ long, short, argChoices = [] }) =>
            [long, short].flatMap((flag) => (flag === undefined ? [] : [[flag, argChoices] as const])),
          ),
      ),
      argumentKinds: command.registeredArguments.map((argument) => getArgumentKind(argument.name())),
      variadic: command.registeredArguments.at(-1)?.variadic === true,
      subcommands: listCompletableCommands(command),
    }));
}

function getArgumentKind(argument: string): CompletableCommand['argumentKinds'][number] {
  const kinds = ['lab', 'node', 'action', 'recipe', 'shell', 'snapshot'] as const;
  return kinds.find((kind) => kind === argument) ?? 'other';
}
