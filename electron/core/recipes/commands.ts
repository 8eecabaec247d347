import type { NodeCommand, Step, StepOf, CommandArgument } from '../steps/step.ts';

/** Builds a command to run in a node, e.g. `on('node-1', 'ovn-nbctl', 'show')`. */
export const nodeCommand = (node: string, ...argv: readonly CommandArgument[]): NodeCommand => ({ node, words: argv });

/** Marks a command that gives up after a time of its own, and is always safe to repeat. */
export const withOwnTimeout = (command: NodeCommand): NodeCommand => ({ ...command, isOwnTimeout: () => true });

/**
 * Builds a step that runs commands, with a timeout of one minute unless `options` sets another. The chains run in
 * parallel, and the commands of a chain in sequence. Empty chains are left out.
 */
export function commandsStep(
  id: string,
  title: string,
  chains: readonly (readonly NodeCommand[])[],
  options: Partial<Omit<StepOf<'commands'>, 'kind' | 'id' | 'title' | 'chains'>> = {},
): StepOf<'commands'> {
  return {
    kind: 'commands',
    id,
    title,
    timeout: 60_000,
    chains: chains.filter((chain) => chain.length > 0),
    ...options,
  };
}

/** Builds a step whose commands depend on each other's output. Each command has a timeout of one minute. */
export function procedureStep(id: string, title: string, run: StepOf<'procedure'>['run']): StepOf<'procedure'> {
  return { kind: 'procedure', id, title, timeout: 60_000, run };
}

/**
 * Builds a command for `Recipe.buildIdleWaitCommand`. It waits until a program has exited in a node, and meanwhile
 * prints the program's command lines.
 *
 * A program keeps running if the backend that started it is killed, and would interfere with the next plan. Processes
 * with a terminal are ignored, because a user started them, and they may be waiting for a password. `ps` prints `?` for
 * a process without a terminal.
 * @param program name of the process for `ps -C`, e.g. `pcs`; never user input
 */
export const waitForExitCommand =
  (program: string, timeoutSeconds: number) =>
  (node: string): NodeCommand =>
    nodeCommand(
      node,
      ...['timeout', String(timeoutSeconds), 'sh', '-c'],
      `while ps -C ${program} -o tty= -o args= | grep '^?'; do sleep 0.25; done`,
    );

/**
 * Makes each step of the kind `commands` run concurrently with the step before it. If several steps fail, the run
 * reports the error of the first one in this list.
 */
export const runConcurrently = (steps: readonly Step[]): readonly Step[] =>
  steps.map((step, index) => (index > 0 && step.kind === 'commands' ? { ...step, runsWithPrevious: true } : step));
