import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { summariseVerdict } from '../../../shared/verdict/summary.ts';
import { requireEngine, printNote, printResult, type CliContext } from '../cli.ts';
import { awaitFirstValue } from '../first-value.ts';
import { retryCommandUntilSuccess } from './wait-command.ts';
import { checkWaitGoal, parseWaitGoal, explainUnmetGoal, type ViewGoal, type WaitControl } from './wait-goal.ts';

const timeoutRange = { unit: 's', min: 0, max: 86_400, allowsFractions: true } as const;

/** The options of `quorate wait`. */
export interface WaitOptions {
  readonly for?: readonly string[];
  readonly timeout: string;
}

/**
 * Runs `quorate wait`: waits until a lab is healthy, or fulfils a condition in the syntax that walkthroughs use.
 * @throws LabError 'step/timeout' with what was last seen, 'input/*', 'engine/*', 'cancelled'
 */
export async function runWaitCommand(cli: CliContext, lab: string, options: WaitOptions): Promise<void> {
  const goal = parseWaitGoal(options.for ?? [], cli.recipes);
  const timeoutSeconds = parseOptionAmount('timeout', options.timeout, timeoutRange);
  await requireEngine(cli);
  const startedAt = performance.now();
  const initialView = await awaitFirstValue(cli, 'lab', { lab }, { what: `the nodes of ${lab}` });
  if (initialView.concealed === true && goal.kind !== 'command')
    throw new LabError('input/invalid', `A challenge hides the status of ${lab}.`, {
      field: 'lab',
      fix: `See whether it is solved: \`quorate challenge check ${lab}\``,
    });
  const warning = checkWaitGoal(goal, initialView, cli.recipes);
  if (warning !== null) printNote(cli, `warning: ${warning}`);

  let lastSeen = 'Nothing has responded yet.';
  const deadline = new AbortController();
  const timer = timeoutSeconds === 0 ? undefined : setTimeout(() => deadline.abort(), timeoutSeconds * 1000);
  const control: WaitControl = {
    signal: AbortSignal.any([cli.signal, deadline.signal]),
    once: timeoutSeconds === 0,
    onUnmet: (reason) => (lastSeen = reason),
  };
  const goalText = goal.kind === 'healthy' ? 'be healthy' : `fulfil \`${goal.text}\``;
  let view: LabView | null = null;
  let isDone = false;
  try {
    if (goal.kind === 'command') isDone = await retryCommandUntilSuccess(cli, lab, goal, control);
    else {
      view = await watchUntilDone(cli, lab, goal, control);
      isDone = view !== null;
    }
  } catch (error) {
    if (cli.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    // A timeout is reported below, since `isDone` is still false.
    if (!deadline.signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
  }
  if (!isDone)
    throw new LabError(
      'step/timeout',
      `Timed out after ${timeoutSeconds} s while waiting for ${lab} to ${goalText}. Last seen: ${lastSeen}`,
      {
        fix: `See what is wrong: \`quorate inspect ${lab}\``,
      },
    );
  // Rounded to a tenth of a second.
  const seconds = Math.round((performance.now() - startedAt) / 100) / 10;
  const result = { lab, for: goal.text, seconds, ...(view === null ? {} : { verdict: summariseVerdict(view) }) };
  printResult(cli, 'wait', result, () => [`${lab}: ${goal.text}, after ${seconds} s`]);
}

/**
 * Observes the lab until it reaches the goal, and returns that view. Returns null if only one check was requested and
 * that check failed.
 * The loop alternates between two steps:
 * 1. Inspect the lab. This result is authoritative.
 * 2. Wait for the subscription to publish a view that reaches the goal. If the goal depends on warnings, the next
 *    inspection must confirm that view.
 */
async function watchUntilDone(cli: CliContext, lab: string, goal: ViewGoal, { signal, once, onUnmet }: WaitControl) {
  const checkAndReportGoal = (view: LabView) => {
    const why = explainUnmetGoal(goal, view);
    if (why !== null) onUnmet(why);
    return why === null;
  };
  // `lab.inspect` waits for a settled view. A lab's first views can miss leaders that exist, and warnings that are
  // about to appear.
  const inspectLab = () => cli.client.call('lab.inspect', { lab, usage: false }, signal);
  const dependsOnWarnings = goal.kind === 'healthy' || ['warnings', 'verdict'].includes(goal.path[0]?.name ?? '');
  let newestView: LabView | null = null;
  let onReached: (view: LabView) => void = () => {};
  let unsubscribe = () => {};
  // Subscribes to the lab's views, and rejects on abort or when the subscription ends.
  const rejectionOnAbortOrEnd = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.')), { once: true });
    const onView = (view: LabView) => {
      newestView = view;
      if (!checkAndReportGoal(view)) return;
      // This reason is shown if the timeout comes before the view is confirmed.
      onUnmet('The condition seemed to hold, but not all checks had finished.');
      onReached(view);
    };
    unsubscribe = cli.client.subscribe('lab', { lab }, onView, (error) =>
      reject(fromWireError(error ?? { code: 'input/unknown', message: `${lab} was destroyed.` })),
    );
  });
  try {
    for (;;) {
      const inspectedView = await Promise.race([inspectLab(), rejectionOnAbortOrEnd]);
      if (checkAndReportGoal(inspectedView)) return inspectedView;
      if (once) return null;
      // Inspect again, because the goal can be reached without a new view being published, when the last check
      // finishes.
      if (inspectedView.unsettled === true && dependsOnWarnings) continue;
      const nextReachingView = new Promise<LabView>((resolve) => {
        onReached = resolve;
        // A view that reaches the goal may have arrived while `lab.inspect` was in flight.
        if (newestView !== null && newestView.at > inspectedView.at && checkAndReportGoal(newestView))
          resolve(newestView);
      });
      const publishedView = await Promise.race([nextReachingView, rejectionOnAbortOrEnd]);
      if (!dependsOnWarnings) return publishedView;
    }
  } finally {
    unsubscribe();
  }
}
