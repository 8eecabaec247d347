import type { WireError } from '../errors.ts';
import type { RunView, StepView } from './run.ts';

/** Returns the step that stopped the run. Undefined if the run failed before its first step, or while it was undone. */
export function findFailedStep({ steps }: RunView): StepView | undefined {
  return steps.find(({ state }) => state === 'failed');
}

/**
 * Returns the error with which a safety check refused an action or a change of members. Null if the run failed for
 * another reason, or did not fail.
 */
export function findRunRefusal(run: RunView): WireError | null {
  const error = findFailedStep(run)?.error ?? run.error;
  const hasSafetyChecks = run.kind === 'action' || run.kind === 'add-node' || run.kind === 'remove-node';
  return hasSafetyChecks && run.state === 'failed' && error?.code === 'input/invalid' ? error : null;
}
