import { portsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import type { Hop } from '../../../../shared/network/trace.ts';
import type { FoundNode } from '../../../engines/found.ts';
import { contains, endpointOf } from '../../../lib/ip.ts';
import type { Probe } from './probe.ts';
import type { Post } from './send-packet.ts';

/**
 * Where to wait for a real packet: at every workload that has its address, or one that a NAT rule or load balancer may
 * give it. They are found without the trace, so that a wrong trace is noticed. An address outside OVN is awaited on any
 * node that has it.
 */
export function postsOf(
  network: LogicalNetwork,
  probe: Probe,
  hops: readonly Hop[],
  running: readonly FoundNode[],
): readonly Post[] {
  const { destination, from, to, protocol } = probe;
  const isIt = (address: string) => contains(address, destination);
  const translated = [
    ...network.routers
      .flatMap(({ nat }) => nat.filter(({ type, externalIp }) => type !== 'snat' && isIt(externalIp)))
      .map(({ logicalIp }) => logicalIp),
    ...network.loadBalancers
      .flatMap(({ vips }) => vips.filter(({ vip }) => isIt(endpointOf(vip).address)))
      .flatMap(({ backends }) => backends.map((backend) => endpointOf(backend).address)),
  ];
  const isAnswered =
    protocol === 'icmp' &&
    (to?.kind === 'router' || (hops.at(-1)?.kind === 'router' && hops.at(-1)?.state === 'passed'));
  const workloads = [...portsByName(network).values()].flatMap((one) => (one.kind === 'switch' ? [one.port] : []));
  const wanted = workloads.filter(
    ({ name, ips }) =>
      (isAnswered && name === from.port.name) ||
      ips.some((ip) => [destination, ...translated].some((one) => contains(one, ip))),
  );
  if (wanted.length === 0) return running.map((node) => ({ node, spot: { address: destination } }));
  return wanted.flatMap(({ name, boundTo }) =>
    running.filter(({ node }) => node === boundTo?.node).map((node) => ({ node, spot: { port: name } })),
  );
}
