import { listLiveInstances, listTraffic, type WorkloadsView } from '../model/workloads.ts';
import { formatList, plural } from '../text/sentences.ts';
import { describeFailingTraffic, describeFirstFault } from './health.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';

/**
 * Adds a lab's instances and their traffic to the headline of its databases. The first case that applies decides:
 * 1. Packets fail. That becomes the headline: red if none arrives, and amber if some do. An amber failure does not
 *    replace the outage of a database, and is only added to it.
 * 2. A database has an outage, but packets arrive. The second line says so.
 * 3. The second line is empty. It gets the number of instances, and the node of the gateway.
 *
 * The margin, the expendable nodes and the `clause` are about writes, and stay as they are.
 */
export function adjustForWorkloads(lab: VerdictInput, verdict: Verdict): Verdict {
  const { workloads } = lab;
  if (workloads === undefined) return verdict;
  const arriving = listTraffic(workloads, 'arrives');
  const failure = describeFailingTraffic(lab);
  const hasOutage = verdict.mark === 'danger';
  const host = workloads.uplink?.host.node;
  if (failure === null) {
    if (!hasOutage) return { ...verdict, detail: verdict.detail || describePlacement(workloads) };
    if (arriving.length === 0) return verdict;
    const destination = arriving.every(({ to }) => to === host) ? host : 'each other';
    return { ...verdict, detail: joinNotes(verdict.detail, `Instances still reach ${destination}`) };
  }
  if (hasOutage && arriving.length > 0) return { ...verdict, detail: joinNotes(verdict.detail, failure) };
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

/** Returns e.g. `4 instances run on 3 nodes. The gateway is on node-2`. */
function describePlacement({ instances, uplink }: WorkloadsView): string {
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
