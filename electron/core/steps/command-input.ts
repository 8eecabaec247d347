import type { ExecOptions } from '../../engines/node-access.ts';
import { ended } from './here-document.ts';
import { known, type NodeCommand } from './step.ts';

/** The input and the variables of a command, for `engine.exec`. */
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
