import { expect } from 'vitest';
import { toWireError, type WireError } from '../../shared/errors.ts';
import type { OpenLab } from './recipe-suite-lab.ts';

/** The error of a run that must be refused or fail. The run is kept as it ends, so nothing is undone on request. */
export async function failureOf({ runs }: OpenLab, started: Promise<{ readonly runId: string }>): Promise<WireError> {
  const runId = await started.then(({ runId }) => runId, toWireError);
  if (typeof runId !== 'string') return runId;
  const run = await runs.done(runId);
  return run.error ?? expect.fail(`${run.title} is ${run.state}`);
}
