import type { Writable } from 'node:stream';
import { buildPcapHeader, buildPcapRecords } from '../../../lib/pcap.ts';
import type { EthernetSwitch } from './switch.ts';

/** How much is queued for a slow reader. Further frames are dropped and counted, so that the machines never wait. */
const maxQueuedBytes = 4 * 2 ** 20;

let clockOffsetMs = 0;

/**
 * Returns the wall-clock time in microseconds. It combines two clocks: `Date.now()` is too coarse to tell a request
 * from its reply, and `performance.now()` stops while the computer sleeps.
 */
function nowMicros(): number {
  const monotonicMs = performance.now();
  const maxDriftMs = 100;
  const driftMs = Math.abs(monotonicMs + clockOffsetMs - Date.now());
  if (driftMs > maxDriftMs) clockOffsetMs = Date.now() - monotonicMs;
  return Math.round((monotonicMs + clockOffsetMs) * 1000);
}

/**
 * Captures the frames from and to a virtual machine until the stream is closed. The output has two channels, as Docker
 * multiplexes stdout and stderr: pcap data on channel 1, and the count of dropped frames on channel 2. Each chunk has
 * an 8-byte header with its channel and length. While the reader is behind, frames are dropped, and the count is sent
 * once it has caught up.
 */
export function captureSwitchFrames(network: Pick<EthernetSwitch, 'tap'>, node: string, stream: Writable): void {
  const write = (channel: 1 | 2, bytes: Buffer) => {
    const header = Buffer.from([channel, 0, 0, 0, 0, 0, 0, 0]);
    header.writeUInt32BE(bytes.length, 4);
    stream.write(Buffer.concat([header, bytes]));
  };
  let droppedCount = 0;
  const reportDropped = () => write(2, Buffer.from(`${droppedCount} packets dropped by switch\n`));
  let isBehind = false;
  const untap = network.tap(node, (bytes) => {
    if (stream.writableLength < maxQueuedBytes)
      return write(1, buildPcapRecords([{ micros: nowMicros(), length: bytes.length, bytes }]));
    droppedCount++;
    if (isBehind) return;
    isBehind = true;
    stream.once('drain', () => {
      isBehind = false;
      reportDropped();
    });
  });
  stream.once('close', untap);
  reportDropped();
  write(1, buildPcapHeader());
}
