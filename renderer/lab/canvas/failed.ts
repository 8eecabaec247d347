import type { EntityView } from '../../../shared/model/entity.ts';

/** Whether a state, as a product prints it, means a failure. */
const isFailureState = (state: string | null): boolean =>
  /^(error|errored|unavailable|failed|broken)$/i.test(state ?? '');

/**
 * Whether an object of the product (such as an instance or a storage pool) has failed on any node or, if `node` is
 * given, on that node.
 */
export function hasEntityFailed({ state, on }: EntityView, node?: string): boolean {
  const nodeStates = on.filter((one) => node === undefined || one.node === node).map((one) => one.state);
  return isFailureState(state) || nodeStates.some(isFailureState);
}
