import { LabError } from '../../../../shared/errors.ts';
import type { Client } from '../../../../shared/rpc/client.ts';
import { replacementsIn, type CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { playTask } from './play-task.ts';
import { replaceLab } from './replace-lab.ts';
import type { Say } from './session-work.ts';
import type { Session } from './session.ts';
import { lineOf, refuseOpen } from './solve-step.ts';
import { tasksOf } from '../tasks.ts';

type ChangeClient = Pick<Client, 'call' | 'subscribe'>;

/**
 * Puts the lab into the state in which a step begins, and shows that step: restores the latest snapshot before it,
 * checks the restored lab, then plays the steps in between. Without any snapshot the lab is deployed again.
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
    const begin = Math.max(0, from, fresh);
    session.commands.forgetFrom(begin);
    session.nodes.forgetFrom(begin);
    if (fresh > from) say(`Step ${fresh + 1}`);
    else if (from === -1) await deployAgain(session, client, signal, say);
    else {
      await snapshots.restore(from, signal, (runId) => say(`Restoring the start of step ${from + 1}`, runId));
      say(`Checking the start of step ${from + 1}`);
      await snapshots.verify(from, signal);
    }
    for (let index = begin; index < target; index += 1)
      await playStep(index, session, client, signal, (line, runId) => say(`Step ${index + 1}: ${line}`, runId));
    if (from !== target && snapshots.canSave(target)) {
      say(`Saving the start of step ${target + 1}`);
      await snapshots.take(target, signal);
    }
    session.show(target);
  });
}

async function playStep(
  index: number,
  session: Session,
  client: ChangeClient,
  signal: AbortSignal,
  say: Say,
): Promise<void> {
  const run = (command: CommandBlock) => {
    say(lineOf(session, command));
    return session.commands.run(command, signal, { onRun: say });
  };
  await session.nodes.find(index, signal);
  for (const task of tasksOf(session.walkthrough.steps[index]?.blocks ?? [])) {
    const { failed, faults } = await playTask(task, { client, signal, shell: session.shell, run });
    refuseOpen(task, failed, faults);
  }
}

async function deployAgain(
  { lab, walkthrough, snapshots, shell }: Session,
  client: ChangeClient,
  signal: AbortSignal,
  say: Say,
): Promise<void> {
  await replaceLab(client, lab, walkthrough.needs, signal, say);
  shell.replaceSaved(new Map());
  await snapshots.take(0, signal);
}
