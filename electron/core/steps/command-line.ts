import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { buildHereDocument } from './here-document.ts';
import type { NodeCommand, CommandArgument } from './step.ts';

/**
 * Formats a command as a user would type it in the node, including its here-document. An argument that refers to
 * captured output appears as `$NAME` until its value is known.
 */
export function formatCommandLine(command: NodeCommand, captured?: ReadonlyMap<string, string>): string {
  const { open, body } = formatCommandParts(command, captured);
  return body === null ? open : `${open}\n${body}`;
}

/**
 * Formats a command in two parts: `open` is the command line, which ends in `<<EOF` if the command reads stdin, and
 * `body` is the here-document after it, or null.
 */
export function formatCommandParts(
  command: NodeCommand,
  captured?: ReadonlyMap<string, string>,
): { readonly open: string; readonly body: string | null } {
  const formatArgument = (word: CommandArgument) =>
    typeof word === 'string' ? formatShellLine([word]) : formatCapturedArgument(word, captured);
  const variables = Object.entries(command.environment ?? {}).map(([name, word]) => `${name}=${formatArgument(word)}`);
  // With `env`, the same line also works after `docker exec NODE`.
  const envPrefix = variables.length === 0 ? [] : ['env', ...variables];
  const line = [...envPrefix, ...command.words.map(formatArgument)].join(' ');
  // `input` is data that is only shown by its name. `stdin` is text that is shown in full, as a here-document.
  if (command.input !== undefined) return { open: `${line} < ${formatShellLine([command.input.name])}`, body: null };
  if (command.stdin === undefined) return { open: line, body: null };
  const pieces = command.stdin.map((word) =>
    typeof word === 'string'
      ? word
      : (captured?.get(word.captured) ?? { variable: toShellVariableName(word.captured) }),
  );
  const { open, body } = buildHereDocument(pieces);
  return { open: `${line} ${open}`, body };
}

/**
 * Formats an argument that refers to an earlier command's output: the quoted value if it is known, otherwise `"$NAME"`.
 */
function formatCapturedArgument(
  word: Exclude<CommandArgument, string>,
  captured: ReadonlyMap<string, string> | undefined,
): string {
  const value = captured?.get(word.captured);
  return value === undefined ? `"$${toShellVariableName(word.captured)}"` : formatShellLine([value]);
}

/** Returns the name of the shell variable for a captured value, e.g. `token_node_2` for `token:node-2`. */
export function toShellVariableName(captured: string): string {
  // A variable name must not begin with a digit, so such a name gets a leading underscore.
  return captured.replaceAll(/[^A-Za-z0-9_]/g, '_').replace(/^(?=\d)/, '_');
}
