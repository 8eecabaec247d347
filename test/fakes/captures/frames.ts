import type { TappedPacket } from '../../../electron/features/captures/taps/tap.ts';

/**
 * Returns the test node that has this IP or MAC address, if any. The addresses of `node-N` are 10.0.0.N and
 * 02:00:00:00:00:0N.
 */
export function findTestNodeByAddress(address: string): string | undefined {
  const [, number] = /^(?:10\.0\.0\.|02:00:00:00:00:0)(\d)$/.exec(address) ?? [];
  return number === undefined ? undefined : `node-${number}`;
}

/** One end of a connection: a node's number and a port. */
export type TestEndpoint = readonly [node: number, port: number];

/** Writes the ports into `content` (a TCP or UDP header with payload), and prepends Ethernet and IPv4 headers. */
function ipFrame(protocol: number, from: TestEndpoint, to: TestEndpoint, content: Buffer): Buffer {
  content.writeUInt16BE(from[1], 0);
  content.writeUInt16BE(to[1], 2);
  const ethernet = Buffer.from([2, 0, 0, 0, 0, to[0], 2, 0, 0, 0, 0, from[0], 8, 0]);
  const ip = Buffer.from([0x45, 0, 0, 0, 0, 0, 0x40, 0, 64, protocol, 0, 0, 10, 0, 0, from[0], 10, 0, 0, to[0]]);
  ip.writeUInt16BE(ip.length + content.length, 2);
  return Buffer.concat([ethernet, ip, content]);
}

/** The fields of a TCP segment that a test can set. The ACK flag is set if `ack` is given. */
export interface TestTcpSegment {
  readonly seq: number;
  readonly ack?: number;
  readonly isSyn?: boolean;
  readonly payload?: string | Buffer;
}

/** Builds an Ethernet frame with a TCP segment between two test nodes. Checksums are zero. */
export function tcpFrame(
  from: TestEndpoint,
  to: TestEndpoint,
  { seq, ack, isSyn = false, payload = '' }: TestTcpSegment,
): Buffer {
  const header = Buffer.alloc(20);
  header.writeUInt32BE(seq >>> 0, 4);
  header.writeUInt32BE((ack ?? 0) >>> 0, 8);
  header.set([0x50, (ack === undefined ? 0 : 0x10) | (isSyn ? 0x02 : 0)], 12);
  return ipFrame(6, from, to, Buffer.concat([header, Buffer.from(payload)]));
}

/** Builds an Ethernet frame with a UDP datagram between two test nodes. */
export const udpFrame = (from: TestEndpoint, to: TestEndpoint, payload: string | Buffer): Buffer =>
  ipFrame(17, from, to, Buffer.concat([Buffer.alloc(8), Buffer.from(payload)]));

/** Wraps a frame as a packet that node-1 captured on the `mgmt` network at `micros`. */
export const buildCapturedPacket = (bytes: Buffer, micros = 0): TappedPacket => ({
  bytes,
  epochMicros: micros,
  wireLength: bytes.length,
  node: 'node-1',
  network: 'mgmt',
});
