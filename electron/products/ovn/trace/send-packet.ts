import { randomBytes } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { getAddressBytes, isIpv6 } from '../../../lib/ip.ts';
import {
  buildAwaitFrameArgv,
  frameExitCodes,
  buildSendFrameArgv,
  type FrameMarker,
  type InterfaceSelector,
} from './packet-commands.ts';
import type { TraceProbe, PacketHeaders } from './probe.ts';

/** How long a command may take to start. It may take equally long to exit. */
const commandTimeoutMs = 20_000;
/** How many times the frame is sent. Once is not enough, because the first frames into a tunnel may be dropped. */
const sendCount = 15;

/** An interface on a node at which the packet may arrive. */
export interface PacketCapturePoint {
  readonly node: FoundNode;
  readonly interfaceSelector: InterfaceSelector;
}

/**
 * What became of a real packet: the capture point at which it arrived, or one of these:
 * - `lost`: it arrived at none.
 * - `no-sender`: nothing was sent, because the sending node has no interface for the port.
 * - `no-post`: nothing was sent, because none of the capture points exists.
 */
export type PacketArrival = { readonly at: PacketCapturePoint } | 'lost' | 'no-sender' | 'no-post';

type CommandRunner = Pick<Engine, 'exec' | 'attach'>;

const toBigEndian16 = (value: number) => [value >> 8, value & 0xff];
const getMacBytes = (mac: string) => mac.split(':').map((part) => parseInt(part, 16));

/**
 * Sends a real packet from the interface of a workload, or else from `via`, and waits for it at several capture points.
 * It starts the captures, sends a frame with a random marker, and resolves as soon as one capture sees that marker. If
 * none has by the end of sending, the packet is `lost`.
 * @throws LabError 'command/failed' | 'command/timeout' | 'node/not-running' | 'cancelled'
 */
export async function sendPacket(
  engine: CommandRunner,
  packet: {
    readonly probe: TraceProbe;
    readonly nextMac: string;
    readonly from: FoundNode;
    readonly via?: InterfaceSelector;
  },
  capturePoints: readonly PacketCapturePoint[],
  cancelSignal: AbortSignal,
): Promise<PacketArrival> {
  const { probe, nextMac, from: sender, via = { port: probe.sender.port.name } } = packet;
  const markerBytes = randomBytes(4);
  const frame = buildFrame(probe, nextMac, [...markerBytes]);
  const marker = { bytes: markerBytes, offset: frame.lastIndexOf(markerBytes) };
  const timeoutMs = commandTimeoutMs * (sender.timeoutFactor ?? 1);
  const stopCaptures = new AbortController();
  const signal = AbortSignal.any([cancelSignal, stopCaptures.signal]);
  try {
    const captureAttempts = await Promise.all(
      capturePoints.map((point) => startCapture(engine, point, marker, timeoutMs, signal)),
    );
    const captures = captureAttempts.filter((capture) => capture !== null);
    if (captures.length === 0) return 'no-post';
    const command = buildSendFrameArgv(via, frame, sendCount);
    const resultAfterSending = engine
      .exec(sender.id, command, { timeoutMs, signal })
      .then(async (result): Promise<PacketArrival> => {
        if (result.exitCode === frameExitCodes.noInterface) return 'no-sender';
        if (result.exitCode !== 0) throw createCommandError(`${sender.node} could not send the packet.`, result.stderr);
        for (const capture of captures) capture.stopWaiting();
        const arrivals = await Promise.all(captures.map(({ arrival }) => arrival));
        return arrivals.find((one) => one !== null) ?? 'lost';
      });
    // The first arrival ends the wait at once. A capture that ends without an arrival must not, so it waits for the
    // result of sending.
    return await Promise.race([
      resultAfterSending,
      ...captures.map(async ({ arrival }) => (await arrival) ?? resultAfterSending),
    ]);
  } finally {
    stopCaptures.abort();
  }
}

interface ActiveCapture {
  /** Resolves to where the packet arrived, or to null if it did not. */
  readonly arrival: Promise<{ readonly at: PacketCapturePoint } | null>;
  stopWaiting(): void;
}

/**
 * Starts waiting for the packet at a capture point. Resolves once the node is listening, or to null if it has no such
 * interface.
 */
