import type { StepRecord } from '../steps/execution-record.ts';
import type { Labs } from '../labs/labs.ts';
import type { LiveRun } from './live-run.ts';

/**
 * Keeps the status sources of a lab open during a run. They are opened one step before the first wait: early enough for
 * the wait to find them open, and late enough not to slow down the steps before. Without a wait they are open from the
 * start, because actions and drills can need them. A deploy opens them only with its first wait: following a cluster
 * while it forms costs more time than this saves.
 * @returns a function that ends this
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

/** Whether the step has started that comes `lead` steps before the first wait. */
function isWaitNear(steps: readonly StepRecord[], lead: number): boolean {
  const first = steps.findIndex(({ step }) => step.kind === 'wait');
  return first < 1 || steps[first - lead]?.state !== 'todo';
}
