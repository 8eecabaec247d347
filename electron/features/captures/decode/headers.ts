import ipaddr from 'ipaddr.js';

/** The headers of an Ethernet frame, as far as they can be read. */
export type Headers = Ends & (Tcp | Udp | Other);

interface Ends {
  readonly fromMac: string;
  readonly toMac: string;
  /** IP addresses, also those that ARP is about. Otherwise the Ethernet addresses. */
  readonly from: string;
  readonly to: string;
}

interface Ports {
  readonly fromPort: number;
  readonly toPort: number;
  readonly payload: Buffer;
}

export interface Tcp extends Ports {
  readonly type: 'TCP';
  readonly seq: number;
  /** Null without the flag ACK. */
  readonly ack: number | null;
  /** The one that matters most. */
  readonly flag: 'RST' | 'SYN' | 'FIN' | null;
}

interface Udp extends Ports {
  readonly type: 'UDP';
}

interface Other {
  readonly type: 'other';
  /** E.g. `ARP`. */
  readonly protocol: string;
  readonly text: string;
}

type Inside = Partial<Pick<Ends, 'from' | 'to'>> & (Tcp | Udp | Other);

const other = (protocol: string, text = ''): Other => ({ type: 'other', protocol, text });
const short = (protocol: string) => other(protocol, 'incomplete header');
const macAt = (bytes: Buffer, at: number) => bytes.toString('hex', at, at + 6).replace(/..(?!$)/g, '$&:');
const ipv4At = (bytes: Buffer, at: number) => bytes.subarray(at, at + 4).join('.');
const ipv6At = (bytes: Buffer, at: number) => ipaddr.fromByteArray([...bytes.subarray(at, at + 16)]).toString();

/** Accepts any bytes. Checksums are ignored, because virtual interfaces do not fill them in. */
export function readHeaders(frame: Buffer): Headers {
  const [toMac, fromMac] = [macAt(frame, 0), macAt(frame, 6)];
  return { fromMac, toMac, from: fromMac, to: toMac, ...readEthernet(frame) };
}

function readEthernet(frame: Buffer): Inside {
  let at = 12;
  // Tags of VLANs.
  while (frame.length >= at + 2 && [0x8100, 0x88a8].includes(frame.readUInt16BE(at))) at += 4;
  if (frame.length < at + 2) return short('Ethernet');
  const [type, rest] = [frame.readUInt16BE(at), frame.subarray(at + 2)];
  if (type === 0x0800) return readIpv4(rest);
  if (type === 0x86dd) return readIpv6(rest);
  return type === 0x0806 ? readArp(rest) : other('Ethernet', `type 0x${type.toString(16).padStart(4, '0')}`);
}

function readArp(bytes: Buffer): Inside {
  if (bytes.length < 28) return short('ARP');
  const [from, to] = [ipv4At(bytes, 14), ipv4At(bytes, 24)];
  const text = bytes.readUInt16BE(6) === 1 ? `who has ${to}` : `${from} is at ${macAt(bytes, 8)}`;
  return { from, to, ...other('ARP', text) };
}

function readIpv4(bytes: Buffer): Inside {
  const headerLength = ((bytes[0] ?? 0) & 0x0f) * 4;
  if (headerLength < 20 || bytes.length < headerLength) return short('IPv4');
  const ends = { from: ipv4At(bytes, 12), to: ipv4At(bytes, 16) };
  if ((bytes.readUInt16BE(6) & 0x1fff) !== 0) return { ...ends, ...other('IPv4', 'fragment') };
  // Short frames are padded. The length is 0 in a segment of more than 64 KiB, which is split later.
  const rest = bytes.subarray(headerLength, bytes.readUInt16BE(2) || bytes.length);
  return { ...ends, ...readTransport(bytes.readUInt8(9), rest) };
}

function readIpv6(bytes: Buffer): Inside {
  if (bytes.length < 40) return short('IPv6');
  const rest = bytes.subarray(40, 40 + bytes.readUInt16BE(4));
  // Multicast reports have options for every hop before their own header.
  const hasOptions = bytes[6] === 0 && rest.length >= 8;
  const inside = hasOptions
    ? readTransport(rest.readUInt8(0), rest.subarray(8 + 8 * rest.readUInt8(1)))
    : readTransport(bytes.readUInt8(6), rest);
  return { from: ipv6At(bytes, 8), to: ipv6At(bytes, 24), ...inside };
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

function readTransport(protocol: number, bytes: Buffer): Tcp | Udp | Other {
  if (protocol === 6) return readTcp(bytes);
  if (protocol === 17) return bytes.length < 8 ? short('UDP') : { type: 'UDP', ...portsOf(bytes, 8) };
  if (protocol !== 1 && protocol !== 58) return other('IP', `protocol ${protocol}`);
  const [name, types] = protocol === 1 ? ['ICMP', icmpTypes] : ['ICMPv6', icmp6Types];
  const [type] = bytes;
  return type === undefined ? short(name) : other(name, types[type] ?? `type ${type}`);
}

function readTcp(bytes: Buffer): Tcp | Other {
  const headerLength = ((bytes[12] ?? 0) >> 4) * 4;
  if (headerLength < 20 || bytes.length < headerLength) return short('TCP');
  const has = (bit: number) => (bytes.readUInt8(13) & bit) !== 0;
  return {
    type: 'TCP',
    ...portsOf(bytes, headerLength),
    seq: bytes.readUInt32BE(4),
    ack: has(0x10) ? bytes.readUInt32BE(8) : null,
    flag: has(0x04) ? 'RST' : has(0x02) ? 'SYN' : has(0x01) ? 'FIN' : null,
  };
}

function portsOf(bytes: Buffer, headerLength: number): Ports {
  return { fromPort: bytes.readUInt16BE(0), toPort: bytes.readUInt16BE(2), payload: bytes.subarray(headerLength) };
}
