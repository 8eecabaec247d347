import type { RunView } from '../../shared/model/run.ts';

/**
 * Returns the progress of a run, with steps counted from 1. A proof counts its nodes instead, since it does not know
 * its steps in advance.
 */
export function getRunProgress(run: RunView): { readonly stepNumber: number; readonly stepCount: number } {
  if (run.proof !== undefined) {
    const { nodes, current: nodeUnderTest, trials: finishedTrials } = run.proof;
    // 0 while no node is being tested.
    const nodeNumber = nodes.indexOf(nodeUnderTest ?? '') + 1;
    return { stepNumber: Math.max(1, finishedTrials.length, nodeNumber), stepCount: nodes.length };
  }
  const stepCount = run.steps.length;
  const currentIndex = run.steps.findIndex((step) => step.state === 'running' || step.state === 'failed');
  if (currentIndex >= 0) return { stepNumber: currentIndex + 1, stepCount };
  const startedCount = run.steps.filter((step) => step.state !== 'todo').length;
  return { stepNumber: Math.max(1, Math.min(stepCount, startedCount)), stepCount };
}
