import type { MicroOvnCommand } from './command.ts';
import type { Flag } from './flags.ts';

/** Flags that every command accepts. `--version` only works on the root command. `-v` means verbose, not version. */
export const GLOBAL_FLAGS: readonly Flag[] = [
  { name: 'debug', shorthand: 'd', kind: 'bool', usage: 'Show each request to the daemon and how it ended' },
  { name: 'help', shorthand: 'h', kind: 'bool', usage: 'Print help' },
  { name: 'state-dir', kind: 'text', usage: '`PATH` of the state directory of the daemon' },
  { name: 'verbose', shorthand: 'v', kind: 'bool', usage: 'Show more details' },
  { name: 'version', kind: 'bool', usage: 'Print versions' },
];

/** A command with its parent commands, e.g. `microovn`, `cluster`, `add`. */
export type CommandPath = readonly [MicroOvnCommand, ...MicroOvnCommand[]];

/** Returns the full name of a command, e.g. `microovn cluster add`. */
export function formatCommandPath(path: CommandPath): string {
  return path.map((command) => command.name).join(' ');
}

/** Formats the output of `--help`, in the layout of Go's cobra. */
export function formatCobraHelp(path: CommandPath): string {
  const command = path.at(-1) ?? path[0];
  return `${command.description ?? command.summary}\n\n${formatCobraUsage(path)}`;
}

/** Formats the part of the help from `Usage:` on. */
export function formatCobraUsage(path: CommandPath): string {
  const command = path.at(-1) ?? path[0];
  const lines = ['Usage:'];
  if (command.run !== undefined) {
    lines.push(
      `  ${[formatCommandPath(path), command.argumentNames, '[flags]'].filter((word) => word !== undefined).join(' ')}`,
    );
  }
  const commands = command.subcommands ?? [];
  if (commands.length > 0) {
    // cobra pads names to at least 11 characters.
    const width = Math.max(11, ...commands.map(({ name }) => name.length));
    lines.push(`  ${formatCommandPath(path)} [command]`, '', 'Available Commands:');
    lines.push(...commands.map(({ name, summary }) => `  ${name.padEnd(width)} ${summary}`));
  }
  const commandFlags = command.flags ?? [];
  const isRootCommand = path.length === 1;
  if (isRootCommand) lines.push('', 'Flags:', ...formatFlagLines(GLOBAL_FLAGS));
  else {
    if (commandFlags.length > 0) lines.push('', 'Flags:', ...formatFlagLines(commandFlags));
    lines.push('', 'Global Flags:', ...formatFlagLines(GLOBAL_FLAGS));
  }
  if (commands.length > 0) {
    lines.push('', `Use "${formatCommandPath(path)} [command] --help" for more information about a command.`);
  }
  return `${lines.join('\n')}\n`;
}

/** Formats flags as two aligned columns, e.g. `  -f, --format FORMAT   Output FORMAT (default table)`. */
function formatFlagLines(flags: readonly Flag[]): string[] {
  const valueLabelsByKind = { bool: '', text: ' string', list: ' string', integer: ' int', decimal: ' float' };
  const rows = flags.map((flag) => {
    // A word in back quotes in the description names the flag's value. Without one, the flag's kind is shown.
    const [, valueName] = /`([^`]+)`/.exec(flag.usage) ?? [];
    const shorthandText = flag.shorthand === undefined ? '    ' : `-${flag.shorthand}, `;
    const hasEmptyDefault = ['', '0', undefined].includes(flag.defaultValue);
    const defaultText = hasEmptyDefault ? '' : ` (default ${flag.defaultValue ?? ''})`;
    const valueLabel = valueName === undefined ? valueLabelsByKind[flag.kind] : ` ${valueName}`;
    return {
      left: `  ${shorthandText}--${flag.name}${valueLabel}`,
      right: flag.usage.replaceAll('`', '') + defaultText,
    };
  });
  const width = Math.max(...rows.map(({ left }) => left.length));
  return rows.map(({ left, right }) => `${left.padEnd(width)}   ${right}`);
}
