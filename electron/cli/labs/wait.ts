import { optionAmount } from '../../../shared/amounts/read-amount.ts';
import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { summaryOf } from '../../../shared/verdict/summary.ts';
import { needEngine, note, print, type Cli } from '../cli.ts';
import { firstValue } from '../first-value.ts';
import { askUntilDone } from './wait-command.ts';
import { checkGoal, readGoal, whyNotReached, type ViewGoal, type Waiting } from './wait-goal.ts';

const timeouts = { unit: 's', min: 0, max: 86_400, fractions: true } as const;

export interface WaitOptions {
  readonly for?: readonly string[];
  readonly timeout: string;
}

/**
 * Waits until a lab is healthy, or fulfils a condition of walkthroughs.
 * @throws LabError 'step/timeout' with what was last seen, 'input/*', 'engine/*', 'cancelled'
 */
export async function wait(cli: Cli, lab: string, options: WaitOptions): Promise<void> {
  const goal = readGoal(options.for ?? [], cli.recipes);
  const timeout = optionAmount('timeout', options.timeout, timeouts);
  await needEngine(cli);
  const began = performance.now();
  const first = await firstValue(cli, 'lab', { lab }, { what: `the nodes of ${lab}` });
  if (first.concealed === true && goal.kind !== 'command')
    throw new LabError('input/invalid', `A challenge hides the status of ${lab}.`, {
      field: 'lab',
      fix: `See whether it is solved: \`quorate challenge check ${lab}\``,
    });
  const doubt = checkGoal(goal, first, cli.recipes);
  if (doubt !== null) note(cli, `warning: ${doubt}`);

  let lastSeen = 'Nothing has responded yet.';
  const late = new AbortController();
  const timer = timeout === 0 ? undefined : setTimeout(() => late.abort(), timeout * 1000);
  const waiting: Waiting = {
    signal: AbortSignal.any([cli.signal, late.signal]),
    once: timeout === 0,
    onUnmet: (words) => (lastSeen = words),
  };
  const wanted = goal.kind === 'healthy' ? 'be healthy' : `fulfil \`${goal.text}\``;
  let view: LabView | null = null;
  let isDone = false;
  try {
    if (goal.kind === 'command') isDone = await askUntilDone(cli, lab, goal, waiting);
    else isDone = (view = await watchUntilDone(cli, lab, goal, waiting)) !== null;
  } catch (error) {
    if (cli.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    if (!late.signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
  }
  if (!isDone)
    throw new LabError(
      'step/timeout',
      `Timed out after ${timeout} s while waiting for ${lab} to ${wanted}. Last seen: ${lastSeen}`,
      {
        fix: `See what is wrong: \`quorate inspect ${lab}\``,
      },
    );
  const seconds = Math.round((performance.now() - began) / 100) / 10;
  const result = { lab, for: goal.text, seconds, ...(view === null ? {} : { verdict: summaryOf(view) }) };
  print(cli, 'wait', result, () => [`${lab}: ${goal.text}, after ${seconds} s`]);
}

/** The view that has reached the goal. Null if only one look was wanted, and it has not. */
async function watchUntilDone(cli: Cli, lab: string, goal: ViewGoal, { signal, once, onUnmet }: Waiting) {
  const isReached = (view: LabView) => {
    const why = whyNotReached(goal, view);
    if (why !== null) onUnmet(why);
    return why === null;
  };
  // In its first views, a lab lacks leaders that it has, and warnings that are about to come.
  const look = () => cli.client.call('lab.inspect', { lab, usage: false }, signal);
  const dependsOnWarnings = goal.kind === 'healthy' || ['warnings', 'verdict'].includes(goal.path[0]?.name ?? '');
  let newest: LabView | null = null;
  let onReached: (view: LabView) => void = () => {};
  let undo = () => {};
  const ended = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.')), { once: true });
    const onView = (view: LabView) => {
      newest = view;
      if (!isReached(view)) return;
      onUnmet('It looked so, but not all checks had ended.');
      onReached(view);
    };
    undo = cli.client.subscribe('lab', { lab }, onView, (error) =>
      reject(fromWireError(error ?? { code: 'input/unknown', message: `${lab} was destroyed.` })),
    );
  });
  try {
    for (;;) {
      const settled = await Promise.race([look(), ended]);
      if (isReached(settled)) return settled;
      if (once) return null;
      // It may become so without another view, when the last check ends.
      if (settled.unsettled === true && dependsOnWarnings) continue;
      const reached = new Promise<LabView>((resolve) => {
        onReached = resolve;
        // It can have arrived while the response of the look was on its way.
        if (newest !== null && newest.at > settled.at && isReached(newest)) resolve(newest);
      });
      const next = await Promise.race([reached, ended]);
      if (!dependsOnWarnings) return next;
    }
  } finally {
    undo();
  }
}
