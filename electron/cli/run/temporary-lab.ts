import { LabError } from '../../../shared/errors.ts';
import { reserveName } from '../../core/labs/reserved-names.ts';
import { listRequestedZones } from '../../core/requests/read-zones.ts';
import { readRequest } from '../../core/requests/request.ts';
import { createUnsupportedClients } from '../../engines/clients.ts';
import { listZoneMembers } from '../../features/applications/placement.ts';
import type { RequestedClient } from '../../features/applications/read-request.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { printNote, type CliContext } from '../cli.ts';
import { readDeployInput, type DeployInput } from '../labs/deploy-input.ts';
import { startDeploy } from '../labs/deploy.ts';
import { followRun } from '../labs/follow-run.ts';
import type { RunOptions } from './run-options.ts';

/**
 * Deploys a lab from a lab file or a recipe folder, runs `work` in it, and destroys it whatever happens. The lab gets
 * a reserved name, so runs do not collide, and the next one removes it if this process is killed.
 * @throws LabError 'input/*' before anything is created; the error of the deploy or of `work`
 */
export async function withTemporaryLab<T>(
  cli: CliContext,
  path: string,
  options: RunOptions & { readonly requestedClient: RequestedClient },
  work: (lab: string) => Promise<T>,
): Promise<T> {
  const reservation = await reserveName('run');
  const lab = reservation.name;
  try {
    const deployOptions = { ...options, name: lab, setFile: [] };
    const deployInput = await readDeployInput(cli, path, deployOptions);
    await checkClient(cli, deployInput, options);
    const { runId } = await startDeploy(cli, path, deployInput, deployOptions);
    // A second Ctrl-C ends the process before the lab is destroyed.
    const noteRemainingLab = () =>
      printNote(cli, `The lab ${lab} remains. \`quorate destroy ${lab}\` or the next \`quorate run\` removes it.`);
    process.once('exit', noteRemainingLab);
    try {
      await followRun(cli, runId, { keepsFailedRun: false, printsJsonLines: false });
      return await work(lab);
    } finally {
      const hasExisted = await destroyTemporaryLab(cli, lab).finally(() => process.off('exit', noteRemainingLab));
      if (hasExisted) printNote(cli, `The lab ${lab} was destroyed.`);
    }
  } finally {
    reservation.release();
  }
}

/** Refuses a client that the lab could not run, before the lab is deployed. */
async function checkClient(
  { engine, recipes }: CliContext,
  { input }: DeployInput,
  { requestedClient, zone }: Pick<RunOptions, 'zone'> & { readonly requestedClient: RequestedClient },
): Promise<void> {
  const clients =
    input.vm === true ? createUnsupportedClients('virtual machines') : (await engine.getByTarget(input.on)).clients;
  await clients.check(requestedClient);
  if (zone === undefined) return;
  const zones = listRequestedZones({ ...input, zones: readRequest(input, { recipes, takenNames: [] }).zones });
  listZoneMembers(
    'The lab file',
    zones.map((name, index) => ({ name: `node-${index + 1}`, zone: name })),
    zone,
  );
}

/**
 * Destroys a lab, even after Ctrl-C. Returns false if it does not exist, as after a deploy that was undone.
 * @throws LabError 'engine/refused' if parts of it remain
 */
export async function destroyTemporaryLab({ client, engine, openTrials }: CliContext, lab: string): Promise<boolean> {
  const isAbsent = ({ nodes, networks, listingErrors }: Awaited<ReturnType<typeof engine.list>>) =>
    nodes.length + networks.length + listingErrors.length === 0;
  if (isAbsent(await engine.list(lab))) return false;
  const { runId } = await client.call('lab.destroy', { lab });
  await waitForRun(client, runId, new AbortController().signal);
  await openTrials.removeRecord(lab);
  if (isAbsent(await engine.list(lab))) return true;
  throw new LabError('engine/refused', `Parts of the lab ${lab} remain.`, { fix: `\`quorate destroy ${lab}\`` });
}
