import type { NodeCommand, Step, StepOf, Word } from '../steps/step.ts';

/** A command in a node, e.g. `on('node-1', 'ovn-nbctl', 'show')`. */
export const on = (node: string, ...words: readonly Word[]): NodeCommand => ({ node, words });

/**
 * A step that runs commands, with a limit of one minute if `more` has no other. The chains run in parallel, and the
 * commands of a chain one after the other. Empty chains are left out.
 */
export function commandsStep(
  id: string,
  title: string,
  chains: readonly (readonly NodeCommand[])[],
  more: Partial<Omit<StepOf<'commands'>, 'kind' | 'id' | 'title' | 'chains'>> = {},
): StepOf<'commands'> {
  return { kind: 'commands', id, title, timeout: 60_000, chains: chains.filter((chain) => chain.length > 0), ...more };
}

/** A step whose commands depend on each other's output, with a limit of one minute for each. */
export function procedureStep(id: string, title: string, run: StepOf<'procedure'>['run']): StepOf<'procedure'> {
  return { kind: 'procedure', id, title, timeout: 60_000, run };
}

/**
 * For `Recipe.waitUntilIdle`: waits until a program is no longer running in a node, and prints its command lines. The
 * commands of a killed backend keep running. A plan that is made meanwhile sees half of their results, and its own
 * commands can be refused because of them. Programs with a terminal (`pts/0` instead of `?`) are ignored: a user
 * started them, and they can be waiting for a password.
 * @param program name of the process for `ps -C`, e.g. `pcs`; never user input
 */
export const untilEnded =
  (program: string, seconds: number) =>
  (node: string): NodeCommand =>
    on(
      node,
      ...['timeout', String(seconds), 'sh', '-c'],
      `while ps -C ${program} -o tty= -o args= | grep '^?'; do sleep 0.25; done`,
    );

/**
 * Lets each step with commands run beside the step before it. If several fail, the run has the error of the first one
 * in this list.
 */
export const together = (steps: readonly Step[]): readonly Step[] =>
  steps.map((step, index) => (index > 0 && step.kind === 'commands' ? { ...step, beside: true } : step));
