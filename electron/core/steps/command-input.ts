import type { ExecOptions } from '../../engines/node-access.ts';
import { ensureTrailingNewline } from './here-document.ts';
import { resolveArguments, type NodeCommand } from './step.ts';

/**
 * Resolves the stdin and environment variables of a command for `engine.exec`, substituting the values captured from
 * earlier commands.
 */
export function resolveCommandInput(
  { stdin, input, environment }: Pick<NodeCommand, 'stdin' | 'input' | 'environment'>,
  captured: ReadonlyMap<string, string> = new Map(),
): Pick<ExecOptions, 'stdin' | 'environment'> {
  const variables = Object.entries(environment ?? {}).map(([name, word]) => [
    name,
    resolveArguments([word], captured).join(''),
  ]);
  return {
    ...(stdin === undefined ? {} : { stdin: ensureTrailingNewline(resolveArguments(stdin, captured).join('')) }),
    ...(input === undefined ? {} : { stdin: input.text }),
    ...(environment === undefined ? {} : { environment: Object.fromEntries(variables) as Record<string, string> }),
  };
}
