import { getRowTitle, type LogicalNetwork, type SwitchPort } from '../../../../shared/network/network.ts';
import type { TraceHop, SentPacket } from '../../../../shared/network/trace.ts';
import { subnetContains, parseEndpoint } from '../../../lib/ip.ts';
import type { PacketHeaders } from './probe.ts';
import type { PacketArrival } from './send-packet.ts';

/** Builds the result for a real packet that was not sent, with the reason. */
export const describeUnsentPacket = (reason: string): SentPacket => ({
  arrived: null,
  agrees: null,
  text: `Nothing was sent: ${reason}.`,
});

/**
 * Describes what became of a real test packet, and whether that agrees with the hops that the trace predicted. `agrees`
 * is null if nothing was sent, or if the trace is undecided.
 * @param arrival where the packet was captured; `lost` if nowhere; `no-sender` or `no-post` if there was no interface
 *   to send from or to capture on
 */
export function describeSentPacket(
  network: LogicalNetwork,
  hops: readonly TraceHop[],
  { destination, protocol }: Pick<PacketHeaders, 'destination' | 'protocol'>,
  arrival: PacketArrival,
): SentPacket {
  const [firstHop, lastHop] = [hops[0], hops.at(-1)];
  if (arrival === 'no-sender')
    return describeUnsentPacket(`the node of ${firstHop?.name} has neither an internal port nor a veth pair for it`);
  if (arrival === 'no-post')
    return describeUnsentPacket(`no running node has an interface where a packet for ${destination} could arrive`);
  const arrived = arrival !== 'lost';
  const isDeliveredInTrace = hops.every(({ state }) => state === 'passed');
  const agrees = arrived === isDeliveredInTrace;
  const isUndecided = hops.some(({ state }) => state === 'unknown');
  // A ping to a router counts as arrived when the reply is captured at the sender's own port. A packet that the trace
  // delivers to a port can also reach its sender, through NAT or a load balancer, but is no reply.
  const isDeliveredToPort = isDeliveredInTrace && lastHop?.kind === 'port';
  const expectsPingReply = protocol === 'icmp' && !isDeliveredToPort;
  const replyPortId = expectsPingReply ? firstHop?.id : undefined;
  const arrivalPortName =
    arrival !== 'lost' && 'port' in arrival.at.interfaceSelector ? arrival.at.interfaceSelector.port : null;
  const arrivalPort = network.switches.flatMap(({ ports }) => ports).find(({ name }) => name === arrivalPortName);
  const outcome =
    arrival === 'lost'
      ? 'A real packet did not arrive'
      : `A real packet ${describeArrival(arrival, arrivalPort, replyPortId)}`;
  if (isUndecided) return { arrived, agrees: null, text: `${outcome}.` };
  const matchedRowIds = new Set(hops.flatMap((hop) => hop.matched));
  // The backends of those load balancers on the path that have a choice of several.
  const possibleBackendAddresses = network.loadBalancers
    .flatMap(({ id, vips }) => (matchedRowIds.has(id) ? vips : []))
    .flatMap(({ backends }) => (backends.length > 1 ? backends.map((one) => parseEndpoint(one).address) : []));
  const expectedPortId = lastHop?.kind === 'port' ? lastHop.id : replyPortId;
  // The packet has arrived at another port than predicted. That only agrees with the trace if the port is a backend.
  if (isDeliveredInTrace && arrivalPort !== undefined && arrivalPort.id !== expectedPortId) {
    const { ips } = arrivalPort;
    const isBackend = possibleBackendAddresses.some((address) => ips.some((ip) => subnetContains(address, ip)));
    return isBackend
      ? { arrived, agrees: true, text: `${outcome}, another backend of the load balancer.` }
      : { arrived, agrees: false, text: `${outcome}, although the trace delivers it to ${lastHop?.name}.` };
  }
  if (agrees) return { arrived, agrees, text: `${outcome}, as the trace says.` };
  const hint =
    possibleBackendAddresses.length > 0
      ? 'The load balancer may have picked another backend.'
      : 'The trace follows the Southbound. Check that ovn-controller runs on each node on the way, and that the interfaces are up and have the MAC addresses of their ports.';
  const replyHint = !arrived && lastHop?.kind === 'router' ? "An ACL may have dropped the router's answer. " : '';
  const text = `${outcome}, although the trace ${arrived ? 'drops' : 'delivers'} it. ${replyHint}${hint}`;
  return { arrived, agrees, text };
}

/** Completes the sentence "A real packet …" with the place where the packet arrived. */
function describeArrival(
  { at: { node, interfaceSelector } }: Extract<PacketArrival, object>,
  port: SwitchPort | undefined,
  replyPortId: string | undefined,
): string {
  if ('address' in interfaceSelector) return `arrived at ${interfaceSelector.address} on ${node.node}`;
  return port !== undefined && port.id === replyPortId
    ? 'was answered'
    : `arrived at ${port === undefined ? interfaceSelector.port : getRowTitle(port)} on ${node.node}`;
}
