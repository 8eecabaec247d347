import { listLiveInstances, type WorkloadsView } from '../model/workloads.ts';
import { formatList, plural } from '../text/sentences.ts';

/** What the loss of some nodes does to a lab's instances and gateways. */
export interface WorkloadLoss {
  /** The names of the instances that stop. No other node can run them, because their disks are local. */
  readonly instances: readonly string[];
  /** The gateways that are active on those nodes, each with the node that takes over, or null if none can. */
  readonly gateways: readonly { readonly network: string; readonly successor: string | null }[];
  /** The name of the uplink's host if it is among those nodes, and otherwise null. */
  readonly host: string | null;
}

/** Forecasts the loss of these nodes. A gateway moves to the first of its standbys that remains. */
export function forecastWorkloadLoss(workloads: WorkloadsView, nodes: readonly string[]): WorkloadLoss {
  const { uplink } = workloads;
  return {
    instances: listLiveInstances(workloads, nodes).map(({ name }) => name),
    gateways: (uplink?.gateways ?? [])
      .filter(({ node }) => node !== null && nodes.includes(node))
      .map(({ network, standby }) => ({ network, successor: standby.find((node) => !nodes.includes(node)) ?? null })),
    host: uplink !== null && nodes.includes(uplink.host.node) ? uplink.host.node : null,
  };
}

/** Names instances, or counts them if there are more than `maxNames`. */
export const formatInstances = (names: readonly string[], maxNames = 4): string =>
  names.length > maxNames ? `${names.length} instances` : formatList(names);

/** Says where a gateway moves, without a full stop. Its network is only named if the lab has several gateways. */
export function describeGatewayMove(
  { uplink }: WorkloadsView,
  { network, successor }: WorkloadLoss['gateways'][number],
): string {
  const gateway = uplink?.gateways.length === 1 ? 'gateway' : `gateway of ${network}`;
  return successor === null ? `No node takes over the ${gateway}` : `The ${gateway} moves to ${successor}`;
}

/** Says in whole sentences what the removal of a node does to its instances, stopped ones included, and gateways. */
export function describeWorkloadRemoval(workloads: WorkloadsView | undefined, node: string): readonly string[] {
  if (workloads === undefined) return [];
  const names = workloads.instances.filter((one) => one.node === node).map(({ name }) => name);
  const loss = `${formatInstances(names)} ${plural(names.length, 'is', 'are')} lost with the disk of ${node}, unless you move ${plural(names.length, 'it', 'them')} first.`;
  const moves = forecastWorkloadLoss(workloads, [node]).gateways.map((one) => describeGatewayMove(workloads, one));
  return [...(names.length === 0 ? [] : [loss]), ...moves.map((move) => `${move}.`)];
}
