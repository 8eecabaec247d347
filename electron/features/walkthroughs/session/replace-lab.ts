import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { LabNeeds } from '../../../../shared/walkthrough/walkthrough.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';

/**
 * Destroys a walkthrough's lab, and deploys a new one with the same name.
 * @param onRun receives a description and the ID of each run
 * @throws LabError of the run that failed
 */
export async function replaceLab(
  client: Pick<BackendClient, 'call' | 'subscribe'>,
  lab: string,
  needs: LabNeeds,
  signal: AbortSignal,
  onRun: (message: string, runId: string) => void = () => undefined,
): Promise<void> {
  // Validate the new lab first, so that the old one is kept if the new one is refused, e.g. because its recipe is not
  // approved.
  await client.call('lab.check', needs);
  const removing = await client.call('lab.destroy', { lab });
  onRun(`Removing ${lab}`, removing.runId);
  await waitForRun(client, removing.runId, signal);
  const { runId } = await client.call('lab.deploy', { ...needs, name: lab });
  onRun(`Deploying ${lab}`, runId);
  await waitForRun(client, runId, signal);
}
