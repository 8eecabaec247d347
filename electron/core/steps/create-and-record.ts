import { LabError } from '../../../shared/errors.ts';
import type { StepRecord } from './execution-record.ts';
import type { Execution } from './execution.ts';

/** Milliseconds that a cancelled run waits for the engine's response. */
const grace = 15_000;

/** Creates a container or network and records its name first: the engine may have created it even if the call fails. */
export async function createAndRecord<T>(
  record: StepRecord,
  name: string,
  execution: Execution,
  create: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (!record.made.includes(name)) record.made.push(name);
  const late = lateAbort(execution.signal, grace);
  try {
    return await create(late.signal);
  } catch (error) {
    const refused =
      error instanceof LabError && (error.code === 'engine/conflict' || error.code === 'engine/subnet-taken');
    if (refused) record.made.splice(record.made.indexOf(name), 1);
    throw error;
  } finally {
    late.stop();
  }
}

/**
 * A signal that fires `grace` milliseconds after another one. An engine completes a request even if the client has
 * disconnected. A cancelled run therefore waits for the response: otherwise, something created after the undo would be
 * left behind. Call `stop` when the response has arrived.
 */
function lateAbort(signal: AbortSignal, grace: number): { readonly signal: AbortSignal; stop(): void } {
  const late = new AbortController();
  let timer: NodeJS.Timeout | null = null;
  const wait = () => (timer = setTimeout(() => late.abort(signal.reason), grace));
  if (signal.aborted) wait();
  else signal.addEventListener('abort', wait, { once: true });
  return {
    signal: late.signal,
    stop: () => {
      signal.removeEventListener('abort', wait);
      if (timer !== null) clearTimeout(timer);
    },
  };
}
