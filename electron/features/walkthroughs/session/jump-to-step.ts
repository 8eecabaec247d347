import { LabError } from '../../../../shared/errors.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import { listReplacementLabs, type CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { playTask } from './play-task.ts';
import { replaceWalkthroughLab } from './replace-lab.ts';
import type { ReportSessionProgress } from './session-work.ts';
import type { WalkthroughSession } from './session.ts';
import { formatCommandProgress, assertTaskCompleted } from './solve-step.ts';
import { groupIntoTasks } from '../tasks.ts';

type ChangeClient = Pick<BackendClient, 'call' | 'subscribe'>;

/**
 * Jumps to a step of a walkthrough: brings the lab into the state in which that step begins, and shows the step.
 * 1. It picks the latest starting point: a snapshot from the start of a step, or a step that deploys a new lab. With
 *    neither, the lab is deployed again.
 * 2. It replays the steps from there up to the target.
 * 3. It takes a snapshot for the next jump, if possible.
 */
export async function jumpToStep(
  session: WalkthroughSession,
  targetStep: number,
  client: ChangeClient,
  signal: AbortSignal,
): Promise<void> {
  const { steps } = session.walkthrough;
  if (steps[targetStep] === undefined)
    throw new LabError('input/invalid', `There is no step ${targetStep + 1}.`, { field: 'step' });
  await session.runOperation('jump', async (reportProgress) => {
    const { snapshots } = session;
    await snapshots.refresh();
    const snapshotStep = steps.findLastIndex((_, index) => index <= targetStep && snapshots.canRestore(index));
    // A step that deploys a new lab does not depend on earlier steps, so the replay can start there.
    const deployStep = steps.findLastIndex((step, index) => index < targetStep && listReplacementLabs(step).length > 0);
    const firstReplayedStep = Math.max(0, snapshotStep, deployStep);
    // Forget the outcomes of the replayed commands, and the nodes that their variables such as `$leader` stood for.
    session.commands.forgetFrom(firstReplayedStep);
    session.nodes.forgetFrom(firstReplayedStep);
    const hasSnapshot = snapshotStep !== -1;
    const replayDeploysLab = deployStep > snapshotStep;
    if (replayDeploysLab) reportProgress(`Step ${deployStep + 1}`);
    else if (!hasSnapshot) await deployAgain(session, client, signal, reportProgress);
    else {
      await snapshots.restore(snapshotStep, signal, (runId) =>
        reportProgress(`Restoring the start of step ${snapshotStep + 1}`, runId),
      );
      reportProgress(`Checking the start of step ${snapshotStep + 1}`);
      await snapshots.verify(snapshotStep, signal);
    }
    for (let index = firstReplayedStep; index < targetStep; index += 1)
      await replayStep(index, session, client, signal, (line, runId) =>
        reportProgress(`Step ${index + 1}: ${line}`, runId),
      );
    if (snapshotStep !== targetStep && snapshots.canTake(targetStep)) {
      reportProgress(`Saving the start of step ${targetStep + 1}`);
      await snapshots.take(targetStep, signal);
    }
    session.showStep(targetStep);
  });
}

/** Replays a step. For each of its tasks, it runs the commands and then waits for the checks. */
async function replayStep(
  index: number,
  session: WalkthroughSession,
  client: ChangeClient,
  signal: AbortSignal,
  reportProgress: ReportSessionProgress,
): Promise<void> {
  const run = (command: CommandBlock) => {
    reportProgress(formatCommandProgress(session, command));
    return session.commands.run(command, signal, { onRun: reportProgress });
  };
  await session.nodes.resolve(index, signal);
  for (const task of groupIntoTasks(session.walkthrough.steps[index]?.blocks ?? [])) {
    const { failedCommands, checkViolations } = await playTask(task, {
      client,
      signal,
      shell: session.shell,
      runCommand: run,
    });
    assertTaskCompleted(task, failedCommands, checkViolations);
  }
}

/** Replaces the lab by a new one, forgets the saved outputs of commands, and takes the snapshot of the first step. */
async function deployAgain(
  { lab, walkthrough, snapshots, shell }: WalkthroughSession,
  client: ChangeClient,
  signal: AbortSignal,
  reportProgress: ReportSessionProgress,
): Promise<void> {
  await replaceWalkthroughLab(client, lab, walkthrough.needs, signal, reportProgress);
  shell.replaceSavedOutputs(new Map());
  await snapshots.take(0, signal);
}
