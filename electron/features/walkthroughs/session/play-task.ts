import type { Client } from '../../../../shared/rpc/client.ts';
import type { CheckView } from '../../../../shared/walkthrough/view.ts';
import type { Check, CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { deferred } from '../../../lib/deferred.ts';
import { withFallback } from '../../../lib/with-timeout.ts';
import { isAsMeant, type CommandResult } from './command-result.ts';
import type { LabShell } from './lab-shell.ts';
import { LiveChecks } from './live-checks.ts';
import type { Task } from '../tasks.ts';

/** Milliseconds in which checks must have an answer. Those about something that does not respond never have one. */
export const answerTimeout = 5000;
/**
 * Milliseconds in which checks must be done after the last command. Elections of MicroOVN take 16 s, LXD notices a lost
 * member after 20 s.
 */
const doneTimeout = 90_000;

type CheckViews = Readonly<Record<string, CheckView>>;

/** A check that was done before anything was done for it, or that stayed open. */
export interface CheckFault {
  readonly kind: 'too-early' | 'open';
  readonly check: Check;
  readonly view: CheckView;
}

export interface TaskResult {
  readonly failed: readonly { readonly command: CommandBlock; readonly result: CommandResult }[];
  readonly faults: readonly CheckFault[];
}

export interface Player {
  readonly shell: LabShell;
  readonly client: Pick<Client, 'subscribe'>;
  readonly signal: AbortSignal;
  readonly run: (command: CommandBlock) => Promise<CommandResult>;
}

/** Runs the commands of a task, and sees its checks open before and done after them. */
export async function playTask(task: Task, player: Player): Promise<TaskResult> {
  const { shell, client, signal } = player;
  const checks = watchChecks(task.checks, shell, client);
  try {
    const before = await checks.until(isAnswered, answerTimeout, signal);
    const early = faultsOf(task.checks, before, 'too-early');
    const failed: { command: CommandBlock; result: CommandResult }[] = [];
    for (const command of task.commands) {
      const result = await player.run(command);
      if (!isAsMeant(command, result)) failed.push({ command, result });
    }
    const after = await checks.until(isDone, failed.length > 0 ? answerTimeout : doneTimeout, signal);
    return { failed, faults: [...early, ...faultsOf(task.checks, after, 'open')] };
  } finally {
    checks.close();
  }
}

/**
 * Asks checks until all have an answer, or all are done, and returns those that are not done then.
 * @param timeout milliseconds
 */
export async function openChecks(
  checks: readonly Check[],
  until: 'answered' | 'done',
  timeout: number,
  { shell, client, signal }: Pick<Player, 'shell' | 'client' | 'signal'>,
): Promise<readonly CheckFault[]> {
  if (checks.length === 0) return [];
  const watched = watchChecks(checks, shell, client);
  try {
    return faultsOf(checks, await watched.until(until === 'done' ? isDone : isAnswered, timeout, signal), 'open');
  } finally {
    watched.close();
  }
}

const isAnswered = (views: CheckViews) => Object.values(views).every(({ state }) => state !== 'unknown');
const isDone = (views: CheckViews) => Object.values(views).every(({ state }) => state === 'done');

function faultsOf(checks: readonly Check[], views: CheckViews, kind: CheckFault['kind']): readonly CheckFault[] {
  return checks.flatMap((check) => {
    const view = views[check.id];
    return view === undefined || (view.state === 'done') === (kind === 'open') ? [] : [{ kind, check, view }];
  });
}

/** Checks that can be waited for. */
function watchChecks(checks: readonly Check[], shell: LabShell, client: Pick<Client, 'subscribe'>) {
  let listener: (views: CheckViews) => void = () => undefined;
  const live = new LiveChecks({ mayRun: () => true, shell, client, checks, onChange: (views) => listener(views) });
  return {
    /** Resolves with the views once they are as wanted, or at the deadline. @throws LabError 'cancelled' */
    until: async (isWanted: (views: CheckViews) => boolean, timeout: number, signal: AbortSignal) => {
      const wanted = deferred<CheckViews>();
      listener = (views) => {
        if (isWanted(views)) wanted.resolve(views);
      };
      listener(live.views);
      try {
        return (await withFallback(wanted.promise, timeout, null, { signal })) ?? live.views;
      } finally {
        listener = () => undefined;
      }
    },
    close: () => live.close(),
  };
}
