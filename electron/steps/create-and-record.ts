import { LabError } from '../../shared/errors.ts';
import type { StepRecord } from './execution-record.ts';
import type { Execution } from './execution.ts';
import { lateAbort } from './late-abort.ts';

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
