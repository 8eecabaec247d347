import { randomInt } from 'node:crypto';
import { indexPortsByName, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalNetwork, type LogicalSwitch } from '../../../../shared/network/network.ts';
import type { TraceInput } from '../../../../shared/network/trace.ts';
import {
  getAddressBytes,
  subnetContains,
  isIpAddress,
  isBroadcastAddress,
  isIpv6,
  isMulticast,
} from '../../../lib/ip.ts';
import {
  findFreeAddress,
  invalidTraceInput,
  listPortIps,
  findTracePort,
  listConnectedRouterPorts,
  resolveSender,
  unknownPortError,
  listVirtualAddresses,
  type PortsByName,
  type SendingPort,
} from './endpoints.ts';

/** The headers of a traced packet, apart from the MAC address of its next hop. */
export interface PacketHeaders {
  readonly protocol: TraceInput['protocol'];
  readonly sourceMac: string;
  readonly source: string;
  readonly sourcePort: number;
  readonly destination: string;
  /** The TCP or UDP port of the destination. Null for ICMP. */
  readonly port: number | null;
  /** Set for a reply: an echo reply, a SYN-ACK, or UDP in the return direction. */
  readonly isReply?: true;
}

/**
 * A *probe* is the packet to trace, as a workload would send it, with its sending port and next hop. Each logical port
 * comes with its `owner`, the switch or router that it belongs to.
 */
export interface TraceProbe extends PacketHeaders {
  readonly sender: SendingPort;
  /** The logical port that has the destination address, or null if none has, or if that is ambiguous. */
  readonly receiver: OwnedPort | null;
  /**
   * The MAC address of the next hop, or the reason why a workload would not find one. `isGuessed` means that no logical
   * port has the destination address, but a host that OVN does not know may have it.
   */
  readonly nextHop: { readonly mac: string; readonly isGuessed?: true } | { readonly missingReason: string };
}

/** Locally administered MAC addresses for hosts that OVN does not know. */
const unknownHostMacs = { sender: '02:00:00:ff:ff:01', receiver: '02:00:00:ff:ff:02' } as const;

/** The UDP ports of DHCP (RFC 2131, 4.1). */
const dhcpPorts = { server: 67, client: 68 } as const;

/** Whether two IP addresses are equal, however they are written. An address counts as a subnet of one. */
const isSameAddress = (a: string, b: string): boolean => subnetContains(a, b);

/** Whether a packet is for a DHCP server. */
export const isDhcpRequest = ({ protocol, port }: Pick<PacketHeaders, 'protocol' | 'port'>): boolean =>
  protocol === 'udp' && port === dhcpPorts.server;

/**
 * Builds the packet to trace from the user's input, by resolving its logical ports, addresses and next hop.
 * @throws LabError 'input/*' if there is no such logical port, or the addresses or the port number do not fit
 */
export function buildTraceProbe(network: LogicalNetwork, input: TraceInput): TraceProbe {
  const { protocol, port: portNumber = null } = input;
  assertPortNumberFits(protocol, portNumber);
  const logicalPorts = indexPortsByName(network);
  const sender = resolveSender(network, logicalPorts, input);
  // `input.to` is either the name of a logical port or an IP address.
  const namedDestinationPort = findTracePort(logicalPorts, 'to', input.to);
  if (namedDestinationPort === undefined && !isIpAddress(input.to)) throw unknownPortError('to', input.to);
  const destinations = namedDestinationPort === undefined ? [input.to] : listPortIps(namedDestinationPort);
  if (destinations.length === 0)
    throw invalidTraceInput('to', `${input.to} has no IP address.`, 'Give the address to send to.');
  const isDhcp = isDhcpRequest({ protocol, port: portNumber });
  const sources = listSourceAddresses(network, logicalPorts, sender, input, isDhcp);
  const [source, destination] = chooseAddressPair(sources, destinations) ?? [];
  const senderTitle = getRowTitle(sender.port);
  if (source === undefined || destination === undefined)
    throw invalidTraceInput('to', `${senderTitle} and ${input.to} have no addresses of the same IP version.`);
  if (isSameAddress(source, destination))
    throw invalidTraceInput('to', `${destination} is the address of ${senderTitle} itself.`);
  const portWithDestination = findPortByAddress(logicalPorts, destination, sender.owner);
  return {
    sender,
    receiver: namedDestinationPort ?? portWithDestination ?? null,
    protocol,
    sourceMac: sender.port.mac ?? unknownHostMacs.sender,
    source,
    // Clients other than DHCP's use a port from Linux's ephemeral range.
    sourcePort: isDhcp ? dhcpPorts.client : randomInt(32_768, 61_000),
    destination,
    port: portNumber,
    nextHop: resolveNextHop(network, logicalPorts, sender, { source, destination }),
  };
}

