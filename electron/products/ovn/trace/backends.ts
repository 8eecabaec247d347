import { isDeepStrictEqual } from 'node:util';
import type { Simulated } from './simulate.ts';
import type { MatchedFlow, Passage } from './trace-output.ts';

const choiceOf = ({ actions }: MatchedFlow) => /^ct_lb\w*\(backends=([^;)]+,[^;)]+)/m.exec(actions)?.[1];
const choosing = (passage: Passage | undefined) => passage?.flows.find(choiceOf);

/** The backends of the first load balancer on the way that has several. */
export const backendsOf = ({ passages }: Simulated): readonly string[] =>
  passages.flatMap(({ flows }) => flows.flatMap((flow) => choiceOf(flow) ?? []))[0]?.split(',') ?? [];

/**
 * A run with `--lb-dst`, if it is true to the one without. In a switch, ovn-trace sets that destination before the
 * first ACLs, although these see the virtual address. It then passes the load balancer by, whose flow is put back here.
 */
export function faithful(free: Simulated, forced: Simulated): Simulated | null {
  const at = free.passages.findIndex(choosing);
  const [flow, own] = [choosing(free.passages[at]), forced.passages[at]];
  const acls = (passage: Passage | undefined) =>
    passage?.flows.filter(({ stage }) => /^ls_in_acl(_eval)?$/.test(stage));
  if (flow === undefined || own === undefined) return null;
  // Quorate's own step through a gateway router always takes the first backend.
  if (choosing(own) !== undefined) return flow.priority === 0 ? null : forced;
  if (at !== 0 || !isDeepStrictEqual(acls(own), acls(free.passages[at]))) return null;
  return { ...forced, passages: forced.passages.with(at, { ...own, flows: [flow, ...own.flows] }) };
}
