import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { summariseVerdict } from '../../../shared/verdict/summary.ts';
import { requireEngine, printNote, printResult, type CliContext } from '../cli.ts';
import { awaitFirstValue } from '../first-value.ts';
import { retryCommandUntilSuccess } from './wait-command.ts';
import { checkWaitGoal, parseWaitGoal, explainUnmetGoal, type ViewGoal, type WaitControl } from './wait-goal.ts';

/** The values that `--timeout` accepts. */
export const waitTimeoutRange = { unit: 's', min: 0, max: 86_400, allowsFractions: true } as const;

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
  const timeoutSeconds = parseOptionAmount('timeout', options.timeout, waitTimeoutRange);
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
 * goal is not reached. It gets views in two ways:
 * - An *inspection* (`lab.inspect`) waits until Quorate's checks have finished, so its view is authoritative.
 * - The *subscription* publishes each change at once, but its first views can lack leaders and warnings.
 * So the loop inspects the lab, and then waits for a published view that reaches the goal. If the goal depends on
 * warnings, another inspection must confirm that view.
 */
async function watchUntilGoalReached(cli: CliContext, lab: string, goal: ViewGoal, control: WaitControl) {
  const inspectLab = () => cli.client.call('lab.inspect', { lab, usage: false }, control.signal);
  const dependsOnWarnings = goal.kind === 'healthy' || ['warnings', 'verdict'].includes(goal.path[0]?.name ?? '');
  const subscription = subscribeToGoal(cli, lab, goal, control);
  try {
    for (;;) {
      const inspectedView = await Promise.race([inspectLab(), subscription.failure]);
      if (checkGoal(goal, inspectedView, control)) return inspectedView;
      if (control.checksOnlyOnce) return null;
      // An inspection that times out can lack warnings. Repeat it at once, because the subscription publishes nothing
      // if the unfinished checks find no problem.
      const hasInspectionTimedOut = inspectedView.unsettled === true;
      if (hasInspectionTimedOut && dependsOnWarnings) continue;
      const publishedView = await Promise.race([subscription.waitForViewAtGoal(inspectedView), subscription.failure]);
      if (!dependsOnWarnings) return publishedView;
    }
  } finally {
    subscription.close();
  }
}

/** Whether a view reaches the goal. If it does not, the reason goes to `onUnmet`, for the message of a timeout. */
function checkGoal(goal: ViewGoal, view: LabView, { onUnmet }: WaitControl): boolean {
  const unmetReason = explainUnmetGoal(goal, view);
  if (unmetReason !== null) onUnmet(unmetReason);
  return unmetReason === null;
}

interface GoalSubscription {
  /** Rejects when the wait is aborted or the subscription ends. It never resolves. */
  readonly failure: Promise<never>;
  /** Resolves with a published view that reaches the goal, and is newer than `inspectedView`. */
  waitForViewAtGoal(inspectedView: LabView): Promise<LabView>;
  close(): void;
}

/** Subscribes to a lab's views, and checks each of them against the goal. */
function subscribeToGoal(cli: CliContext, lab: string, goal: ViewGoal, control: WaitControl): GoalSubscription {
  let newestView: LabView | null = null;
  let resolveCurrentWait: (view: LabView) => void = () => {};
  let unsubscribe = () => {};
  const onView = (view: LabView) => {
    newestView = view;
    if (!checkGoal(goal, view, control)) return;
    // This reason is shown if the timeout comes before an inspection has confirmed the view.
    control.onUnmet('The condition seemed to hold, but not all checks had finished.');
    resolveCurrentWait(view);
  };
  const failure = new Promise<never>((_, reject) => {
    control.signal.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.')), { once: true });
    unsubscribe = cli.client.subscribe('lab', { lab }, onView, (error) =>
      reject(fromWireError(error ?? { code: 'input/unknown', message: `${lab} was destroyed.` })),
    );
  });
  const waitForViewAtGoal = (inspectedView: LabView) =>
    new Promise<LabView>((resolve) => {
      resolveCurrentWait = resolve;
      // Such a view may already have arrived during the inspection.
      if (newestView !== null && newestView.at > inspectedView.at && checkGoal(goal, newestView, control))
        resolve(newestView);
    });
  return { failure, waitForViewAtGoal, close: () => unsubscribe() };
}
