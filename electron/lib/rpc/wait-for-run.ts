import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import type { RunView } from '../../../shared/model/run.ts';

/**
 * Waits through an RPC client until a run has ended. If the run fails, what it created is kept instead of rolled back,
 * because the lab belongs to the caller, such as a walkthrough. If the signal aborts, the run is cancelled.
 * @throws LabError of the run, 'cancelled'
 */
export async function waitForRun(
  client: Pick<BackendClient, 'call' | 'subscribe'>,
  runId: string,
  signal: AbortSignal,
  onView: (run: RunView) => void = () => undefined,
): Promise<void> {
  const cancel = () => void client.call('run.cancel', { runId }).catch(() => undefined);
  let unsubscribe = () => {};
  try {
    const run = await new Promise<RunView>((resolve, reject) => {
      const onRunView = (view: RunView) => {
        onView(view);
        if (view.state !== 'running' && view.state !== 'undoing') resolve(view);
      };
      const lostError = new LabError('internal', 'The run is no longer known.');
      unsubscribe = client.subscribe('run', { runId }, onRunView, (error) =>
        reject(error ? fromWireError(error) : lostError),
      );
      if (signal.aborted) cancel();
      else signal.addEventListener('abort', cancel, { once: true });
    });
    if (run.state === 'failed') await client.call('run.keep', { runId });
    if (run.state === 'done') return;
    throw run.error ? fromWireError(run.error) : new LabError('cancelled', 'Cancelled.');
  } finally {
    signal.removeEventListener('abort', cancel);
    unsubscribe();
  }
}
