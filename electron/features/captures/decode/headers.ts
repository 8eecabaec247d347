import ipaddr from 'ipaddr.js';

/** The headers of a captured Ethernet frame, as far as they can be parsed. */
export type FrameHeaders = Endpoints & (TcpSegment | UdpDatagram | OtherPacket);

interface Endpoints {
  readonly fromMac: string;
  readonly toMac: string;
  /** The IP addresses, or for ARP the sender and target addresses. Otherwise the Ethernet addresses. */
  readonly from: string;
  readonly to: string;
}

interface PortsAndPayload {
  readonly fromPort: number;
  readonly toPort: number;
  readonly payload: Buffer;
}

export interface TcpSegment extends PortsAndPayload {
  readonly type: 'TCP';
  readonly seq: number;
  /** The acknowledgement number. Null without the ACK flag. */
  readonly ack: number | null;
  /** The first of RST, SYN and FIN that is set. */
  readonly flag: 'RST' | 'SYN' | 'FIN' | null;
}

interface UdpDatagram extends PortsAndPayload {
  readonly type: 'UDP';
}

interface OtherPacket {
  readonly type: 'other';
  /** E.g. `ARP`. */
  readonly protocol: string;
  readonly text: string;
}

type EthernetPayload = Partial<Pick<Endpoints, 'from' | 'to'>> & (TcpSegment | UdpDatagram | OtherPacket);

const etherTypes = { ipv4: 0x0800, arp: 0x0806, ipv6: 0x86dd };
const vlanEtherTypes = [0x8100, 0x88a8];
const ipProtocols = { icmp: 1, tcp: 6, udp: 17, icmp6: 58 };
const tcpFlags = { fin: 0x01, syn: 0x02, rst: 0x04, ack: 0x10 };

const describeOtherPacket = (protocol: string, text = ''): OtherPacket => ({ type: 'other', protocol, text });
const describeTruncatedPacket = (protocol: string) => describeOtherPacket(protocol, 'incomplete header');
/** Formats six bytes as `02:42:ac:11:00:02`. */
const readMac = (bytes: Buffer, offset: number) => bytes.toString('hex', offset, offset + 6).replace(/..(?!$)/g, '$&:');
const readIpv4Address = (bytes: Buffer, offset: number) => bytes.subarray(offset, offset + 4).join('.');
const readIpv6Address = (bytes: Buffer, offset: number) =>
  ipaddr.fromByteArray([...bytes.subarray(offset, offset + 16)]).toString();

/**
 * Parses the Ethernet, ARP, IP, TCP, UDP and ICMP headers of a frame. It never throws, whatever the bytes are.
 * Checksums are ignored, because virtual interfaces do not fill them in.
 */
export function parseFrameHeaders(frame: Buffer): FrameHeaders {
  const [toMac, fromMac] = [readMac(frame, 0), readMac(frame, 6)];
  return { fromMac, toMac, from: fromMac, to: toMac, ...readEthernet(frame) };
}

function readEthernet(frame: Buffer): EthernetPayload {
  let offset = 12;
  // The EtherType follows the two 6-byte addresses, and any VLAN tags of 4 bytes each.
  while (frame.length >= offset + 2 && vlanEtherTypes.includes(frame.readUInt16BE(offset))) offset += 4;
  if (frame.length < offset + 2) return describeTruncatedPacket('Ethernet');
  const [type, payload] = [frame.readUInt16BE(offset), frame.subarray(offset + 2)];
  if (type === etherTypes.ipv4) return readIpv4(payload);
  if (type === etherTypes.ipv6) return readIpv6(payload);
  return type === etherTypes.arp
    ? readArp(payload)
    : describeOtherPacket('Ethernet', `type 0x${type.toString(16).padStart(4, '0')}`);
}

/** Reads ARP (RFC 826). Offsets: 6 operation (1 is a request), 8 sender's MAC, 14 sender's IP, 24 target's IP. */
function readArp(bytes: Buffer): EthernetPayload {
  if (bytes.length < 28) return describeTruncatedPacket('ARP');
  const [from, to] = [readIpv4Address(bytes, 14), readIpv4Address(bytes, 24)];
  const isRequest = bytes.readUInt16BE(6) === 1;
  const text = isRequest ? `who has ${to}` : `${from} is at ${readMac(bytes, 8)}`;
  return { from, to, ...describeOtherPacket('ARP', text) };
}

/**
 * Reads IPv4 (RFC 791). Offsets: 0 header length in 32-bit words (low four bits), 2 total length, 6 fragment offset
 * (low 13 bits), 9 protocol, 12 source, 16 destination.
 */
