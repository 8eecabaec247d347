import { isDeepStrictEqual } from 'node:util';
import type { SimulatedPath } from './simulate.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

/** Returns the list in an action such as `ct_lb_mark(backends=10.0.0.1:80,10.0.0.2:80)`, if it has several backends. */
const parseBackendList = ({ actions }: MatchedFlow) => /^ct_lb\w*\(backends=([^;)]+,[^;)]+)/m.exec(actions)?.[1];
const findBalancingFlow = (traversal: DatapathTraversal | undefined) =>
  traversal?.flows.find((flow) => parseBackendList(flow) !== undefined);

/** The priority of a flow that Quorate has emulated, because ovn-trace does not follow it in a gateway router. */
const emulatedFlowPriority = 0;

/** Lists the backends of the first load balancer on a traced path that has more than one backend. */
export const listTracedBackends = ({ traversals }: SimulatedPath): readonly string[] =>
  traversals.flatMap(({ flows }) => flows.flatMap((flow) => parseBackendList(flow) ?? []))[0]?.split(',') ?? [];

/**
 * Validates a path that ovn-trace was forced to take to one backend of a load balancer (`--lb-dst`), by comparing it
 * with the unforced path. Returns the forced path, corrected if necessary, or null if it misrepresents what the packet
 * does.
 * A traversal is the part of a path in one switch or router. In a switch, `--lb-dst` has two side effects:
 * 1. The first ACLs see the backend's address instead of the virtual address. So the forced path is only valid if the
 *    same ACLs match on both paths.
 * 2. The packet bypasses the load balancer's flow. So that flow is copied from the unforced path.
 */
export function validateForcedBackendPath(unforced: SimulatedPath, forced: SimulatedPath): SimulatedPath | null {
  const balancingIndex = unforced.traversals.findIndex((traversal) => findBalancingFlow(traversal) !== undefined);
  const unforcedTraversal = unforced.traversals[balancingIndex];
  const forcedTraversal = forced.traversals[balancingIndex];
  const balancingFlow = findBalancingFlow(unforcedTraversal);
  const listAclFlows = (traversal: DatapathTraversal | undefined) =>
    traversal?.flows.filter(({ stage }) => /^ls_in_acl(_eval)?$/.test(stage));
  if (balancingFlow === undefined || forcedTraversal === undefined) return null;
  const passesLoadBalancer = findBalancingFlow(forcedTraversal) !== undefined;
  // An emulated flow cannot be forced: it always takes the first backend.
  if (passesLoadBalancer) return balancingFlow.priority === emulatedFlowPriority ? null : forced;
  // The forced path has bypassed the load balancer. That can only be corrected in the sender's own switch.
  const isInSenderSwitch = balancingIndex === 0;
  if (!isInSenderSwitch || !isDeepStrictEqual(listAclFlows(forcedTraversal), listAclFlows(unforcedTraversal)))
    return null;
  return {
    ...forced,
    traversals: forced.traversals.with(balancingIndex, {
      ...forcedTraversal,
      flows: [balancingFlow, ...forcedTraversal.flows],
    }),
  };
}
