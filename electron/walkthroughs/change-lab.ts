import { LabError } from '../../shared/errors.ts';
import type { Client } from '../../shared/rpc.ts';
import { replacementsIn, type CommandBlock, type WalkthroughStep } from '../../shared/walkthrough.ts';
import { playTask, type Player, type TaskResult } from './play-task.ts';
import { replaceLab } from './replace-lab.ts';
import type { Session } from './session.ts';
import { tasksOf, type Task } from './tasks.ts';

type ChangeClient = Pick<Client, 'call' | 'subscribe'>;

/** Does the tasks of the current step whose checks are not done yet. @throws LabError 'command/failed' if one stays open */
export async function solveStep(session: Session, client: ChangeClient, signal: AbortSignal): Promise<void> {
  await session.work('solve', async (say) => {
    session.lookAtTerminals();
    const { shell } = session;
    const onCommand = (command: CommandBlock) => {
      say(lineOf(session, command));
      session.noteRun(command);
    };
    const tasks = tasksOf(session.step.blocks);
    const checked = tasks.filter(({ checks }) => checks.length > 0);
    for (const task of checked.length > 0 ? checked : tasks) {
      // What was saved is still good, and running its command again would change it.
      const commands = task.commands.filter(({ save }) => save === null || !shell.has(save));
      const result = await playTask({ ...task, commands }, { shell, client, signal, onCommand, skipsDone: true });
      refuseOpen(task, result);
    }
  });
}

/**
 * Puts the lab into the state in which a step begins, and shows that step: restores the latest snapshot before it, checks the restored lab,
 * then plays the steps in between. Without any snapshot the lab is deployed again.
 */
export async function jumpTo(
  session: Session,
  target: number,
  client: ChangeClient,
  signal: AbortSignal,
): Promise<void> {
  const { steps } = session.walkthrough;
  if (steps[target] === undefined)
    throw new LabError('input/invalid', `There is no step ${target + 1}.`, { field: 'step' });
  await session.work('jump', async (say) => {
    const { snapshots } = session;
    await snapshots.refresh();
    const from = steps.findLastIndex((_, index) => index <= target && snapshots.has(index));
    // A step that begins with a new lab does not depend on the ones before it.
    const fresh = steps.findLastIndex((step, index) => index < target && replacementsIn(step).length > 0);
    if (fresh > from) say(`Step ${fresh + 1}`);
    else if (from === -1) await deployAgain(session, client, signal, say);
    else {
      await snapshots.restore(from, signal, (runId) => say(`Restoring the start of step ${from + 1}`, runId));
      say(`Checking the start of step ${from + 1}`);
      await snapshots.verify(from, signal);
    }
    const begin = Math.max(0, from, fresh);
    for (const [index, step] of steps.slice(begin, target).entries()) {
      await playStep(step, session, client, signal, (line) => say(`Step ${begin + index + 1}: ${line}`));
    }
    if (from !== target && snapshots.canSave(target)) {
      say(`Saving the start of step ${target + 1}`);
      await snapshots.take(target, signal);
    }
    session.show(target);
  });
}

async function playStep(
  step: WalkthroughStep,
  session: Session,
  client: ChangeClient,
  signal: AbortSignal,
  say: (line: string) => void,
): Promise<void> {
  const player: Player = {
    client,
    signal,
    shell: session.shell,
    onCommand: (command) => say(lineOf(session, command)),
  };
  for (const task of tasksOf(step.blocks)) refuseOpen(task, await playTask(task, player));
}

const lineOf = ({ shell }: Session, { node, text }: CommandBlock): string =>
  `${node === null ? '' : `${node}: `}${shell.mask(shell.fill({ text }))}`;

/** A failed command does not matter if the checks are done all the same: the learner may have run it before. */
function refuseOpen({ checks }: Task, { failed, faults }: TaskResult): void {
  const open = faults.find(({ kind }) => kind === 'open');
  if (open === undefined && (checks.length > 0 || failed.length === 0)) return;
  const [first] = failed;
  if (first !== undefined)
    throw new LabError('command/failed', `"${first.result.line}" failed.`, { detail: first.result.output });
  throw new LabError('step/timeout', `A check is still open: ${open?.view.message ?? ''}`);
}

async function deployAgain(
  { lab, walkthrough, snapshots, shell }: Session,
  client: ChangeClient,
  signal: AbortSignal,
  say: (message: string, runId?: string) => void,
): Promise<void> {
  await replaceLab(client, lab, walkthrough.needs, signal, say);
  shell.replaceSaved(new Map());
  await snapshots.take(0, signal);
}
