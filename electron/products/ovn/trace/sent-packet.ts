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
  const replyPortId = findReplyPortId(hops, protocol);
  const arrivalPort = findArrivalPort(network, arrival);
  const outcome =
    arrival === 'lost'
      ? 'A real packet did not arrive'
      : `A real packet ${describeArrival(arrival, arrivalPort, replyPortId)}`;
  const isUndecided = hops.some(({ state }) => state === 'unknown');
  if (isUndecided) return { arrived, agrees: null, text: `${outcome}.` };

  // A load balancer may pick another backend than the trace did. Any other unexpected port contradicts the trace.
  const possibleBackendAddresses = listPossibleBackendAddresses(network, hops);
  const expectedPortId = lastHop?.kind === 'port' ? lastHop.id : replyPortId;
  if (isDeliveredInTrace && arrivalPort !== undefined && arrivalPort.id !== expectedPortId) {
    return hasAnyAddress(arrivalPort, possibleBackendAddresses)
      ? { arrived, agrees: true, text: `${outcome}, another backend of the load balancer.` }
      : { arrived, agrees: false, text: `${outcome}, although the trace delivers it to ${lastHop?.name}.` };
  }
  if (agrees) return { arrived, agrees, text: `${outcome}, as the trace says.` };
  const hint = suggestCauseOfMismatch(possibleBackendAddresses.length > 0, !arrived && lastHop?.kind === 'router');
  return { arrived, agrees, text: `${outcome}, although the trace ${arrived ? 'drops' : 'delivers'} it. ${hint}` };
}

/**
 * Returns the id of the port at which a packet counts as a ping's reply, if any. A router has no interface to capture
 * on, so a ping to it counts as arrived when the reply is captured at the sender's own port. A packet that the trace
 * delivers to a port can also reach its sender, through NAT or a load balancer, but is no reply.
 */
function findReplyPortId(hops: readonly TraceHop[], protocol: PacketHeaders['protocol']): string | undefined {
  const isDeliveredToPort = hops.every(({ state }) => state === 'passed') && hops.at(-1)?.kind === 'port';
  return protocol === 'icmp' && !isDeliveredToPort ? hops[0]?.id : undefined;
}

/** Returns the switch port at which the packet was captured. A capture point can also be selected by its address. */
function findArrivalPort(
  network: LogicalNetwork,
  arrival: Extract<PacketArrival, object> | 'lost',
): SwitchPort | undefined {
  if (arrival === 'lost') return undefined;
  const { interfaceSelector } = arrival.at;
  if (!('port' in interfaceSelector)) return undefined;
  return network.switches.flatMap(({ ports }) => ports).find(({ name }) => name === interfaceSelector.port);
}

/** Lists the backends of those load balancers on the path that have a choice of several. */
function listPossibleBackendAddresses(network: LogicalNetwork, hops: readonly TraceHop[]): readonly string[] {
  // Each hop lists the Northbound rows, such as ACLs and load balancers, that the packet has matched there.
  const matchedRowIds = new Set(hops.flatMap((hop) => hop.matched));
  return network.loadBalancers
    .filter(({ id }) => matchedRowIds.has(id))
    .flatMap(({ vips }) => vips)
    .filter(({ backends }) => backends.length > 1)
    .flatMap(({ backends }) => backends.map((backend) => parseEndpoint(backend).address));
}

/** Whether a port has one of these addresses. An address counts as a subnet of one, so any spelling of it matches. */
const hasAnyAddress = ({ ips }: SwitchPort, addresses: readonly string[]): boolean =>
  addresses.some((address) => ips.some((ip) => subnetContains(address, ip)));

/** Suggests why the real packet arrived although the trace drops it, or the other way round. */
function suggestCauseOfMismatch(hasChoiceOfBackends: boolean, isRouterReplyMissing: boolean): string {
  const replyHint = isRouterReplyMissing ? "An ACL may have dropped the router's answer. " : '';
  const generalHint = hasChoiceOfBackends
    ? 'The load balancer may have picked another backend.'
    : 'The trace follows the Southbound. Check that ovn-controller runs on each node on the way, and that the interfaces are up and have the MAC addresses of their ports.';
  return `${replyHint}${generalHint}`;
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
