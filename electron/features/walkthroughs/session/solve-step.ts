import { LabError } from '../../../../shared/errors.ts';
import type { Client } from '../../../../shared/rpc/client.ts';
import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { wordsOf } from '../parsing/inline.ts';
import { answerTimeout, openChecks, playTask, type CheckFault, type TaskResult } from './play-task.ts';
import type { Session } from './session.ts';
import { tasksOf, type Task } from '../tasks.ts';
import { variablesIn } from '../variables.ts';

/** Milliseconds for checks to follow commands that have all run, before these are run again. */
const lateTimeout = 15_000;

/**
 * Does what is left of the current step. While a page shows the walkthrough, the commands are typed in terminals.
 * @throws LabError 'command/failed' or 'step/timeout' if a check stays open
 */
export async function solveStep(session: Session, client: Pick<Client, 'subscribe'>): Promise<void> {
  await session.work('solve', async (say, signal) => {
    const { commands, shell } = session;
    const run = async (command: CommandBlock) => {
      commands.refuseLacking(command);
      const { node } = command;
      const line = lineOf(session, command);
      const inTerminal = node !== null && session.isWatched;
      say(line, undefined, inTerminal ? { node, key: null } : undefined);
      const terminal = inTerminal ? await commands.terminalOn(node, signal) : null;
      if (node !== null && terminal !== null) say(line, undefined, { node, key: terminal.key });
      const result = await commands.run(command, signal, { terminal, onRun: say });
      say('Waiting for the checks');
      // The commands after it cannot run without the value, and this failure is the reason.
      if (command.save !== null && !shell.has(command.save)) refuseOpen({ checks: [] }, [{ command, result }]);
      return result;
    };
    const player = { shell, client, signal, run };
    say('Looking at the checks');
    await session.ready(signal);
    for (const task of tasksOf(session.step.blocks)) {
      const { checks } = task;
      const left = leftOf(task, session);
      const shown = session.view().checks;
      if (checks.length > 0 && checks.every(({ id }) => shown[id]?.state === 'done')) continue;
      if (checks.length > 0) {
        const open = await (left.length === 0
          ? openChecks(checks, 'done', lateTimeout, player)
          : openChecks(checks, 'answered', answerTimeout, player));
        if (open.length === 0) continue;
      } else if (left.length === 0) continue;
      const { failed, faults } = await playTask({ checks, commands: left.length > 0 ? left : task.commands }, player);
      refuseOpen(task, failed, faults);
    }
  });
}

/** The commands that are not done, and those whose output a failed one used: a token can be spent. */
function leftOf(task: Task, { commands: { states } }: Session): readonly CommandBlock[] {
  const failed = task.commands.filter((command) => states.of(command).state === 'failed');
  const doubted = new Set(failed.flatMap(({ text }) => [...variablesIn(text)]));
  return task.commands.filter((command) => !states.isDone(command) || doubted.has(command.save ?? ''));
}

/** E.g. `node-1: microovn cluster add node-2`. */
export const lineOf = ({ shell }: Session, command: CommandBlock): string =>
  `${command.node === null ? '' : `${command.node}: `}${shell.asShown(command)}`;

/** A failed command does not matter if the checks are done all the same: the learner may have run it before. */
export function refuseOpen(
  { checks }: Pick<Task, 'checks'>,
  failed: TaskResult['failed'],
  faults: TaskResult['faults'] = [],
): void {
  const open = faults.find(({ kind }) => kind === 'open');
  if (open === undefined && (checks.length > 0 || failed.length === 0)) return;
  const [first] = failed;
  if (first === undefined) throw new LabError('step/timeout', openWords(open));
  const { line, succeeded, output, why } = first.result;
  const what = succeeded ? 'was meant to fail, but succeeded' : 'failed';
  throw new LabError('command/failed', `\`${line.split('\n')[0] ?? ''}\` ${what}.`, { detail: output || why });
}

const openWords = (open: CheckFault | undefined): string =>
  `The check "${wordsOf(open?.check.content ?? [])}" is not done. ${open?.view.message ?? ''}`.trim();
