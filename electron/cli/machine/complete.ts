import type { Command } from 'commander';
import { LabError } from '../../../shared/errors.ts';
import { listRoleNames } from '../../../shared/model/role-words.ts';
import type { CliContext } from '../cli.ts';
import { listLabActions } from '../labs/do.ts';
import { fetchLabSummaries } from '../labs/labs.ts';

/** A command or subcommand of `quorate`, reduced to what shell completion needs. */
export interface CompletableCommand {
  readonly name: string;
  readonly options: readonly string[];
  /** The kind of each argument. The last argument repeats if `variadic` is set. */
  readonly argumentKinds: readonly ('lab' | 'node' | 'action' | 'recipe' | 'shell' | 'snapshot' | 'verb' | 'other')[];
  readonly variadic: boolean;
  readonly subcommands: readonly CompletableCommand[];
}

/** The options whose value is a node. */
const nodeOptions = ['--target', '--node', '--isolate', '--bridge'];

const shells = ['bash', 'zsh', 'fish'] as const;

/**
 * Returns the shell completions for the argument at the cursor. The cases, in order, are: the name of a command or
 * subcommand, the value of `--on`, an option, and a positional argument. For a positional argument, its kind (recipe,
 * lab, node and so on) decides which names are offered.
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
  // The arguments after the command's name, without options and without the values of `--set` and `--set-file`.
  const positionals = precedingArgs
    .slice(1)
    .filter((arg, index, all) => !arg.startsWith('-') && !['--set', '--set-file'].includes(all[index - 1] ?? ''));
  const position = command.variadic
    ? Math.min(positionals.length, command.argumentKinds.length - 1)
    : positionals.length;
  const declaredKind = command.argumentKinds[position];
  // A node is expected after an option such as `--node`, and in every argument of `link` and `partition`.
  const takesNode =
    nodeOptions.includes(precedingArgs.at(-1) ?? '') ||
    (['link', 'partition'].includes(command.name) && declaredKind !== undefined);
  // The first argument is the lab, so a node can only come after it.
  const kind = position > 0 && takesNode ? 'node' : declaredKind;
  if (kind === 'recipe') {
    const recipes = await cli.client.call('recipe.list', {});
    // `recipe remove`, `recipe show` and `recipe test` only take recipe folders of these origins. Other commands take
    // any recipe.
    const allowedOrigins = { remove: ['added'], show: ['added', 'shipped'], test: ['added', 'shipped'] }[command.name];
    if (allowedOrigins === undefined) return recipes.map(({ kind: recipeName }) => recipeName);
    return recipes
      .filter(({ version }) => allowedOrigins.includes(version?.origin ?? ''))
      .map(({ kind: recipeName }) => recipeName);
  }
  const isExperimentArgument = command.name === 'experiment' && position === 1;
  if (isExperimentArgument) {
    // Filter here, so that a path matches no name, and the shell falls back to completing file names.
    const names = (await cli.client.call('experiment.list', {})).map(({ name }) => name);
    return names.filter((name) => name.startsWith(argAtCursor));
  }
  if (kind === 'shell') return shells;
  if (command.argumentKinds.includes('snapshot') && (kind === 'lab' || kind === 'snapshot')) {
    // Labs that were destroyed can have snapshots, too.
    const snapshots = await cli.client.call('snapshot.list', kind === 'lab' ? {} : { lab: positionals[0] ?? '' });
    return [...new Set(snapshots.map(({ lab, name }) => (kind === 'lab' ? lab : name)))];
  }
  if (kind !== 'lab' && kind !== 'node' && kind !== 'action') return [];
  const labs = await fetchLabSummaries(cli);
  if (kind === 'lab') return labs.map((lab) => lab.name);
  const lab = labs.find(({ name }) => name === positionals[0]);
  if (lab === undefined) return [];
  const actions = command.argumentKinds.includes('action') ? await listLabActions(cli, lab.name) : [];
  if (kind === 'action') return actions.map(({ id }) => id);
  const isLabWideAction = actions.some(({ id, on }) => id === positionals[1] && on === 'lab');
  // What remains is a node argument, which an action on the whole lab does not take.
  if (isLabWideAction) return [];
  const { card: recipe } = await cli.client.call('lab.recipe', { lab: lab.name });
  return [...lab.nodes.map((node) => node.name), ...listRoleNames(recipe?.databases ?? [])];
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
      argumentKinds: command.registeredArguments.map((argument) => getArgumentKind(argument.name())),
      variadic: command.registeredArguments.at(-1)?.variadic === true,
      subcommands: listCompletableCommands(command),
    }));
}

function getArgumentKind(argument: string): CompletableCommand['argumentKinds'][number] {
  const kinds = ['lab', 'node', 'action', 'recipe', 'shell', 'snapshot'] as const;
  return kinds.find((kind) => kind === argument) ?? 'other';
}
