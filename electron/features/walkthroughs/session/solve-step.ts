import { LabError } from '../../../../shared/errors.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { inlineToPlainText } from '../parsing/inline.ts';
import { checkResultTimeoutMs, findOpenChecks, playTask, type CheckViolation, type TaskResult } from './play-task.ts';
import type { WalkthroughCommandResult } from './command-result.ts';
import type { WalkthroughSession } from './session.ts';
import type { ReportSessionProgress } from './session-work.ts';
import { groupIntoTasks, type WalkthroughTask } from '../tasks.ts';
import { listShellVariables } from '../variables.ts';

/**
 * How long to wait for a task's checks after all its commands have run. If the checks are still open then, the commands
 * run again.
 */
const lateChecksTimeoutMs = 15_000;

/**
 * Solves the current step for the learner. A step consists of tasks: commands, and the checks that they fulfil. A check
 * is *open* until its condition is true, and then *done*. For each task in turn:
 * - It is skipped if its checks are done or, if it has none, once all its commands have run.
 * - Otherwise its remaining commands run, and then its checks must become done. If no command remains, all run again.
 * @throws LabError 'command/failed' or 'step/timeout' if a task is not completed
 */
export async function solveStep(session: WalkthroughSession, client: Pick<BackendClient, 'subscribe'>): Promise<void> {
  await session.runOperation('solve', async (reportProgress, signal) => {
    const runCommand = (command: CommandBlock) => runCommandForLearner(session, command, reportProgress, signal);
    const player = { shell: session.shell, client, signal, runCommand };
    reportProgress('Looking at the checks');
    await session.waitUntilReady(signal);
    for (const task of groupIntoTasks(session.step.blocks)) {
      const { checks } = task;
      const remainingCommands = listRemainingCommands(task, session);
      const haveAllCommandsRun = remainingCommands.length === 0;
      const checkViews = session.view().checks;
      if (checks.length === 0 && haveAllCommandsRun) continue;
      if (checks.length > 0) {
        const areShownAsDone = checks.every(({ id }) => checkViews[id]?.state === 'done');
        if (areShownAsDone) continue;
        // Evaluate the checks afresh. If commands remain, only wait until each check has a result (`answered`).
        // Otherwise give the checks time to become done.
        const openChecks = await (haveAllCommandsRun
          ? findOpenChecks(checks, 'done', lateChecksTimeoutMs, player)
          : findOpenChecks(checks, 'answered', checkResultTimeoutMs, player));
        if (openChecks.length === 0) continue;
      }
      const commandsToRun = haveAllCommandsRun ? task.commands : remainingCommands;
      const { failedCommands, checkViolations } = await playTask({ checks, commands: commandsToRun }, player);
      assertTaskCompleted(task, failedCommands, checkViolations);
    }
  });
}

/**
 * Runs one command, and reports its progress. If the app shows the walkthrough, a command for a node is typed into an
 * idle terminal of that node.
 * @throws LabError 'command/failed' if the command is meant to save its output in a variable, which is then not set
 */
async function runCommandForLearner(
  session: WalkthroughSession,
  command: CommandBlock,
  reportProgress: ReportSessionProgress,
  signal: AbortSignal,
): Promise<WalkthroughCommandResult> {
  const { commands, shell } = session;
  commands.assertValuesKnown(command);
  const { node } = command;
  const line = formatCommandProgress(session, command);
  const needsTerminal = node !== null && session.isShownInApp;
  // The progress names the terminal, whose `key` is null until an idle one is found.
  reportProgress(line, /* runId */ undefined, needsTerminal ? { node, key: null } : undefined);
  const terminal = needsTerminal ? await commands.waitForTerminal(node, signal) : null;
  if (node !== null && terminal !== null) reportProgress(line, undefined, { node, key: terminal.key });
  const result = await commands.run(command, signal, { terminal, onRun: reportProgress });
  reportProgress('Waiting for the checks');
  // Later commands need the saved output, so fail at once. For a failed command in a task without checks,
  // `assertTaskCompleted` always throws.
  const isOutputMissing = command.save !== null && !shell.hasSavedValue(command.save);
  if (isOutputMissing) assertTaskCompleted({ checks: [] }, /* failedCommands */ [{ command, result }]);
  return result;
}

/**
 * Returns the commands of a task that still have to run: those that are not done, and those whose saved output was used
 * by a failed command. Such an output may be unusable now, e.g. a spent token.
 */
function listRemainingCommands(
  task: WalkthroughTask,
  { commands: { states } }: WalkthroughSession,
): readonly CommandBlock[] {
  const failedCommands = task.commands.filter((command) => states.get(command).state === 'failed');
  const suspectVariables = new Set(failedCommands.flatMap(({ text }) => [...listShellVariables(text)]));
  const hasSuspectOutput = ({ save: outputVariable }: CommandBlock) => suspectVariables.has(outputVariable ?? '');
  return task.commands.filter((command) => !states.isDone(command) || hasSuspectOutput(command));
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
  failedCommands: TaskResult['failedCommands'],
  checkViolations: TaskResult['checkViolations'] = [],
): void {
  const openCheck = checkViolations.find(({ kind }) => kind === 'open');
  const isCompleted = openCheck === undefined && (checks.length > 0 || failedCommands.length === 0);
  if (isCompleted) return;
  const [firstFailure] = failedCommands;
  if (firstFailure === undefined) throw new LabError('step/timeout', describeOpenCheck(openCheck));
  const { commandLine, succeeded, output, failureReason } = firstFailure.result;
  const outcome = succeeded ? 'was meant to fail, but succeeded' : 'failed';
  throw new LabError('command/failed', `\`${commandLine.split('\n')[0] ?? ''}\` ${outcome}.`, {
    detail: output || failureReason,
  });
}

const describeOpenCheck = (openCheck: CheckViolation | undefined): string =>
  `The check "${inlineToPlainText(openCheck?.check.content ?? [])}" is not done. ${openCheck?.view.message ?? ''}`.trim();
