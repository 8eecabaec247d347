import type { RunView } from '../../shared/model/run.ts';

/**
 * Returns the progress of a run, with steps counted from 1. A proof counts its nodes instead, since it does not know
 * its steps in advance.
 */
export function getRunProgress(run: RunView): { readonly at: number; readonly all: number } {
  if (run.proof !== undefined) {
    const { nodes, current: nodeUnderTest, trials: finishedTrials } = run.proof;
    // 0 while no node is being tested.
    const nodeNumber = nodes.indexOf(nodeUnderTest ?? '') + 1;
    return { at: Math.max(1, finishedTrials.length, nodeNumber), all: nodes.length };
  }
  const stepCount = run.steps.length;
  const currentIndex = run.steps.findIndex((step) => step.state === 'running' || step.state === 'failed');
  if (currentIndex >= 0) return { at: currentIndex + 1, all: stepCount };
  const startedCount = run.steps.filter((step) => step.state !== 'todo').length;
  return { at: Math.max(1, Math.min(stepCount, startedCount)), all: stepCount };
}
