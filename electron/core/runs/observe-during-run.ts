import type { StepRecord } from '../steps/execution-record.ts';
import type { Labs } from '../labs/labs.ts';
import type { LiveRun } from './live-run.ts';

/**
 * Keeps a lab under observation during a run, because its wait steps need current views. Observation starts at these
 * times:
 * - Usually one step before the first wait: early enough to be ready for it, and late enough not to slow down the
 *   earlier steps.
 * - In a deploy, only at the first wait, since observing a cluster while it forms costs more time than it saves.
 * - In a run without a wait, at the start, because actions and drills may need views.
 *
 * In a deploy, it ends with the last step, because the first probes of the new lab would hold up the end of the run.
 * @returns a function that ends the observation
 */
export function observeDuringRun(
  run: Pick<LiveRun, 'kind' | 'lab' | 'hasFurtherPlans' | 'record' | 'watch'>,
  labs: Pick<Labs, 'keepObserving'>,
): () => void {
  let stopObserving: (() => void) | null = null;
  const stopWatchingRun = run.watch(() => {
    const { steps } = run.record;
    const isDeploy = run.kind === 'deploy';
    const endsEarly = isDeploy && !run.hasFurtherPlans;
    if (endsEarly && steps.every(({ state }) => state === 'done')) stopObserving?.();
    else if (isWaitNear(steps, isDeploy ? 0 : 1)) stopObserving ??= labs.keepObserving(run.lab, endsEarly);
  });
  return () => {
    stopWatchingRun();
    stopObserving?.();
  };
}

/**
 * Whether the step that comes `stepsAhead` before the first wait has started. Also true if there is no wait, or if it
 * is the first step.
 */
function isWaitNear(steps: readonly StepRecord[], stepsAhead: number): boolean {
  const firstWaitIndex = steps.findIndex(({ step }) => step.kind === 'wait');
  const hasWait = firstWaitIndex !== -1;
  if (!hasWait || firstWaitIndex === 0) return true;
  return steps[firstWaitIndex - stepsAhead]?.state !== 'todo';
}