function readIpv4(bytes: Buffer): EthernetPayload {
  const headerLength = ((bytes[0] ?? 0) & 0x0f) * 4;
  if (headerLength < 20 || bytes.length < headerLength) return describeTruncatedPacket('IPv4');
  const endpoints = { from: readIpv4Address(bytes, 12), to: readIpv4Address(bytes, 16) };
  const fragmentOffset = bytes.readUInt16BE(6) & 0x1fff;
  if (fragmentOffset !== 0) return { ...endpoints, ...describeOtherPacket('IPv4', 'fragment') };
  // Short frames are padded, so the packet ends at its total length. That field is 0 in a packet of more than 64 KiB,
  // which the kernel has yet to split.
  const totalLength = bytes.readUInt16BE(2);
  const payload = bytes.subarray(headerLength, totalLength === 0 ? bytes.length : totalLength);
  return { ...endpoints, ...readTransport(bytes.readUInt8(9), payload) };
}

/**
 * Reads IPv6 (RFC 8200). Offsets in the 40-byte header: 4 payload length, 6 type of the next header, 8 source, 24
 * destination.
 */
function readIpv6(bytes: Buffer): EthernetPayload {
  if (bytes.length < 40) return describeTruncatedPacket('IPv6');
  const payload = bytes.subarray(40, 40 + bytes.readUInt16BE(4));
  // Multicast reports have a hop-by-hop options header (type 0) before their ICMPv6 header. Its offsets: 0 type of the
  // next header, 1 length in units of 8 bytes, not counting the first 8.
  const hasOptions = bytes[6] === 0 && payload.length >= 8;
  const transport = hasOptions
    ? readTransport(payload.readUInt8(0), payload.subarray(8 + 8 * payload.readUInt8(1)))
    : readTransport(bytes.readUInt8(6), payload);
  return { from: readIpv6Address(bytes, 8), to: readIpv6Address(bytes, 24), ...transport };
}

const icmpTypes: Readonly<Record<number, string>> = {
  0: 'echo reply',
  3: 'destination unreachable',
  8: 'echo request',
  11: 'time exceeded',
};
const icmp6Types: Readonly<Record<number, string>> = {
  1: 'destination unreachable',
  128: 'echo request',
  129: 'echo reply',
  133: 'router solicitation',
  135: 'neighbor solicitation',
  136: 'neighbor advertisement',
  143: 'multicast listener report',
};

/** Reads the TCP, UDP or ICMP header in an IP payload. A UDP header has 8 bytes, and ICMP begins with its type. */
function readTransport(protocol: number, bytes: Buffer): TcpSegment | UdpDatagram | OtherPacket {
  if (protocol === ipProtocols.tcp) return readTcp(bytes);
  if (protocol === ipProtocols.udp)
    return bytes.length < 8 ? describeTruncatedPacket('UDP') : { type: 'UDP', ...readPortsAndPayload(bytes, 8) };
  if (protocol !== ipProtocols.icmp && protocol !== ipProtocols.icmp6)
    return describeOtherPacket('IP', `protocol ${protocol}`);
  const [name, types] = protocol === ipProtocols.icmp ? ['ICMP', icmpTypes] : ['ICMPv6', icmp6Types];
  const [type] = bytes;
  return type === undefined ? describeTruncatedPacket(name) : describeOtherPacket(name, types[type] ?? `type ${type}`);
}

/**
 * Reads TCP (RFC 9293). Offsets: 4 sequence number, 8 acknowledgement number, 12 header length in 32-bit words (high
 * four bits), 13 flags.
 */
function readTcp(bytes: Buffer): TcpSegment | OtherPacket {
  const headerLength = ((bytes[12] ?? 0) >> 4) * 4;
  if (headerLength < 20 || bytes.length < headerLength) return describeTruncatedPacket('TCP');
  const flags = bytes.readUInt8(13);
  return {
    type: 'TCP',
    ...readPortsAndPayload(bytes, headerLength),
    seq: bytes.readUInt32BE(4),
    ack: (flags & tcpFlags.ack) !== 0 ? bytes.readUInt32BE(8) : null,
    flag: findMostSignificantFlag(flags),
  };
}

function findMostSignificantFlag(flags: number): TcpSegment['flag'] {
  if ((flags & tcpFlags.rst) !== 0) return 'RST';
  if ((flags & tcpFlags.syn) !== 0) return 'SYN';
  return (flags & tcpFlags.fin) !== 0 ? 'FIN' : null;
}

function readPortsAndPayload(bytes: Buffer, headerLength: number): PortsAndPayload {
  return { fromPort: bytes.readUInt16BE(0), toPort: bytes.readUInt16BE(2), payload: bytes.subarray(headerLength) };
}
