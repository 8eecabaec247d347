import { randomInt } from 'node:crypto';
import { indexPortsByName, type OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type LogicalNetwork, type LogicalSwitch } from '../../../../shared/network/network.ts';
import type { TraceInput } from '../../../../shared/network/trace.ts';
import { getAddressBytes, isInSubnet, isIpAddress, isBroadcastAddress, isIpv6, isMulticast } from '../../../lib/ip.ts';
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
  readonly port: number | null;
  /** Set for a reply: an echo reply, a SYN-ACK, or UDP in the return direction. */
  readonly isAnswer?: true;
}

/** The packet that a workload would send, with its sending port and next hop. */
export interface TraceProbe extends PacketHeaders {
  readonly from: SendingPort;
  /** The port that has the destination address, or null if none has. */
  readonly to: OwnedPort | null;
  /**
   * The MAC address of the next hop, or why a workload would not find one. `isGuessed` means that no port has the
   * destination, but a host that OVN does not know may have it.
   */
  readonly nextHop: { readonly mac: string; readonly isGuessed?: true } | { readonly missing: string };
}

/** Locally administered MAC addresses for hosts that OVN does not know. */
const unknownHostMacs = { sender: '02:00:00:ff:ff:01', receiver: '02:00:00:ff:ff:02' } as const;

/** The UDP ports of DHCP (RFC 2131, 4.1). */
const dhcp = { server: 67, client: 68 } as const;

/** Whether a packet is for a DHCP server. */
export const isDhcpRequest = ({ protocol, port }: Pick<PacketHeaders, 'protocol' | 'port'>): boolean =>
  protocol === 'udp' && port === dhcp.server;

/**
 * Builds the packet to trace from the user's input, by resolving its logical ports, addresses and next hop.
 * `input.port` is the TCP or UDP port number.
 * @throws LabError 'input/*' if there is no such logical port, or the addresses or the port number do not fit
 */
export function buildTraceProbe(network: LogicalNetwork, input: TraceInput): TraceProbe {
  const { protocol, port = null } = input;
  const needsPort = protocol !== 'icmp';
  const hasPort = port !== null;
  if (needsPort !== hasPort)
    throw invalidTraceInput('port', port === null ? `${protocol.toUpperCase()} needs a port.` : 'A ping has no port.');
  const ports = indexPortsByName(network);
  const from = resolveSender(network, ports, input);
  const namedDestinationPort = findTracePort(ports, 'to', input.to);
  if (namedDestinationPort === undefined && !isIpAddress(input.to)) throw unknownPortError('to', input.to);
  const destinations = namedDestinationPort === undefined ? [input.to] : listPortIps(namedDestinationPort);
  if (destinations.length === 0)
    throw invalidTraceInput('to', `${input.to} has no IP address.`, 'Give the address to send to.');
  const isDhcp = isDhcpRequest({ protocol, port });
  const sources = listSourceAddresses(network, ports, from, input, isDhcp);
  // All pairs of a source and a destination address that have the same IP version.
  const sameVersionPairs = destinations.flatMap((to) =>
    sources.filter((one) => isIpv6(one) === isIpv6(to)).map((one) => [one, to] as const),
  );
  // Prefer IPv4.
  const [source, destination] = sameVersionPairs.find(([one]) => !isIpv6(one)) ?? sameVersionPairs[0] ?? [];
  const senderTitle = getRowTitle(from.port);
  if (source === undefined || destination === undefined)
    throw invalidTraceInput('to', `${senderTitle} and ${input.to} have no addresses of the same IP version.`);
  // For two single addresses, `isInSubnet` tests whether they are equal.
  if (isInSubnet(source, destination))
    throw invalidTraceInput('to', `${destination} is the address of ${senderTitle} itself.`);
  const portsWithDestination = [...ports.values()].filter((one) =>
    listPortIps(one).some((ip) => isInSubnet(ip, destination)),
  );
  const portOnSameSwitch = portsWithDestination.find(({ owner }) => owner === from.owner);
  const onlyPort = portsWithDestination.length === 1 ? portsWithDestination[0] : undefined;
  return {
    from,
    to: namedDestinationPort ?? portOnSameSwitch ?? onlyPort ?? null,
    protocol,
    sourceMac: from.port.mac ?? unknownHostMacs.sender,
    source,
    // Clients other than DHCP's use a port from Linux's ephemeral range.
    sourcePort: isDhcp ? dhcp.client : randomInt(32_768, 61_000),
    destination,
    port,
    nextHop: resolveNextHop(network, ports, from, { source, destination }),
  };
}

