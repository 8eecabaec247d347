import type { ExecOptions } from '../../engines/node-access.ts';
import { ended } from './here-document.ts';
import { known, type NodeCommand } from './step.ts';

/**
 * Resolves the stdin and environment variables of a command for `engine.exec`, substituting the values captured from
 * earlier commands.
 */
export function inputOf(
  { stdin, input, environment }: Pick<NodeCommand, 'stdin' | 'input' | 'environment'>,
  captured: ReadonlyMap<string, string> = new Map(),
): Pick<ExecOptions, 'stdin' | 'environment'> {
  const variables = Object.entries(environment ?? {}).map(([name, word]) => [name, known([word], captured).join('')]);
  return {
    ...(stdin === undefined ? {} : { stdin: ended(known(stdin, captured).join('')) }),
    ...(input === undefined ? {} : { stdin: input.text }),
    ...(environment === undefined ? {} : { environment: Object.fromEntries(variables) as Record<string, string> }),
  };
}
