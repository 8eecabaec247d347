import { isDeepStrictEqual } from 'node:util';
import type { SimulatedPath } from './simulate.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

/** Returns the list in an action such as `ct_lb_mark(backends=10.0.0.1:80,10.0.0.2:80)`, if it has several backends. */
const parseBackendList = ({ actions }: MatchedFlow) => /^ct_lb\w*\(backends=([^;)]+,[^;)]+)/m.exec(actions)?.[1];
const findBalancingFlow = (traversal: DatapathTraversal | undefined) =>
  traversal?.flows.find((flow) => parseBackendList(flow) !== undefined);

/**
 * In a gateway router, ovn-trace does not follow a load balancer's flow, so Quorate emulates that flow. It is
 * recognised by this priority.
 */
const emulatedFlowPriority = 0;

/** Lists the backends of the first load balancer on a traced path that has more than one backend. */
export const listTracedBackends = ({ traversals }: SimulatedPath): readonly string[] =>
  traversals.flatMap(({ flows }) => flows.flatMap((flow) => parseBackendList(flow) ?? []))[0]?.split(',') ?? [];

/**
 * Validates a path that ovn-trace was forced to take to one backend of a load balancer (`--lb-dst`), by comparing it
 * with the unforced path. Returns the forced path, corrected if necessary, or null if it misrepresents what the packet
 * does.
 * A *traversal* is the part of a path in one switch or router. The one that matters has the *balancing flow*, which
 * chooses among several backends. There are two cases:
 * 1. The forced path has that flow too. It is then valid as it is, unless the flow is emulated.
 * 2. The forced path lacks that flow, because in a switch `--lb-dst` replaces the virtual address too early. The first
 *    ACLs then also see the backend's address. If the same ACLs match on both paths nevertheless, the forced path is
 *    corrected by copying the flow from the unforced one.
 */
export function validateForcedBackendPath(unforced: SimulatedPath, forced: SimulatedPath): SimulatedPath | null {
  const balancingIndex = unforced.traversals.findIndex((traversal) => findBalancingFlow(traversal) !== undefined);
  const unforcedTraversal = unforced.traversals[balancingIndex];
  const forcedTraversal = forced.traversals[balancingIndex];
  const balancingFlow = findBalancingFlow(unforcedTraversal);
  if (balancingFlow === undefined || forcedTraversal === undefined) return null;
  const hasForcedPathBalancingFlow = findBalancingFlow(forcedTraversal) !== undefined;
  // An emulated flow cannot be forced: it always takes the first backend.
  if (hasForcedPathBalancingFlow) return balancingFlow.priority === emulatedFlowPriority ? null : forced;
  // A missing flow can only be corrected in the sender's own switch, which is the first traversal.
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

/** Lists the flows of the first ACLs in a switch: those of its ingress pipeline, before the load balancer. */
const listAclFlows = (traversal: DatapathTraversal | undefined) =>
  traversal?.flows.filter(({ stage }) => /^ls_in_acl(_eval)?$/.test(stage));
