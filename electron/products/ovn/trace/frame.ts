import { bytesOf, isIpv6 } from '../../../lib/ip.ts';
import type { Packet } from './probe.ts';

const be16 = (value: number) => [value >> 8, value & 0xff];
const macBytes = (mac: string) => mac.split(':').map((part) => parseInt(part, 16));

/**
 * The Ethernet frame of a ping, a TCP SYN or a UDP datagram. Its checksums must be right, because connection tracking drops it otherwise.
 * @param marker four bytes that no NAT changes: the sequence number of the SYN, or the data
 */
export function frameOf(packet: Packet, nextMac: string, marker: readonly number[]): Buffer {
  const isV6 = isIpv6(packet.source);
  const addresses = [...bytesOf(packet.source), ...bytesOf(packet.destination)];
  const ports = [...be16(packet.sourcePort), ...be16(packet.port ?? 0)];
  // The number of the protocol, its header with the data, and the place of its checksum.
  const [number, body, sumAt] = (
    {
      icmp: [isV6 ? 58 : 1, [isV6 ? 128 : 8, 0, 0, 0, ...be16(packet.sourcePort), 0, 1, ...marker], 2],
      tcp: [6, [...ports, ...marker, 0, 0, 0, 0, 0x50, 0x02, 0xfa, 0xf0, 0, 0, 0, 0], 16],
      udp: [17, [...ports, ...be16(8 + marker.length), 0, 0, ...marker], 6],
    } as const
  )[packet.protocol];
  const pseudoHeader = number === 1 ? [] : [...addresses, 0, number, ...be16(body.length)];
  const transport = body.toSpliced(sumAt, 2, ...checksum([...pseudoHeader, ...body]));
  const v4 = [0x45, 0, ...be16(20 + body.length), 0, 0, 0x40, 0, 64, number, 0, 0, ...addresses];
  const header = isV6
    ? [0x86, 0xdd, 0x60, 0, 0, 0, ...be16(body.length), number, 64, ...addresses]
    : [0x08, 0x00, ...v4.toSpliced(10, 2, ...checksum(v4))];
  return Buffer.from([...macBytes(nextMac), ...macBytes(packet.sourceMac), ...header, ...transport]);
}

/** RFC 1071, for an even number of bytes. It is never zero, which means "none" in UDP. */
function checksum(bytes: readonly number[]): number[] {
  const sum = bytes.reduce((total, byte, index) => total + (index % 2 === 0 ? byte << 8 : byte), 0);
  return be16(0xffff - (sum % 0xffff));
}
