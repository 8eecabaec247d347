import type { Command, Option } from 'commander';
import { formatGuideExamples, commandGuides } from '../../electron/cli/program/guides.ts';
import { formatArgumentName, listCommandTree } from '../../electron/cli/program/program.ts';
import { code, linkTo, sentence, table } from './markdown.ts';

/** All commands with their arguments, options and examples, in the groups of `--help`. */
export function commandBlocks(program: Command): string[] {
  const top = program.commands.filter((command) => !command.name().startsWith('__'));
  const groups = [...new Set(top.map((command) => command.helpGroup()))].map((group) => ({
    title: group.replace(/:$/, ''),
    commands: top.filter((command) => command.helpGroup() === group),
  }));
  const link = (command: Command) => linkTo(`quorate ${command.name()}`, code(command.name()));
  return [
    table(
      ['group', 'commands'],
      groups.map(({ title, commands }) => [linkTo(title), commands.map(link).join(', ')]),
    ),
    ...groups.flatMap(({ title, commands }) => [
      `## ${title}`,
      ...commands.flatMap((command) => listCommandTree(command, command.name())).flatMap(section),
    ]),
  ];
}

function section({ command, commandPath }: { readonly command: Command; readonly commandPath: string }): string[] {
  const guide = commandGuides[commandPath] ?? {};
  const aliases = command.aliases().map((alias) => ` ${code(`quorate ${alias}`)} does the same.`);
  const options = command.options.filter(({ long }) => long !== '--json');
  const usage = [
    commandPath,
    ...command.registeredArguments.map(formatArgumentName),
    ...(options.length > 0 ? ['[options]'] : []),
    ...(options.length < command.options.length ? ['[--json]'] : []),
  ];
  return [
    `${commandPath.includes(' ') ? '####' : '###'} quorate ${commandPath}`,
    `${sentence(command.description())}${aliases.join('')}`,
    command.commands.length > 0 ? '' : fenced([`quorate ${usage.join(' ')}`]),
    table(
      ['argument or option', 'meaning'],
      [
        ...command.registeredArguments
          .filter(({ description }) => description !== '')
          .map((argument) => [code(formatArgumentName(argument)), argument.description]),
        ...options.map((option) => [code(option.flags), optionMeaning(option)]),
      ],
    ),
    ...(guide.notes ?? []),
    fenced(formatGuideExamples(guide), 'sh'),
  ];
}

function optionMeaning({ description, argChoices, defaultValue }: Option): string {
  const choices = argChoices === undefined ? '' : `: ${argChoices.map(code).join(', ')}`;
  return `${description}${choices}${typeof defaultValue === 'string' ? `; default: ${code(defaultValue)}` : ''}`;
}

const fenced = (lines: readonly string[], language = '') =>
  lines.length === 0 ? '' : ['```' + language, ...lines, '```'].join('\n');
