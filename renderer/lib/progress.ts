import type { RunView } from '../../shared/model/run.ts';

/**
 * Returns the progress of a run: `at` is the current step, counted from 1, and `all` the number of steps. A proof
 * counts its nodes instead, since it does not know its steps in advance.
 */
export function getRunProgress(run: RunView): { readonly at: number; readonly all: number } {
  if (run.proof !== undefined) {
    // `current` is the node that is being tested, if any, and `trials` has the results so far.
    const { nodes, current, trials } = run.proof;
    return { at: Math.max(1, trials.length, nodes.indexOf(current ?? '') + 1), all: nodes.length };
  }
  const all = run.steps.length;
  const currentIndex = run.steps.findIndex((step) => step.state === 'running' || step.state === 'failed');
  if (currentIndex >= 0) return { at: currentIndex + 1, all };
  const startedCount = run.steps.filter((step) => step.state !== 'todo').length;
  return { at: Math.max(1, Math.min(all, startedCount)), all };
}
