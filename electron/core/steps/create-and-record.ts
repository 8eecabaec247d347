import { LabError } from '../../../shared/errors.ts';
import type { StepRecord } from './execution-record.ts';
import type { ExecutionContext } from './execution.ts';

/** How long a cancelled run still waits for the engine's response. */
const cancelGraceMs = 15_000;

/**
 * Creates a container or network. It first adds the object's name to the step's `createdResourceNames` list, so that an
 * undo removes the object: the engine may have created it even if the call fails. After a conflict the name is dropped
 * again, because the existing object belongs to somebody else.
 */
export async function createAndRecord<T>(
  record: StepRecord,
  name: string,
  execution: ExecutionContext,
  create: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (!record.createdResourceNames.includes(name)) record.createdResourceNames.push(name);
  const delayed = createDelayedAbort(execution.signal, cancelGraceMs);
  try {
    return await create(delayed.signal);
  } catch (error) {
    const isConflict =
      error instanceof LabError && (error.code === 'engine/conflict' || error.code === 'engine/subnet-taken');
    if (isConflict) record.createdResourceNames.splice(record.createdResourceNames.indexOf(name), 1);
    throw error;
  } finally {
    delayed.stop();
  }
}

/**
 * Returns a signal that aborts `graceMs` after `signal` does. An engine completes a request even if the client has
 * disconnected, so a cancelled run must wait for the response: otherwise an object created after the undo would be left
 * behind. Call `stop` when the response has arrived.
 */
function createDelayedAbort(signal: AbortSignal, graceMs: number): { readonly signal: AbortSignal; stop(): void } {
  const delayed = new AbortController();
  let timer: NodeJS.Timeout | null = null;
  const startTimer = () => (timer = setTimeout(() => delayed.abort(signal.reason), graceMs));
  if (signal.aborted) startTimer();
  else signal.addEventListener('abort', startTimer, { once: true });
  return {
    signal: delayed.signal,
    stop: () => {
      signal.removeEventListener('abort', startTimer);
      if (timer !== null) clearTimeout(timer);
    },
  };
}