/** Checks that TCP and UDP have a port number, and that a ping has none. */
function assertPortNumberFits(protocol: TraceInput['protocol'], portNumber: number | null): void {
  const needsPortNumber = protocol !== 'icmp';
  const hasPortNumber = portNumber !== null;
  if (needsPortNumber !== hasPortNumber)
    throw invalidTraceInput(
      'port',
      needsPortNumber ? `${protocol.toUpperCase()} needs a port.` : 'A ping has no port.',
    );
}

/** Chooses a source and a destination address of the same IP version, preferably IPv4. */
function chooseAddressPair(
  sources: readonly string[],
  destinations: readonly string[],
): readonly [source: string, destination: string] | undefined {
  const sameVersionPairs = destinations.flatMap((destination) =>
    sources.filter((source) => isIpv6(source) === isIpv6(destination)).map((source) => [source, destination] as const),
  );
  return sameVersionPairs.find(([source]) => !isIpv6(source)) ?? sameVersionPairs[0];
}

/**
 * Finds the logical port with an IP address. Separate networks can reuse an address, so a port on the sender's switch
 * wins. A port elsewhere only counts if no other has the address.
 */
function findPortByAddress(
  logicalPorts: PortsByName,
  address: string,
  senderSwitch: LogicalSwitch,
): OwnedPort | undefined {
  const candidates = [...logicalPorts.values()].filter((logicalPort) =>
    listPortIps(logicalPort).some((ip) => isSameAddress(ip, address)),
  );
  return (
    candidates.find(({ owner }) => owner === senderSwitch) ?? (candidates.length === 1 ? candidates[0] : undefined)
  );
}

/**
 * Lists the addresses that the packet may be sent from. The first of these that applies is used: the input's `source`,
 * `0.0.0.0` for a DHCP broadcast, the address given as `from`, the addresses of the sending port, or a free address of
 * its switch.
 */
function listSourceAddresses(
  network: LogicalNetwork,
  logicalPorts: PortsByName,
  sender: SendingPort,
  input: TraceInput,
  isDhcp: boolean,
): readonly string[] {
  if (input.source !== undefined && !isIpAddress(input.source))
    throw invalidTraceInput('source', `"${input.source}" is no IP address.`);
  if (input.source !== undefined) return [input.source];
  // A DHCP client that broadcasts has no address yet.
  if (isDhcp && input.to === '255.255.255.255') return ['0.0.0.0'];
  if (isIpAddress(input.from) && !logicalPorts.has(input.from)) return [input.from];
  if (sender.port.ips.length > 0) return sender.port.ips;
  const freeAddress = findFreeAddress(network, logicalPorts, sender.owner, input.to);
  if (freeAddress !== null) return [freeAddress];
  throw invalidTraceInput(
    'from',
    `${getRowTitle(sender.port)} has no IP address to send from.`,
    'Give one with `--source`.',
  );
}

/**
 * Returns the MAC address of a broadcast or multicast packet (RFC 1112, 6.4; RFC 2464, 7), or null for a unicast
 * address.
 */
