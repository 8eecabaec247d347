import { expect } from 'vitest';
import { toWireError, type WireError } from '../../shared/errors.ts';
import type { OpenLab } from './recipe-suite-lab.ts';

/**
 * Returns the error of a run that is expected to be refused or to fail. It does not request a rollback of the failed
 * run.
 */
export async function expectRunFailure(
  { runs }: OpenLab,
  started: Promise<{ readonly runId: string }>,
): Promise<WireError> {
  const runId = await started.then(({ runId }) => runId, toWireError);
  if (typeof runId !== 'string') return runId;
  const run = await runs.waitUntilSettled(runId);
  return run.error ?? expect.fail(`${run.title} is ${run.state}`);
}
