import { listLiveInstances, listTraffic } from '../model/workloads.ts';
import { formatList, plural } from '../text/sentences.ts';
import { describeFailingTraffic, describeFirstFault } from './health.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';

/**
 * Returns the headline of a lab whose instances' packets fail: red if none arrives, and amber if some do. The margin,
 * the expendable nodes and the `clause` are about writes, and stay as they are.
 */
export function describeLostTraffic(lab: VerdictInput, verdict: Verdict): Verdict | null {
  const { workloads } = lab;
  const failure = describeFailingTraffic(lab);
  if (workloads === undefined || failure === null) return null;
  const arriving = listTraffic(workloads, 'arrives');
  const hasOutage = verdict.mark === 'danger';
  const host = workloads.uplink?.host.node;
  // The warnings about traffic only repeat the failure, unless they have a cause.
  const cause = describeFirstFault(lab, ({ code }) => !code.startsWith('traffic/')) ?? '';
  const detail = hasOutage ? joinNotes(verdict.text, verdict.detail) : joinNotes(cause, failure);
  if (arriving.length === 0)
    return { ...verdict, text: 'No packets arrive', detail, mark: 'danger', background: 'danger' };
  const isOnlyUplinkLost =
    listTraffic(workloads, 'fails').every(({ to }) => to === host) && arriving.every(({ to }) => to !== host);
  const text = isOnlyUplinkLost ? `Instances cannot reach ${host}` : 'Some packets do not arrive';
  return { ...verdict, text, detail, mark: 'warn', background: 'warn' };
}

const joinNotes = (...notes: readonly string[]): string => notes.filter((note) => note !== '').join(' · ');

/** Says how the packets of instances fare while a database has an outage. Empty if none is known to arrive or fail. */
export function describeTrafficDuringOutage(lab: VerdictInput): string {
  const arriving = listTraffic(lab.workloads, 'arrives');
  const host = lab.workloads?.uplink?.host.node;
  const destination = arriving.every(({ to }) => to === host) ? host : 'each other';
  return describeFailingTraffic(lab) ?? (arriving.length === 0 ? '' : `Instances still reach ${destination}`);
}

/** Returns e.g. `4 instances run on 3 nodes. The gateway is on node-2`. Empty for a lab without instances. */
export function describePlacement({ workloads }: VerdictInput): string {
  if (workloads === undefined) return '';
  const { instances, uplink } = workloads;
  const running = instances.filter(({ state }) => state === 'running');
  const nodeCount = new Set(running.map(({ node }) => node)).size;
  const sentences: string[] = [];
  if (running.length > 0)
    sentences.push(
      `${running.length} ${plural(running.length, 'instance runs', 'instances run')} on ${nodeCount} ${plural(nodeCount, 'node', 'nodes')}`,
    );
  else if (instances.every(({ state }) => state === 'stopped')) sentences.push('No instance runs');
  const activeNodes = uplink?.gateways.flatMap(({ node }) => node ?? []) ?? [];
  if (activeNodes.length > 0)
    sentences.push(
      `The ${plural(activeNodes.length, 'gateway is', 'gateways are')} on ${formatList([...new Set(activeNodes)].toSorted())}`,
    );
  else if (uplink !== null && uplink.gateways.length > 0) sentences.push('No gateway is active');
  return sentences.join('. ');
}

/**
 * Returns the caveat of a headline that calls these nodes expendable: writes survive their loss, but their instances do
 * not. Null if they have none.
 * @param subject whose instances stop, e.g. `its`
 */
export const describeInstanceCaveat = (
  { workloads }: Pick<VerdictInput, 'workloads'>,
  nodes: readonly string[],
  subject: string,
): string | null => (listLiveInstances(workloads, nodes).length === 0 ? null : `${subject} instances stop`);
