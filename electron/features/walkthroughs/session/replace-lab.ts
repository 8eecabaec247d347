import type { Client } from '../../../../shared/rpc/client.ts';
import type { LabNeeds } from '../../../../shared/walkthrough/walkthrough.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';

/**
 * Destroys a lab, and deploys a new one with the same name.
 * @param onRun gets each run, and what it does
 * @throws LabError of the run that failed
 */
export async function replaceLab(
  client: Pick<Client, 'call' | 'subscribe'>,
  lab: string,
  needs: LabNeeds,
  signal: AbortSignal,
  onRun: (message: string, runId: string) => void = () => undefined,
): Promise<void> {
  // A new lab that is refused, e.g. because its recipe is not approved, must not cost the old one.
  await client.call('lab.check', needs);
  const removing = await client.call('lab.destroy', { lab });
  onRun(`Removing ${lab}`, removing.runId);
  await waitForRun(client, removing.runId, signal);
  const { runId } = await client.call('lab.deploy', { ...needs, name: lab });
  onRun(`Deploying ${lab}`, runId);
  await waitForRun(client, runId, signal);
}
