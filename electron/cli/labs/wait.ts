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
 * @throws LabError 'step/timeout' with the last reason why the goal was unmet, 'input/*', 'engine/*', 'cancelled'
 */
export async function runWaitCommand(cli: CliContext, lab: string, options: WaitOptions): Promise<void> {
  const goal = parseWaitGoal(options.for ?? [], cli.recipes);
  const timeoutSeconds = parseOptionAmount('timeout', options.timeout, timeoutRange);
  await requireEngine(cli);
  const startedAt = performance.now();
  const initialView = await awaitFirstValue(cli, 'lab', { lab }, { subject: `the nodes of ${lab}` });
  if (initialView.concealed === true && goal.kind !== 'command')
    throw new LabError('input/invalid', `A challenge hides the status of ${lab}.`, {
      field: 'lab',
      fix: `See whether it is solved: \`quorate challenge check ${lab}\``,
    });
  const warning = checkWaitGoal(goal, initialView, cli.recipes);
  if (warning !== null) printNote(cli, `warning: ${warning}`);

  let lastUnmetReason = 'Nothing has responded yet.';
  const deadline = new AbortController();
  const checksOnlyOnce = timeoutSeconds === 0;
  const timer = checksOnlyOnce ? undefined : setTimeout(() => deadline.abort(), timeoutSeconds * 1000);
  const control: WaitControl = {
    signal: AbortSignal.any([cli.signal, deadline.signal]),
    checksOnlyOnce,
    onUnmet: (reason) => (lastUnmetReason = reason),
  };
  const goalText = goal.kind === 'healthy' ? 'be healthy' : `fulfil \`${goal.text}\``;
  let view: LabView | null = null;
  let isGoalReached = false;
  try {
    if (goal.kind === 'command') isGoalReached = await retryCommandUntilSuccess(cli, lab, goal, control);
    else {
      view = await watchUntilGoalReached(cli, lab, goal, control);
      isGoalReached = view !== null;
    }
  } catch (error) {
    if (cli.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    // A timeout is reported below, since `isGoalReached` is still false.
    if (!deadline.signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
  }
  if (!isGoalReached)
    throw new LabError(
      'step/timeout',
      `Timed out after ${timeoutSeconds} s while waiting for ${lab} to ${goalText}. Last seen: ${lastUnmetReason}`,
      {
        fix: `See what is wrong: \`quorate inspect ${lab}\``,
      },
    );
  // Rounded to a tenth of a second.
  const elapsedSeconds = Math.round((performance.now() - startedAt) / 100) / 10;
  const result = {
    lab,
    for: goal.text,
    seconds: elapsedSeconds,
    ...(view === null ? {} : { verdict: summariseVerdict(view) }),
  };
  printResult(cli, 'wait', result, () => [`${lab}: ${goal.text}, after ${elapsedSeconds} s`]);
}

/**
 * Observes the lab until it reaches the goal, and returns that view. Returns null if it may check only once, and the
 * goal is not reached. The loop alternates between two steps:
 * 1. Inspect the lab. This result is authoritative.
 * 2. Wait for the subscription to publish a view that reaches the goal. If the goal depends on warnings, the next
 *    inspection must confirm that view.
 */
async function watchUntilGoalReached(
  cli: CliContext,
  lab: string,
  goal: ViewGoal,
  { signal, checksOnlyOnce, onUnmet }: WaitControl,
) {
  const reachesGoalOrReport = (view: LabView) => {
    const unmetReason = explainUnmetGoal(goal, view);
    if (unmetReason !== null) onUnmet(unmetReason);
    return unmetReason === null;
  };
  // `lab.inspect` waits until the view is settled, whereas a lab's first published views can lack leaders and warnings.
  const inspectLab = () => cli.client.call('lab.inspect', { lab, usage: false }, signal);
  const dependsOnWarnings = goal.kind === 'healthy' || ['warnings', 'verdict'].includes(goal.path[0]?.name ?? '');
  let newestView: LabView | null = null;
  let onViewAtGoal: (view: LabView) => void = () => {};
  let unsubscribe = () => {};
  // Subscribes to the lab's views, and rejects on abort or when the subscription ends.
  const rejectionOnAbortOrEnd = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.')), { once: true });
    const onView = (view: LabView) => {
      newestView = view;
      if (!reachesGoalOrReport(view)) return;
      // This reason is shown if the timeout comes before the view is confirmed.
      onUnmet('The condition seemed to hold, but not all checks had finished.');
      onViewAtGoal(view);
    };
    unsubscribe = cli.client.subscribe('lab', { lab }, onView, (error) =>
      reject(fromWireError(error ?? { code: 'input/unknown', message: `${lab} was destroyed.` })),
    );
  });
  try {
    for (;;) {
      const inspectedView = await Promise.race([inspectLab(), rejectionOnAbortOrEnd]);
      if (reachesGoalOrReport(inspectedView)) return inspectedView;
      if (checksOnlyOnce) return null;
      // Some warnings were still undecided, so inspect again at once. The subscription would publish no new view if
      // they turn out not to apply.
      if (inspectedView.unsettled === true && dependsOnWarnings) continue;
      const nextViewAtGoal = new Promise<LabView>((resolve) => {
        onViewAtGoal = resolve;
        // A view that reaches the goal may have arrived while `lab.inspect` was in flight.
        if (newestView !== null && newestView.at > inspectedView.at && reachesGoalOrReport(newestView))
          resolve(newestView);
      });
      const publishedView = await Promise.race([nextViewAtGoal, rejectionOnAbortOrEnd]);
      if (!dependsOnWarnings) return publishedView;
    }
  } finally {
    unsubscribe();
  }
}
