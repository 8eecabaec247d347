import type { EntityView } from '../../../shared/model/entity.ts';

/** Whether a state, as a product prints it, means a failure. */
const failedWord = (state: string | null): boolean => /^(error|errored|unavailable|failed|broken)$/i.test(state ?? '');

/** Whether an object has failed on any node, or on this one. */
export function hasFailed({ state, on }: EntityView, node?: string): boolean {
  const here = on.filter((one) => node === undefined || one.node === node).map((one) => one.state);
  return failedWord(state) || here.some(failedWord);
}