export function getMulticastMac(logicalSwitch: LogicalSwitch, address: string): string | null {
  if (address === '255.255.255.255' || logicalSwitch.subnets.some((one) => isBroadcastAddress(one, address)))
    return 'ff:ff:ff:ff:ff:ff';
  if (!isMulticast(address)) return null;
  const bytes = getAddressBytes(address);
  // IPv6 uses 33:33 and the last four bytes. IPv4 uses 01:00:5e and the last 23 bits.
  const mac = isIpv6(address)
    ? [0x33, 0x33, ...bytes.slice(-4)]
    : [1, 0, 0x5e, (bytes[1] ?? 0) & 0x7f, ...bytes.slice(2)];
  return mac.map((byte) => byte.toString(16).padStart(2, '0')).join(':');
}

/**
 * Returns the MAC address that ARP or neighbour discovery would find: that of the destination if it is on the switch,
 * otherwise that of a router. Failing both, it guesses a host that OVN does not know, or says why there is no next hop.
 */
export function resolveNextHop(
  network: LogicalNetwork,
  logicalPorts: PortsByName,
  { owner: logicalSwitch, port: sendingPort }: SendingPort,
  { source, destination }: Pick<PacketHeaders, 'source' | 'destination'>,
): TraceProbe['nextHop'] {
  const isDestination = (address: string) => isSameAddress(address, destination);
  const directMac =
    getMulticastMac(logicalSwitch, destination) ??
    logicalSwitch.ports.find(({ ips, mac }) => mac !== null && ips.some(isDestination))?.mac;
  if (directMac !== undefined && directMac !== null) return { mac: directMac };
  const routerPorts = listConnectedRouterPorts(logicalPorts, logicalSwitch);
  const routerWithDestination = routerPorts.find((one) =>
    [...listPortIps(one), ...listVirtualAddresses(network, one.owner)].some(isDestination),
  );
  const defaultGateway =
    routerPorts.find(({ port }) => port.networks.some((cidr) => subnetContains(cidr, source))) ?? routerPorts[0];
  // A workload does not use its default gateway for a destination in its own subnet.
  const isInOwnSubnet = logicalSwitch.subnets.some(
    (subnet) => subnetContains(subnet, source) && subnetContains(subnet, destination),
  );
  const router = routerWithDestination ?? (isInOwnSubnet ? undefined : defaultGateway);
  if (router !== undefined) return { mac: router.port.mac };
  // A port with the address `unknown` receives the frames for hosts that OVN does not know.
  if (logicalSwitch.ports.some((one) => one !== sendingPort && one.addresses.includes('unknown')))
    return { mac: unknownHostMacs.receiver, isGuessed: true };
  return {
    missingReason: `No port of ${getRowTitle(logicalSwitch)} has ${destination}${isInOwnSubnet ? '' : ', and it has no router'}`,
  };
}

/** Formats a packet as the microflow, the last argument of ovn-trace(8). Strings in OVN's expressions are JSON. */
export function formatMicroflow(headers: PacketHeaders, inPort: string, nextHopMac: string): string {
  const { protocol, source, destination, isReply } = headers;
  const version = isIpv6(source) ? 6 : 4;
  const [echoRequestType, echoReplyType] = version === 6 ? [128, 129] : [8, 0];
  const tcpFlags = { syn: 2, synAck: 18 };
  const transport =
    protocol === 'icmp'
      ? [`icmp${version}.type==${isReply ? echoReplyType : echoRequestType}`]
      : [`${protocol}.src==${headers.sourcePort}`, `${protocol}.dst==${headers.port}`];
  return [
    `inport==${JSON.stringify(inPort)}`,
    `eth.src==${headers.sourceMac}`,
    `eth.dst==${nextHopMac}`,
    `ip${version}.src==${source}`,
    `ip${version}.dst==${destination}`,
    'ip.ttl==64',
    ...transport,
    ...(protocol === 'tcp' ? [`tcp.flags==${isReply ? tcpFlags.synAck : tcpFlags.syn}`] : []),
  ].join(' && ');
}
