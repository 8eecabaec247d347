import { toWireError } from '../../../shared/errors.ts';
import { cleanUpIfAbandoned } from '../../core/labs/reserved-names.ts';
import { mayBeTemporaryLab, readLabId } from '../../engines/lab-id.ts';
import { removeAbandonedClients } from '../../features/applications/client-node.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { printNote, type CliContext } from '../cli.ts';
import { destroyTemporaryLab } from './temporary-lab.ts';

/**
 * Removes what killed runs of this user have left: their temporary labs, their client nodes, and the faults and test
 * rows of their experiments. A failure is only a warning, because the next run tries again.
 */
export async function removeAbandonedRuns(cli: CliContext): Promise<void> {
  const attempt = (subject: string, cleanUp: () => Promise<unknown>) =>
    cleanUp().then(
      () => undefined,
      (error: unknown) => printNote(cli, `warning: ${subject}: ${toWireError(error).message}`),
    );
  const labs = [...new Set((await cli.engine.networks.list()).map(({ lab }) => lab))];
  for (const lab of labs)
    await cleanUpIfAbandoned('run', lab, async () => {
      if (!mayBeTemporaryLab(readLabId(await cli.engine.list(lab)))) return;
      printNote(cli, `Removing the lab ${lab}, which an earlier run has left.`);
      await attempt(`${lab} was not removed`, () => destroyTemporaryLab(cli, lab));
    });
  for (const { clients } of new Set(await Promise.all(labs.map((lab) => cli.engine.getForLab(lab)))))
    await attempt('A client of an earlier run was not removed', async () =>
      removeAbandonedClients(clients, await clients.list(), ({ node, lab }) =>
        printNote(cli, `Removing ${node} from ${lab}, which an earlier run has left.`),
      ),
    );
  for (const lab of labs)
    await attempt(`The experiment in ${lab} was not ended`, () => finishAbandonedExperiment(cli, lab));
}

async function finishAbandonedExperiment(cli: CliContext, lab: string): Promise<void> {
  const trial = await cli.openTrials.find(lab, () => cli.engine.list(lab));
  // A record without a process was left on purpose, because ending its faults needs the user's decision.
  if (trial === null || trial.isRunning || trial.record.hasApplication !== true || trial.record.process === null)
    return;
  printNote(cli, `Ending the faults that an earlier run has left in ${lab}.`);
  const { runId } = await cli.client.call('lab.finish', { lab });
  await waitForRun(cli.client, runId, cli.signal);
}
