import type { ExecOptions } from '../../engines/node-access.ts';
import { ensureTrailingNewline } from './here-document.ts';
import { resolveArguments, type NodeCommand } from './step.ts';

/**
 * Resolves the stdin and environment variables of a command for `engine.exec`, substituting the values captured from
 * earlier commands. A command has either `stdin`, or a long literal text in its place (`input`).
 */
export function resolveCommandInput(
  { stdin, input: literalStdin, environment }: Pick<NodeCommand, 'stdin' | 'input' | 'environment'>,
  capturedValues: ReadonlyMap<string, string> = new Map(),
): Pick<ExecOptions, 'stdin' | 'environment'> {
  const variables = Object.entries(environment ?? {}).map(([name, value]) => [
    name,
    resolveArguments([value], capturedValues).join(''),
  ]);
  return {
    ...(stdin === undefined ? {} : { stdin: ensureTrailingNewline(resolveArguments(stdin, capturedValues).join('')) }),
    ...(literalStdin === undefined ? {} : { stdin: literalStdin.text }),
    ...(environment === undefined ? {} : { environment: Object.fromEntries(variables) as Record<string, string> }),
  };
}
