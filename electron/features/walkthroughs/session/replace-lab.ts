import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { LabNeeds } from '../../../../shared/walkthrough/walkthrough.ts';
import { replaceLab } from '../../../core/runs/replace-lab.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';

/**
 * Replaces a walkthrough's lab with a new one of the same name. The old one comes back if that fails.
 * @param onRunStarted receives a description and the ID of each run
 * @throws LabError of the run that failed
 */
export function replaceWalkthroughLab(
  client: Pick<BackendClient, 'call' | 'subscribe'>,
  lab: string,
  labRequest: LabNeeds,
  signal: AbortSignal,
  onRunStarted: (message: string, runId: string) => void = () => undefined,
): Promise<void> {
  const messages = { old: `Removing ${lab}`, new: `Deploying ${lab}`, rollback: `Bringing the old ${lab} back` };
  return replaceLab(
    client,
    { ...labRequest, name: lab },
    {
      followRun: (runId, { phase, undoesFailure }) => {
        onRunStarted(messages[phase], runId);
        const runSignal = phase === 'rollback' ? new AbortController().signal : signal;
        return waitForRun(client, runId, runSignal, undefined, undoesFailure ? 'run.undo' : 'run.keep');
      },
    },
  );
}
