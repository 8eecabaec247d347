import type { StepRecord } from '../steps/execution-record.ts';
import type { Labs } from '../labs/labs.ts';
import type { LiveRun } from './live-run.ts';

/**
 * Keeps a lab's status sources open during a run, so that its wait steps can observe the lab. The sources are opened
 * one step before the first wait: early enough to be ready for it, and late enough not to slow down the earlier steps.
 * A run without a wait opens them at the start, because actions and drills may need them. A deploy opens them only at
 * its first wait, since observing a cluster while it forms costs more time than it saves.
 * @returns a function that releases the sources
 */
export function observeDuringRun(
  run: Pick<LiveRun, 'kind' | 'lab' | 'record' | 'watch'>,
  labs: Pick<Labs, 'hold'>,
): () => void {
  let release: (() => void) | null = null;
  const unwatch = run.watch(() => {
    if (isWaitNear(run.record.steps, run.kind === 'deploy' ? 0 : 1)) release ??= labs.hold(run.lab);
  });
  return () => {
    unwatch();
    release?.();
  };
}

/**
 * Whether the step that comes `leadSteps` before the first wait has started. Also true if there is no wait, or if it is
 * the first step.
 */
function isWaitNear(steps: readonly StepRecord[], leadSteps: number): boolean {
  const firstWait = steps.findIndex(({ step }) => step.kind === 'wait');
  return firstWait < 1 || steps[firstWait - leadSteps]?.state !== 'todo';
}
