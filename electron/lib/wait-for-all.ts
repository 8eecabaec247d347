import { LabError } from '../../shared/errors.ts';

/**
 * Like `Promise.all`, but waits until all promises have settled before it throws the first error, so that nothing is
 * still running when a rollback starts.
 */
export async function waitForAll(promises: readonly Promise<unknown>[]): Promise<void> {
  const results = await Promise.allSettled(promises);
  const failures = results.filter((result) => result.status === 'rejected').map((result): unknown => result.reason);
  // Prefer a real error to the 'cancelled' of a sibling that it caused.
  const cause = failures.find((reason) => !(reason instanceof LabError && reason.code === 'cancelled')) ?? failures[0];
  if (failures.length > 0) throw cause;
}

/** Like {@link waitForAll}, and returns the values in their order. */
export async function waitForAllResults<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await waitForAll(promises);
  return Promise.all(promises);
}
