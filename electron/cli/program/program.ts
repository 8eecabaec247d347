import { Command, type Argument } from 'commander';
import { getUserShell } from '../process/user-shell.ts';
import { addExperimentVerbs } from './experiment-verbs.ts';
import { addFaultVerbs } from './fault-verbs.ts';
import { addFileVerbs } from './file-verbs.ts';
import { formatGuideExamples, commandGuides, type CommandGuide } from './guides.ts';
import { addLabVerbs } from './lab-verbs.ts';
import { addMachineVerbs } from './machine-verbs.ts';
import { addNetworkVerbs } from './network-verbs.ts';
import { addRunVerb } from './run-verb.ts';
import { configureUsageErrors } from './usage.ts';
import type { CommandRunner } from './verb-parts.ts';
import { addWorkVerbs } from './work-verbs.ts';

/** Creates the Commander program with all commands of `quorate`, in the groups that `--help` shows. */
export function createProgram(runner: CommandRunner, version: string): Command {
  const program = new Command('quorate')
    .description('A desktop lab for clusters: real multi-node clusters in local containers.')
    .version(version)
    .configureHelp({
      subcommandTerm: (command) => [command.name(), ...command.registeredArguments.map(formatArgumentName)].join(' '),
    })
    .enablePositionalOptions()
    .exitOverride();
  addLabVerbs(program.commandsGroup('Labs:'), runner);
  addWorkVerbs(program.commandsGroup('Work in a lab:'), runner);
  addNetworkVerbs(program, runner);
  addFaultVerbs(program.commandsGroup('Break and repair:'), runner);
  addExperimentVerbs(program, runner);
  addRunVerb(program, runner);
  addFileVerbs(program.commandsGroup('Files and walkthroughs:'), runner);
  addMachineVerbs(program.commandsGroup('This machine:'), runner);
  program.helpCommand('help [command]', 'describe a command');
  for (const { command, commandPath } of listCommandTree(program)) {
    command.addHelpText('after', () => formatGuide(command, commandGuides[commandPath] ?? {}));
    configureUsageErrors(command, `quorate ${commandPath}`.trim());
  }
  return program;
}

/**
 * Lists a command and all its subcommands, in the order of the help. `commandPath` is what is typed after `quorate`,
 * e.g. `member add`.
 */
export function listCommandTree(
  command: Command,
  commandPath = '',
): { readonly command: Command; readonly commandPath: string }[] {
  return [
    { command, commandPath },
    ...command.commands.flatMap((subcommand) =>
      listCommandTree(subcommand, `${commandPath} ${subcommand.name()}`.trim()),
    ),
  ];
}

/** Formats an argument for a usage line, e.g. `<lab>`, `[node]` or `<command...>`. */
export function formatArgumentName(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}

function formatGuide(command: Command, guide: CommandGuide): string {
  const width = command.configureOutput().getOutHelpWidth?.() ?? 80;
  const examples = formatGuideExamples(guide, getUserShell()).map((line) => `\n  ${line}`);
  return [
    ...(guide.notes ?? []).map((text) => `\n${command.createHelp().boxWrap(text, width)}`),
    ...(examples.length === 0 ? [] : [`\nExamples:${examples.join('')}`]),
  ].join('\n');
}
