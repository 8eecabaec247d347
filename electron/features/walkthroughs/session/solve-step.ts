import { LabError } from '../../../../shared/errors.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { inlineToPlainText } from '../parsing/inline.ts';
import { checkResultTimeoutMs, findOpenChecks, playTask, type CheckFault, type TaskResult } from './play-task.ts';
import type { WalkthroughSession } from './session.ts';
import { groupIntoTasks, type WalkthroughTask } from '../tasks.ts';
import { listShellVariables } from '../variables.ts';

/** How long to wait for a task's checks if all its commands have already run, before running them again. */
const lateChecksTimeoutMs = 15_000;

/**
 * Solves the current step for the learner. For each task (commands, and the checks that they fulfil), it runs the
 * remaining commands and waits for the checks. If all commands have run but a check stays open, it runs them all again.
 * While a page shows the walkthrough, the commands are typed in terminals.
 * @throws LabError 'command/failed' or 'step/timeout' if a check stays open
 */
export async function solveStep(session: WalkthroughSession, client: Pick<BackendClient, 'subscribe'>): Promise<void> {
  await session.runOperation('solve', async (reportProgress, signal) => {
    const { commands, shell } = session;
    /** Runs one command. If a page shows the walkthrough, a command for a node is typed into an idle terminal there. */
    const run = async (command: CommandBlock) => {
      commands.assertValuesKnown(command);
      const { node } = command;
      const line = formatCommandProgress(session, command);
      const inTerminal = node !== null && session.isWatched;
      // The terminal's `key` is null until an idle terminal is found.
      reportProgress(line, /* runId */ undefined, inTerminal ? { node, key: null } : undefined);
      const terminal = inTerminal ? await commands.waitForTerminal(node, signal) : null;
      if (node !== null && terminal !== null) reportProgress(line, undefined, { node, key: terminal.key });
      const result = await commands.run(command, signal, { terminal, onRun: reportProgress });
      reportProgress('Waiting for the checks');
      // Fail at once if the command did not save its value, because the following commands cannot run without it.
      if (command.save !== null && !shell.has(command.save)) assertTaskCompleted({ checks: [] }, [{ command, result }]);
      return result;
    };
    const player = { shell, client, signal, run };
    reportProgress('Looking at the checks');
    await session.waitUntilReady(signal);
    for (const task of groupIntoTasks(session.step.blocks)) {
      const { checks } = task;
      const remainingCommands = listRemainingCommands(task, session);
      const shownChecks = session.view().checks;
      if (checks.length > 0 && checks.every(({ id }) => shownChecks[id]?.state === 'done')) continue;
      // Skip the task if a fresh evaluation finds its checks done, or if it has neither checks nor remaining commands.
      if (checks.length > 0) {
        // If all commands have run, wait for the checks to be done. Otherwise only wait for their present state.
        const openChecks = await (remainingCommands.length === 0
          ? findOpenChecks(checks, 'done', lateChecksTimeoutMs, player)
          : findOpenChecks(checks, 'answered', checkResultTimeoutMs, player));
        if (openChecks.length === 0) continue;
      } else if (remainingCommands.length === 0) continue;
      const { failed, faults } = await playTask(
        { checks, commands: remainingCommands.length > 0 ? remainingCommands : task.commands },
        player,
      );
      assertTaskCompleted(task, failed, faults);
    }
  });
}

/**
 * Returns the commands of a task that still have to run: those that are not done, and those whose saved output was used
 * by a failed command. Such an output may be unusable now, e.g. a spent token.
 */
function listRemainingCommands(
  task: WalkthroughTask,
  { commands: { states } }: WalkthroughSession,
): readonly CommandBlock[] {
  const failed = task.commands.filter((command) => states.get(command).state === 'failed');
  const suspectVariables = new Set(failed.flatMap(({ text }) => [...listShellVariables(text)]));
  return task.commands.filter((command) => !states.isDone(command) || suspectVariables.has(command.save ?? ''));
}

/** Formats a command for progress messages, e.g. `node-1: microovn cluster add node-2`. */
export const formatCommandProgress = ({ shell }: WalkthroughSession, command: CommandBlock): string =>
  `${command.node === null ? '' : `${command.node}: `}${shell.formatForDisplay(command)}`;

/**
 * Throws if a task was not completed: a check is still open, or a command failed in a task without checks. A failed
 * command does not matter if the checks are done anyway, because the learner may have run it before.
 */
export function assertTaskCompleted(
  { checks }: Pick<WalkthroughTask, 'checks'>,
  failed: TaskResult['failed'],
  faults: TaskResult['faults'] = [],
): void {
  const openCheck = faults.find(({ kind }) => kind === 'open');
  const isCompleted = openCheck === undefined && (checks.length > 0 || failed.length === 0);
  if (isCompleted) return;
  const [firstFailure] = failed;
  if (firstFailure === undefined) throw new LabError('step/timeout', describeOpenCheck(openCheck));
  const { line, succeeded, output, why } = firstFailure.result;
  const outcome = succeeded ? 'was meant to fail, but succeeded' : 'failed';
  throw new LabError('command/failed', `\`${line.split('\n')[0] ?? ''}\` ${outcome}.`, { detail: output || why });
}

const describeOpenCheck = (openCheck: CheckFault | undefined): string =>
  `The check "${inlineToPlainText(openCheck?.check.content ?? [])}" is not done. ${openCheck?.view.message ?? ''}`.trim();
