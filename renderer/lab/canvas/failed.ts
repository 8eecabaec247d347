import type { EntityView } from '../../../shared/model/entity.ts';

/** Whether a state, as a product prints it, means a failure. */
const isFailureState = (state: string | null): boolean =>
  /^(error|errored|unavailable|failed|broken)$/i.test(state ?? '');

/**
 * Whether an entity (an object of the product, such as an instance) has failed as a whole or on a node.
 * @param node the only node to consider; by default, all
 */
export function hasEntityFailed({ state, on: placements }: EntityView, node?: string): boolean {
  const nodeStates = placements.filter((one) => node === undefined || one.node === node).map((one) => one.state);
  return isFailureState(state) || nodeStates.some(isFailureState);
}
