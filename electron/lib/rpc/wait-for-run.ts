import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import type { RunView } from '../../../shared/model/run.ts';

/**
 * Waits through an RPC client until a run has ended. If the signal aborts, the run is cancelled.
 * @param failureDecision what happens to a failed run. By default it is not rolled back, because the lab belongs to the
 *   caller, such as a walkthrough
 * @throws the run's LabError if it has failed, or LabError 'cancelled'
 */
export async function waitForRun(
  client: Pick<BackendClient, 'call' | 'subscribe'>,
  runId: string,
  signal: AbortSignal,
  onView: (run: RunView) => void = () => undefined,
  failureDecision: 'run.keep' | 'run.undo' = 'run.keep',
): Promise<void> {
  const cancel = () => void client.call('run.cancel', { runId }).catch(() => undefined);
  let unsubscribe = () => {};
  try {
    const endedRun = await new Promise<RunView>((resolve, reject) => {
      const onRunView = (view: RunView) => {
        onView(view);
        if (view.state !== 'running' && view.state !== 'undoing') resolve(view);
      };
      const unknownRunError = new LabError('internal', 'The run is no longer known.');
      unsubscribe = client.subscribe('run', { runId }, onRunView, (error) =>
        reject(error ? fromWireError(error) : unknownRunError),
      );
      if (signal.aborted) cancel();
      else signal.addEventListener('abort', cancel, { once: true });
    });
    if (endedRun.state === 'failed') await client.call(failureDecision, { runId });
    if (endedRun.state === 'done') return;
    throw endedRun.error ? fromWireError(endedRun.error) : new LabError('cancelled', 'Cancelled.');
  } finally {
    signal.removeEventListener('abort', cancel);
    unsubscribe();
  }
}
