import { toWireError } from '../../../../shared/errors.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { LabNeeds } from '../../../../shared/walkthrough/walkthrough.ts';
import { isLabReplacedError } from '../../../core/labs/lab-binding.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';

/**
 * Destroys a walkthrough's lab, and deploys a new one with the same name.
 * @param onRunStarted receives a description and the ID of each run
 * @throws LabError of the run that failed
 */
export async function replaceLab(
  client: Pick<BackendClient, 'call' | 'subscribe'>,
  lab: string,
  labRequest: LabNeeds,
  signal: AbortSignal,
  onRunStarted: (message: string, runId: string) => void = () => undefined,
): Promise<void> {
  // Validate the new lab first, so that the old one is kept if the new one is refused, e.g. because its recipe is not
  // approved.
  await client.call('lab.check', labRequest);
  const destroyRun = await client.call('lab.destroy', { lab }).catch((error: unknown) => {
    // A deploy that failed early has left no lab.
    if (toWireError(error).code !== 'input/unknown' || isLabReplacedError(error)) throw error;
  });
  if (destroyRun !== undefined) {
    onRunStarted(`Removing ${lab}`, destroyRun.runId);
    await waitForRun(client, destroyRun.runId, signal);
  }
  const { runId } = await client.call('lab.deploy', { ...labRequest, name: lab });
  onRunStarted(`Deploying ${lab}`, runId);
  await waitForRun(client, runId, signal);
}
