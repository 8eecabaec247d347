import { LabError } from '../../shared/errors.ts';

/**
 * Waits until all promises are settled, so that nothing is still running when undo starts. Then throws the first error.
 */
export async function allEnded(promises: readonly Promise<unknown>[]): Promise<void> {
  const results = await Promise.allSettled(promises);
  const failures = results.filter((result) => result.status === 'rejected').map((result): unknown => result.reason);
  // A cancelled sibling must not hide the actual error.
  const cause = failures.find((reason) => !(reason instanceof LabError && reason.code === 'cancelled')) ?? failures[0];
  if (failures.length > 0) throw cause;
}

/** Like {@link allEnded}, and returns the values in their order. */
export async function allResults<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await allEnded(promises);
  return Promise.all(promises);
}
