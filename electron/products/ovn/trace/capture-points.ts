import { indexPortsByName } from '../../../../shared/network/graph.ts';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { subnetContains, parseEndpoint } from '../../../lib/ip.ts';
import type { TraceProbe } from './probe.ts';
import type { PacketCapturePoint } from './send-packet.ts';

/**
 * Lists where to wait for a real test packet: at every workload that has its destination address, or an address that a
 * NAT rule or load balancer may translate it to. These are found independently of the trace, so that a wrong trace is
 * noticed. An address outside OVN is awaited on any node that has it.
 */
export function listCapturePoints(
  network: LogicalNetwork,
  probe: TraceProbe,
  hops: readonly TraceHop[],
  runningNodes: readonly FoundNode[],
): readonly PacketCapturePoint[] {
  const { destination, sender, receiver, protocol } = probe;
  const isDestination = (address: string) => subnetContains(address, destination);
  const translatedAddresses = [
    ...network.routers
      .flatMap(({ nat }) => nat.filter(({ type, externalIp }) => type !== 'snat' && isDestination(externalIp)))
      .map(({ logicalIp }) => logicalIp),
    ...network.loadBalancers
      .flatMap(({ vips }) => vips.filter(({ vip }) => isDestination(parseEndpoint(vip).address)))
      .flatMap(({ backends }) => backends.map((backend) => parseEndpoint(backend).address)),
  ];
  const isRepliedByRouter =
    protocol === 'icmp' &&
    (receiver?.kind === 'router' || (hops.at(-1)?.kind === 'router' && hops.at(-1)?.state === 'passed'));
  const switchPorts = [...indexPortsByName(network).values()].flatMap((entry) =>
    entry.kind === 'switch' ? [entry.port] : [],
  );
  const possibleDestinations = [destination, ...translatedAddresses];
  // A router has no interface to capture on, so a ping to it is awaited as the reply at the sender's own port.
  const receivingPorts = switchPorts.filter(
    ({ name, ips }) =>
      (isRepliedByRouter && name === sender.port.name) ||
      ips.some((ip) => possibleDestinations.some((candidate) => subnetContains(candidate, ip))),
  );
  if (receivingPorts.length === 0)
    return runningNodes.map((node) => ({ node, interfaceSelector: { address: destination } }));
  return receivingPorts.flatMap(({ name, boundTo }) =>
    runningNodes
      .filter(({ node }) => node === boundTo?.node)
      .map((node) => ({ node, interfaceSelector: { port: name } })),
  );
}
