import { isDeepStrictEqual } from 'node:util';
import type { SimulatedPath } from './simulate.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

/** Returns the list in an action such as `ct_lb_mark(backends=10.0.0.1:80,10.0.0.2:80)`, if it has several backends. */
const parseBackendList = ({ actions }: MatchedFlow) => /^ct_lb\w*\(backends=([^;)]+,[^;)]+)/m.exec(actions)?.[1];
const findBalancingFlow = (passage: DatapathTraversal | undefined) => passage?.flows.find(parseBackendList);

/** Lists the backends of the first load balancer on a traced path that has several. */
export const listTracedBackends = ({ passages }: SimulatedPath): readonly string[] =>
  passages.flatMap(({ flows }) => flows.flatMap((flow) => parseBackendList(flow) ?? []))[0]?.split(',') ?? [];

/**
 * Validates a run of ovn-trace that was forced to one backend of a load balancer with `--lb-dst`, by comparing it with
 * the unforced run. Returns the forced run, or null if that run misrepresents the path. A passage is the packet's path
 * through one switch or router.
 * In a switch, `--lb-dst` has two side effects:
 * 1. The first ACLs see the backend's address instead of the virtual address. So the forced run is only valid if the
 *    same ACLs match in both runs.
 * 2. The packet bypasses the load balancer's flow. So that flow is copied from the unforced run.
 */
export function validateForcedBackendRun(unforced: SimulatedPath, forced: SimulatedPath): SimulatedPath | null {
  const balancingIndex = unforced.passages.findIndex(findBalancingFlow);
  const [balancingFlow, forcedPassage] = [
    findBalancingFlow(unforced.passages[balancingIndex]),
    forced.passages[balancingIndex],
  ];
  const listAclFlows = (passage: DatapathTraversal | undefined) =>
    passage?.flows.filter(({ stage }) => /^ls_in_acl(_eval)?$/.test(stage));
  if (balancingFlow === undefined || forcedPassage === undefined) return null;
  // Quorate's own emulation of a gateway router, marked by priority 0, always takes the first backend.
  if (findBalancingFlow(forcedPassage) !== undefined) return balancingFlow.priority === 0 ? null : forced;
  // The forced run has bypassed the load balancer. That can only be corrected in the sender's own switch.
  const isInSenderSwitch = balancingIndex === 0;
  if (
    !isInSenderSwitch ||
    !isDeepStrictEqual(listAclFlows(forcedPassage), listAclFlows(unforced.passages[balancingIndex]))
  )
    return null;
  return {
    ...forced,
    passages: forced.passages.with(balancingIndex, {
      ...forcedPassage,
      flows: [balancingFlow, ...forcedPassage.flows],
    }),
  };
}
