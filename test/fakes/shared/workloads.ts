import type { InstanceView, TrafficResult, UplinkGateway, WorkloadsView } from '../../../shared/model/workloads.ts';

/** An instance in the network `default`, on the node with this number. */
export const instance = (name: string, node: number, state: InstanceView['state'] = 'running'): InstanceView => ({
  name,
  node: `node-${node}`,
  state,
  address: `10.10.0.${node + 1}`,
  network: 'default',
});

/** A gateway that is active on the node with this number, with its standbys in order. */
export const gateway = (node: number | null, standby: readonly number[], network = 'default'): UplinkGateway => ({
  network,
  address: '192.0.2.100',
  node: node === null ? null : `node-${node}`,
  standby: standby.map((number) => `node-${number}`),
});

/** By default, c1 to c3 run on their nodes, the gateway is on node-2, and all packets arrive. */
export function workloads({
  instances = [instance('c1', 1), instance('c2', 2), instance('c3', 3)],
  gateways = [gateway(2, [3, 1])],
  judge = () => 'arrives',
}: {
  readonly instances?: readonly InstanceView[];
  readonly gateways?: readonly UplinkGateway[];
  readonly judge?: (from: string, to: string) => TrafficResult['state'];
} = {}): WorkloadsView {
  const names = instances.map(({ name }) => name);
  return {
    instances,
    uplink: { name: 'UPLINK', subnet: '192.0.2.0/24', host: { node: 'outside', address: '192.0.2.1' }, gateways },
    traffic: names.flatMap((from) =>
      [...names, 'outside'].filter((to) => to !== from).map((to) => ({ from, to, state: judge(from, to) })),
    ),
  };
}
