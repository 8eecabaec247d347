import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { CheckView } from '../../../../shared/walkthrough/view.ts';
import type { WalkthroughCheck, CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { deferred } from '../../../lib/deferred.ts';
import { withFallback } from '../../../lib/with-timeout.ts';
import { hasExpectedOutcome, type WalkthroughCommandResult } from './command-result.ts';
import type { LabShell } from './lab-shell.ts';
import { LiveChecks } from './live-checks.ts';
import type { WalkthroughTask } from '../tasks.ts';

/** How long to wait until every check has a known state. A check on something that does not respond never gets one. */
export const checkResultTimeoutMs = 5000;
/**
 * How long to wait after the last command until the checks are done. Elections in MicroOVN take 16 s, and LXD notices a
 * lost member after 20 s.
 */
const doneTimeoutMs = 90_000;

type CheckViews = Readonly<Record<string, CheckView>>;

/**
 * A check that misbehaved. `too-early`: it was already done before its commands ran. `open`: it was not done after they
 * ran.
 */
export interface CheckViolation {
  readonly kind: 'too-early' | 'open';
  readonly check: WalkthroughCheck;
  /** The check's state and message at that time. */
  readonly view: CheckView;
}

/** The outcome of playing a task. */
export interface TaskResult {
  readonly failedCommands: readonly { readonly command: CommandBlock; readonly result: WalkthroughCommandResult }[];
  readonly checkViolations: readonly CheckViolation[];
}

/** What is needed to play a task. */
export interface TaskPlayer {
  readonly shell: LabShell;
  readonly client: Pick<BackendClient, 'subscribe'>;
  readonly signal: AbortSignal;
  readonly runCommand: (command: CommandBlock) => Promise<WalkthroughCommandResult>;
}

/**
 * Plays one task of a walkthrough step, i.e. some commands and the checks that they fulfil. It runs the commands, and
 * verifies that the checks are open before and done after them.
 */
export async function playTask(task: WalkthroughTask, player: TaskPlayer): Promise<TaskResult> {
  const { shell, client, signal } = player;
  const watcher = watchChecks(task.checks, shell, client);
  try {
    const viewsBefore = await watcher.waitUntil(areAllKnown, checkResultTimeoutMs, signal);
    const tooEarlyViolations = listViolations(task.checks, viewsBefore, 'too-early');
    const failedCommands: { command: CommandBlock; result: WalkthroughCommandResult }[] = [];
    for (const command of task.commands) {
      const result = await player.runCommand(command);
      if (!hasExpectedOutcome(command, result)) failedCommands.push({ command, result });
    }
    // After a failed command, the checks are unlikely to get done, so only wait briefly.
    const timeoutMs = failedCommands.length > 0 ? checkResultTimeoutMs : doneTimeoutMs;
    const viewsAfter = await watcher.waitUntil(areAllDone, timeoutMs, signal);
    return {
      failedCommands,
      checkViolations: [...tooEarlyViolations, ...listViolations(task.checks, viewsAfter, 'open')],
    };
  } finally {
    watcher.close();
  }
}

/**
 * Evaluates checks, and returns those that are not done at the end.
 * @param endCondition when to end before the timeout: `answered` once all checks have a known state, `done` once all
 *   are done
 */
export async function findOpenChecks(
  checks: readonly WalkthroughCheck[],
  endCondition: 'answered' | 'done',
  timeoutMs: number,
  { shell, client, signal }: Pick<TaskPlayer, 'shell' | 'client' | 'signal'>,
): Promise<readonly CheckViolation[]> {
  if (checks.length === 0) return [];
  const watcher = watchChecks(checks, shell, client);
  try {
    return listViolations(
      checks,
      await watcher.waitUntil(endCondition === 'done' ? areAllDone : areAllKnown, timeoutMs, signal),
      'open',
    );
  } finally {
    watcher.close();
  }
}

const areAllKnown = (views: CheckViews) => Object.values(views).every(({ state }) => state !== 'unknown');
const areAllDone = (views: CheckViews) => Object.values(views).every(({ state }) => state === 'done');

function listViolations(
  checks: readonly WalkthroughCheck[],
  views: CheckViews,
  kind: CheckViolation['kind'],
): readonly CheckViolation[] {
  return checks.flatMap((check) => {
    const view = views[check.id];
    if (view === undefined) return [];
    const isDone = view.state === 'done';
    const isViolation = kind === 'too-early' ? isDone : !isDone;
    return isViolation ? [{ kind, check, view }] : [];
  });
}

/** Starts evaluating checks, and returns a handle to wait for their states. */
function watchChecks(checks: readonly WalkthroughCheck[], shell: LabShell, client: Pick<BackendClient, 'subscribe'>) {
  let listener: (views: CheckViews) => void = () => undefined;
  const liveChecks = new LiveChecks({
    isCommandAllowed: () => true,
    shell,
    client,
    checks,
    onChange: (views) => listener(views),
  });
  return {
    /**
     * Resolves with the checks' states once they satisfy `isWanted`, or at the timeout.
     * @throws LabError 'cancelled'
     */
    waitUntil: async (isWanted: (views: CheckViews) => boolean, timeoutMs: number, signal: AbortSignal) => {
      const reached = deferred<CheckViews>();
      listener = (views) => {
        if (isWanted(views)) reached.resolve(views);
      };
      listener(liveChecks.checkViews);
      try {
        return (await withFallback(reached.promise, timeoutMs, null, { signal })) ?? liveChecks.checkViews;
      } finally {
        listener = () => undefined;
      }
    },
    close: () => liveChecks.close(),
  };
}
