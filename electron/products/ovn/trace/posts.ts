import { portsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import type { FoundNode } from '../../../engines/found.ts';
import { contains, endpointOf } from '../../../lib/ip.ts';
import type { Probe } from './probe.ts';
import type { Post } from './send-packet.ts';

/**
 * Lists where to wait for a real test packet: at every workload that has its destination address, or an address that a
 * NAT rule or load balancer may translate it to. These are found independently of the trace, so that a wrong trace is
 * noticed. An address outside OVN is awaited on any node that has it.
 */
export function postsOf(
  network: LogicalNetwork,
  probe: Probe,
  hops: readonly Hop[],
  running: readonly FoundNode[],
): readonly Post[] {
  const { destination, from, to, protocol } = probe;
  const isDestination = (address: string) => contains(address, destination);
  const translated = [
    ...network.routers
      .flatMap(({ nat }) => nat.filter(({ type, externalIp }) => type !== 'snat' && isDestination(externalIp)))
      .map(({ logicalIp }) => logicalIp),
    ...network.loadBalancers
      .flatMap(({ vips }) => vips.filter(({ vip }) => isDestination(endpointOf(vip).address)))
      .flatMap(({ backends }) => backends.map((backend) => endpointOf(backend).address)),
  ];
  const isRepliedByRouter =
    protocol === 'icmp' &&
    (to?.kind === 'router' || (hops.at(-1)?.kind === 'router' && hops.at(-1)?.state === 'passed'));
  const workloads = [...portsByName(network).values()].flatMap((one) => (one.kind === 'switch' ? [one.port] : []));
  const receivers = workloads.filter(
    ({ name, ips }) =>
      (isRepliedByRouter && name === from.port.name) ||
      ips.some((ip) => [destination, ...translated].some((one) => contains(one, ip))),
  );
  if (receivers.length === 0) return running.map((node) => ({ node, spot: { address: destination } }));
  return receivers.flatMap(({ name, boundTo }) =>
    running.filter(({ node }) => node === boundTo?.node).map((node) => ({ node, spot: { port: name } })),
  );
}
