import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { buildHereDocument } from './here-document.ts';
import type { NodeCommand, CommandArgument } from './step.ts';

/**
 * Formats a command as a user would type it in the node, including its here-document. An argument that refers to
 * captured output appears as `$NAME` until its value is known.
 */
export function formatCommandLine(command: NodeCommand, capturedValues?: ReadonlyMap<string, string>): string {
  const { commandLine, hereDocument } = formatCommandParts(command, capturedValues);
  return hereDocument === null ? commandLine : `${commandLine}\n${hereDocument}`;
}

/**
 * Formats a command in two parts: the command line, which ends in `<<EOF` if the command reads stdin, and the
 * here-document after it, or null.
 */
export function formatCommandParts(
  command: NodeCommand,
  capturedValues?: ReadonlyMap<string, string>,
): { readonly commandLine: string; readonly hereDocument: string | null } {
  const formatArgument = (argument: CommandArgument) =>
    typeof argument === 'string' ? formatShellLine([argument]) : formatCapturedArgument(argument, capturedValues);
  const variables = Object.entries(command.environment ?? {}).map(
    ([name, argument]) => `${name}=${formatArgument(argument)}`,
  );
  // With `env`, the same line also works after `docker exec NODE`.
  const envPrefix = variables.length === 0 ? [] : ['env', ...variables];
  const line = [...envPrefix, ...command.words.map(formatArgument)].join(' ');
  // `input` is data that is only shown by its name. `stdin` is text that is shown in full, as a here-document.
  if (command.input !== undefined)
    return { commandLine: `${line} < ${formatShellLine([command.input.name])}`, hereDocument: null };
  if (command.stdin === undefined) return { commandLine: line, hereDocument: null };
  const pieces = command.stdin.map((argument) =>
    typeof argument === 'string'
      ? argument
      : (capturedValues?.get(argument.captured) ?? { variable: toShellVariableName(argument.captured) }),
  );
  const { redirection, body } = buildHereDocument(pieces);
  return { commandLine: `${line} ${redirection}`, hereDocument: body };
}

/**
 * Formats an argument that refers to an earlier command's output: the quoted value if it is known, otherwise `"$NAME"`.
 */
function formatCapturedArgument(
  argument: Exclude<CommandArgument, string>,
  capturedValues: ReadonlyMap<string, string> | undefined,
): string {
  const value = capturedValues?.get(argument.captured);
  return value === undefined ? `"$${toShellVariableName(argument.captured)}"` : formatShellLine([value]);
}

/** Returns the name of the shell variable for a captured value, e.g. `token_node_2` for `token:node-2`. */
export function toShellVariableName(captureName: string): string {
  // A variable name must not begin with a digit, so such a name gets a leading underscore.
  return captureName.replaceAll(/[^A-Za-z0-9_]/g, '_').replace(/^(?=\d)/, '_');
}

/**
 * Formats the product's command for a list of steps: one line, without its stdin. A value that has not been captured
 * yet is a name in capitals, as in a manual, e.g. `TOKEN` for `token:node-2`.
 */
export function formatMainCommand(command: NodeCommand, capturedValues: ReadonlyMap<string, string>): string {
  const formatArgument = (argument: CommandArgument) =>
    formatShellLine([
      typeof argument === 'string'
        ? argument
        : (capturedValues.get(argument.captured) ?? argument.captured.replace(/:.*/, '').toUpperCase()),
    ]);
  return command.formatMainLine?.(capturedValues) ?? command.words.map(formatArgument).join(' ');
}
