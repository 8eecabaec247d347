import { LabError } from '../../shared/errors.ts';

/** Awaits a read from a node or an engine, and returns undefined if it fails with a LabError. */
export async function tryRead<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof LabError) return undefined;
    throw error;
  }
}