async function startCapture(
  engine: CommandRunner,
  point: PacketCapturePoint,
  marker: FrameMarker,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<ActiveCapture | null> {
  const { node } = point;
  const command = await engine.attach(node.id, buildAwaitFrameArgv(point.interfaceSelector, marker), { tty: false });
  let stderr = '';
  command.onStderr((bytes) => (stderr += Buffer.from(bytes).toString()));
  const ready = new Promise<'ready'>((resolve) => command.onData(() => resolve('ready')));
  // Resolves to the exit code if it is an expected one, and rejects otherwise. The timeout is doubled, because it
  // covers both the start and the exit.
  const exited = new Promise<number>((resolve, reject) => {
    const abandon = (error: LabError) => {
      command.endInput();
      reject(error);
    };
    const timeoutError = new LabError(
      'command/timeout',
      `${node.node} did not say within ${(2 * timeoutMs) / 1000} s whether the packet arrived.`,
    );
    const timer = setTimeout(() => abandon(timeoutError), 2 * timeoutMs).unref();
    const cancel = () => abandon(new LabError('cancelled', 'Cancelled.'));
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel, { once: true });
    command.onEnd((code) => {
      clearTimeout(timer);
      if (code === 0 || code === frameExitCodes.noFrameArrived || code === frameExitCodes.noInterface) resolve(code);
      else reject(createCommandError(`${node.node} could not wait for the packet.`, stderr));
    });
  });
  if ((await Promise.race([ready, exited])) === frameExitCodes.noInterface) return null;
  const arrival = exited.then((code) => (code === 0 ? { at: point } : null));
  // Avoid an unhandled rejection: nothing awaits this promise once another capture point has failed.
  arrival.catch(() => undefined);
  return { arrival, stopWaiting: () => command.endInput() };
}

const createCommandError = (message: string, detail: string) => new LabError('command/failed', message, { detail });

/**
 * Builds the Ethernet frame of a ping, a TCP SYN or a UDP datagram. Its checksums must be right, because connection
 * tracking drops it otherwise.
 * @param marker four bytes that no NAT changes. They become the sequence number of a SYN, or the data of a ping or
 *   datagram
 */
function buildFrame(packet: PacketHeaders, nextMac: string, marker: readonly number[]): Buffer {
  const isV6 = isIpv6(packet.source);
  const addresses = [...getAddressBytes(packet.source), ...getAddressBytes(packet.destination)];
  const ports = [...toBigEndian16(packet.sourcePort), ...toBigEndian16(packet.port ?? 0)];
  // Type (echo request), code, checksum, identifier, sequence number 1, data.
  const icmpBody = [isV6 ? 128 : 8, 0, 0, 0, ...toBigEndian16(packet.sourcePort), 0, 1, ...marker];
  // Ports, sequence number, acknowledgement, header length, SYN flag, window, checksum, urgent pointer.
  const tcpBody = [...ports, ...marker, 0, 0, 0, 0, 0x50, 0x02, 0xfa, 0xf0, 0, 0, 0, 0];
  // Ports, length, checksum, data.
  const udpBody = [...ports, ...toBigEndian16(8 + marker.length), 0, 0, ...marker];
  const { protocolNumber, body, checksumOffset } = {
    icmp: { protocolNumber: isV6 ? 58 : 1, body: icmpBody, checksumOffset: 2 },
    tcp: { protocolNumber: 6, body: tcpBody, checksumOffset: 16 },
    udp: { protocolNumber: 17, body: udpBody, checksumOffset: 6 },
  }[packet.protocol];
  const isIcmpV4 = protocolNumber === 1;
  const pseudoHeader = isIcmpV4 ? [] : [...addresses, 0, protocolNumber, ...toBigEndian16(body.length)];
  const transport = body.toSpliced(checksumOffset, 2, ...computeChecksum([...pseudoHeader, ...body]));
  // Version and header length, total length, "don't fragment", TTL 64, protocol, and the checksum at offset 10.
  const ipv4Header = [
    0x45,
    0,
    ...toBigEndian16(20 + body.length),
    0,
    0,
    0x40,
    0,
    64,
    protocolNumber,
    0,
    0,
    ...addresses,
  ];
  // The EtherType, followed by the IP header.
  const header = isV6
    ? [0x86, 0xdd, 0x60, 0, 0, 0, ...toBigEndian16(body.length), protocolNumber, 64, ...addresses]
    : [0x08, 0x00, ...ipv4Header.toSpliced(10, 2, ...computeChecksum(ipv4Header))];
  return Buffer.from([...getMacBytes(nextMac), ...getMacBytes(packet.sourceMac), ...header, ...transport]);
}

/**
 * Computes the Internet checksum (RFC 1071) of an even number of bytes. It is never zero, which means "none" in UDP.
 */
function computeChecksum(bytes: readonly number[]): number[] {
  const sum = bytes.reduce((total, byte, index) => total + (index % 2 === 0 ? byte << 8 : byte), 0);
  return toBigEndian16(0xffff - (sum % 0xffff));
}
