import { isDeepStrictEqual } from 'node:util';
import type { SimulatedPath } from './simulate.ts';
import type { MatchedFlow, DatapathTraversal } from './trace-output.ts';

const parseBackendList = ({ actions }: MatchedFlow) => /^ct_lb\w*\(backends=([^;)]+,[^;)]+)/m.exec(actions)?.[1];
const findBalancingFlow = (passage: DatapathTraversal | undefined) => passage?.flows.find(parseBackendList);

/** Lists the backends of the first load balancer on a traced path that has several. */
export const listTracedBackends = ({ passages }: SimulatedPath): readonly string[] =>
  passages.flatMap(({ flows }) => flows.flatMap((flow) => parseBackendList(flow) ?? []))[0]?.split(',') ?? [];

/**
 * Validates a run of ovn-trace with `--lb-dst` against the run without it. Returns it, corrected, or null if it
 * misrepresents the path. In a switch, ovn-trace sets the forced destination before the first ACLs, although these
 * really see the virtual address, so the same ACLs must match in both runs. It then bypasses the load balancer, whose
 * flow is restored here.
 */
export function validateForcedBackendRun(unforced: SimulatedPath, forced: SimulatedPath): SimulatedPath | null {
  const index = unforced.passages.findIndex(findBalancingFlow);
  const [flow, forcedPassage] = [findBalancingFlow(unforced.passages[index]), forced.passages[index]];
  const acls = (passage: DatapathTraversal | undefined) =>
    passage?.flows.filter(({ stage }) => /^ls_in_acl(_eval)?$/.test(stage));
  if (flow === undefined || forcedPassage === undefined) return null;
  // Quorate's own emulation of a gateway router, marked by priority 0, always takes the first backend.
  if (findBalancingFlow(forcedPassage) !== undefined) return flow.priority === 0 ? null : forced;
  if (index !== 0 || !isDeepStrictEqual(acls(forcedPassage), acls(unforced.passages[index]))) return null;
  return {
    ...forced,
    passages: forced.passages.with(index, { ...forcedPassage, flows: [flow, ...forcedPassage.flows] }),
  };
}
