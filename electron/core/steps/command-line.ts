import { shellLine } from '../../../shared/text/shell-line.ts';
import { hereDocument } from './here-document.ts';
import type { NodeCommand, Word } from './step.ts';

/** The command as typed in the node, with its here-document. A captured word is `$NAME` until its value is known. */
export function commandLine(command: NodeCommand, captured?: ReadonlyMap<string, string>): string {
  const { open, body } = commandParts(command, captured);
  return body === null ? open : `${open}\n${body}`;
}

/** The same in two parts: the line itself, which ends in `<<EOF` if the command reads input, and the lines after it. */
export function commandParts(
  command: NodeCommand,
  captured?: ReadonlyMap<string, string>,
): { readonly open: string; readonly body: string | null } {
  const typed = (word: Word) => (typeof word === 'string' ? shellLine([word]) : capturedWord(word, captured));
  const variables = Object.entries(command.environment ?? {}).map(([name, word]) => `${name}=${typed(word)}`);
  // With `env`, the same line also works after `docker exec NODE`.
  const line = [...(variables.length === 0 ? [] : ['env']), ...variables, ...command.words.map(typed)].join(' ');
  if (command.input !== undefined) return { open: `${line} < ${shellLine([command.input.name])}`, body: null };
  if (command.stdin === undefined) return { open: line, body: null };
  const pieces = command.stdin.map((word) =>
    typeof word === 'string' ? word : (captured?.get(word.captured) ?? { variable: variableName(word.captured) }),
  );
  const { open, body } = hereDocument(pieces);
  return { open: `${line} ${open}`, body };
}

function capturedWord(word: Exclude<Word, string>, captured: ReadonlyMap<string, string> | undefined): string {
  const value = captured?.get(word.captured);
  return value === undefined ? `"$${variableName(word.captured)}"` : shellLine([value]);
}

/** The shell variable for a captured value, e.g. `token_node_2` for `token:node-2`. */
export function variableName(captured: string): string {
  return captured.replaceAll(/[^A-Za-z0-9_]/g, '_').replace(/^(?=\d)/, '_');
}