/**
 * Lists the addresses that the packet may be sent from. The first of these that applies is used: the input's `source`,
 * `0.0.0.0` for a DHCP broadcast, the address given as `from`, the addresses of the sending port, or a free address of
 * its switch.
 */
function listSourceAddresses(
  network: LogicalNetwork,
  ports: PortsByName,
  from: SendingPort,
  input: TraceInput,
  isDhcp: boolean,
): readonly string[] {
  if (input.source !== undefined && !isIpAddress(input.source))
    throw invalidTraceInput('source', `"${input.source}" is no IP address.`);
  if (input.source !== undefined) return [input.source];
  // A DHCP client that broadcasts has no address yet.
  if (isDhcp && input.to === '255.255.255.255') return ['0.0.0.0'];
  if (isIpAddress(input.from) && !ports.has(input.from)) return [input.from];
  if (from.port.ips.length > 0) return from.port.ips;
  const freeAddress = findFreeAddress(network, ports, from.owner, input.to);
  if (freeAddress !== null) return [freeAddress];
  throw invalidTraceInput(
    'from',
    `${getRowTitle(from.port)} has no IP address to send from.`,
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
  ports: PortsByName,
  { owner: logicalSwitch, port: sendingPort }: SendingPort,
  { source, destination }: Pick<PacketHeaders, 'source' | 'destination'>,
): TraceProbe['nextHop'] {
  const isDestination = (address: string) => isInSubnet(address, destination);
  const directMac =
    getMulticastMac(logicalSwitch, destination) ??
    logicalSwitch.ports.find(({ ips, mac }) => mac !== null && ips.some(isDestination))?.mac;
  if (directMac !== undefined && directMac !== null) return { mac: directMac };
  const routerPorts = listConnectedRouterPorts(ports, logicalSwitch);
  const routerWithDestination = routerPorts.find((one) =>
    [...listPortIps(one), ...listVirtualAddresses(network, one.owner)].some(isDestination),
  );
  const defaultGateway =
    routerPorts.find(({ port }) => port.networks.some((cidr) => isInSubnet(cidr, source))) ?? routerPorts[0];
  // A workload does not use its default gateway for a destination in its own subnet.
  const isOnLink = logicalSwitch.subnets.some((subnet) => isInSubnet(subnet, source) && isDestination(subnet));
  const router = routerWithDestination ?? (isOnLink ? undefined : defaultGateway);
  if (router !== undefined) return { mac: router.port.mac };
  // A port with the address `unknown` receives the frames for hosts that OVN does not know.
  if (logicalSwitch.ports.some((one) => one !== sendingPort && one.addresses.includes('unknown')))
    return { mac: unknownHostMacs.receiver, isGuessed: true };
  return {
    missing: `No port of ${getRowTitle(logicalSwitch)} has ${destination}${isOnLink ? '' : ', and it has no router'}`,
  };
}

/** Formats a packet as the microflow, the last argument of ovn-trace(8). Strings in OVN's expressions are JSON. */
export function formatMicroflow(probe: PacketHeaders, inPort: string, nextMac: string): string {
  const { protocol, source, destination, isAnswer } = probe;
  const version = isIpv6(source) ? 6 : 4;
  const [echoRequestType, echoReplyType] = version === 6 ? [128, 129] : [8, 0];
  const tcpFlags = { syn: 2, synAck: 18 };
  const transport =
    protocol === 'icmp'
      ? [`icmp${version}.type==${isAnswer ? echoReplyType : echoRequestType}`]
      : [`${protocol}.src==${probe.sourcePort}`, `${protocol}.dst==${probe.port}`];
  return [
    `inport==${JSON.stringify(inPort)}`,
    `eth.src==${probe.sourceMac}`,
    `eth.dst==${nextMac}`,
    `ip${version}.src==${source}`,
    `ip${version}.dst==${destination}`,
    'ip.ttl==64',
    ...transport,
    ...(protocol === 'tcp' ? [`tcp.flags==${isAnswer ? tcpFlags.synAck : tcpFlags.syn}`] : []),
  ].join(' && ');
}
