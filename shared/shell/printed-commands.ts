import { formatShellLine } from '../text/shell-line.ts';
import { parseArguments, parseShellLine } from './parse-line.ts';
import { translateCommandLine } from './translate-line.ts';
import type { UserShell } from './user-shell.ts';
import { formatVerbatimString } from './windows-quoting.ts';

// Quorate writes, stores and publishes every command in POSIX syntax. Only the code that shows a command to the user
// adapts it to their shell, with the functions of this file.

/** A command as the user can paste it. */
export interface PrintedCommand {
  readonly command: string;
  /** Set if the command needs another shell than the user's, e.g. `in PowerShell`. */
  readonly note?: string;
}

/**
 * Whether a command is meant for the user's shell: it runs `quorate` or a container engine, or sets up their
 * environment. Any other command may be meant for a node, which has a POSIX shell.
 */
export const isForUserShell = (command: string): boolean =>
  /^(?:(?:quorate|docker|podman) |(?:export |unset )?(?:QUORATE|DOCKER|CONTAINER)_[A-Z_]+(?:=| |$))/.test(command);

/**
 * Adapts a POSIX command line to the user's shell. A line with a syntax that cannot be translated, such as a usage line
 * with brackets, stays as it is.
 */
export function adaptCommand(line: string, shell: UserShell): PrintedCommand {
  const translate = (target: UserShell) =>
    translateCommandLine(line, target) ?? (target === 'cmd' ? null : formatPipedExec(line));
  const command = translate(shell);
  if (command !== null) return { command };
  if (parseShellLine(line) === null) return { command: line };
  const powerShellCommand = shell === 'cmd' ? translate('powershell') : null;
  return powerShellCommand === null
    ? { command: line, note: 'in a POSIX shell' }
    : { command: powerShellCommand, note: 'in PowerShell' };
}

/**
 * Rewrites `quorate exec` so that PowerShell pipes the command into a shell of the node, where no quote gets lost. Null
 * for any other command.
 */
function formatPipedExec(line: string): string | null {
  const [program, verb, lab = '', node = '', separator, ...argv] = parseArguments(line) ?? [];
  if (program !== 'quorate' || verb !== 'exec' || separator !== '--') return null;
  const [first, second, third = ''] = argv;
  const script = argv.length === 3 && first === 'sh' && second === '-c' ? third : formatShellLine(argv);
  // PowerShell 5.1 pipes only ASCII.
  if (/[^\t\n -~]/.test(script)) return null;
  // On Windows, the piped line ends with a carriage return, which the comment absorbs.
  const input = `${script}${script.includes('\n') ? '\n' : ' '}#`;
  return `${formatVerbatimString(input)} | quorate exec ${lab} ${node} sh`;
}

const formatNote = ({ note }: PrintedCommand): string => (note === undefined ? '' : ` (${note})`);

/** Adapts a command that is printed on a line of its own, and appends its note. */
export function formatCommandForShell(line: string, shell: UserShell): string {
  const printed = adaptCommand(line, shell);
  return `${printed.command}${formatNote(printed)}`;
}

/** Adapts the commands for the user's shell that a text has in backticks. */
export function adaptCommandsInText(text: string, shell: UserShell): string {
  if (shell === 'posix') return text;
  return text.replaceAll(/`([^`]*)`/g, (span, code: string) => {
    if (!isForUserShell(code)) return span;
    const printed = adaptCommand(code, shell);
    return `\`${printed.command}\`${formatNote(printed)}`;
  });
}

/** Adapts a fix or a hint, which is either one bare command, or sentences with commands in backticks. */
export const adaptAdvice = (advice: string, shell: UserShell): string =>
  isForUserShell(advice) && !advice.includes('`')
    ? formatCommandForShell(advice, shell)
    : adaptCommandsInText(advice, shell);
