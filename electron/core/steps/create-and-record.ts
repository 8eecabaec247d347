import { LabError } from '../../../shared/errors.ts';
import type { StepRecord } from './execution-record.ts';
import type { ExecutionContext } from './execution.ts';

/** How long a cancelled run still waits for the engine's response. */
const cancelGraceMs = 15_000;

/**
 * Creates a container or network, and records its name in the step first, so that an undo removes it. The engine may
 * have created the object even if the call fails. The name is dropped again if the engine refuses because of a
 * conflict.
 */
export async function createAndRecord<T>(
  record: StepRecord,
  name: string,
  execution: ExecutionContext,
  create: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (!record.made.includes(name)) record.made.push(name);
  const delayed = createDelayedAbort(execution.signal, cancelGraceMs);
  try {
    return await create(delayed.signal);
  } catch (error) {
    const refused =
      error instanceof LabError && (error.code === 'engine/conflict' || error.code === 'engine/subnet-taken');
    if (refused) record.made.splice(record.made.indexOf(name), 1);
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
  const wait = () => (timer = setTimeout(() => delayed.abort(signal.reason), graceMs));
  if (signal.aborted) wait();
  else signal.addEventListener('abort', wait, { once: true });
  return {
    signal: delayed.signal,
    stop: () => {
      signal.removeEventListener('abort', wait);
      if (timer !== null) clearTimeout(timer);
    },
  };
}
