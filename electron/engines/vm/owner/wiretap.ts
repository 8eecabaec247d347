import type { Writable } from 'node:stream';
import { buildPcapHeader, buildPcapRecords } from '../../../lib/pcap.ts';
import type { EthernetSwitch } from './switch.ts';

/** How much is queued for a slow reader. Further frames are dropped and counted, so that the machines never wait. */
const maxQueuedBytes = 4 * 2 ** 20;

const stdoutChannel = 1;
const stderrChannel = 2;

let clockOffsetMs = 0;

/**
 * Returns the wall-clock time in microseconds. `Date.now()` is too coarse to tell a request from its reply, so this
 * uses `performance.now()` plus an offset. That clock stops while the computer sleeps, so the offset is corrected when
 * the two drift apart.
 */
function nowMicros(): number {
  const monotonicMs = performance.now();
  const maxDriftMs = 100;
  const driftMs = Math.abs(monotonicMs + clockOffsetMs - Date.now());
  if (driftMs > maxDriftMs) clockOffsetMs = Date.now() - monotonicMs;
  return Math.round((monotonicMs + clockOffsetMs) * 1000);
}

/**
 * Captures the frames from and to a virtual machine until the stream is closed. The output imitates how Docker
 * multiplexes stdout and stderr: each chunk has an 8-byte header with its channel and length. Stdout carries pcap data,
 * and stderr the count of dropped frames. That count is sent at the start, and whenever a slow reader has caught up.
 */
export function captureSwitchFrames(ethernetSwitch: Pick<EthernetSwitch, 'tap'>, node: string, stream: Writable): void {
  const writeChunk = (channel: typeof stdoutChannel | typeof stderrChannel, bytes: Buffer) => {
    const header = Buffer.from([channel, 0, 0, 0, 0, 0, 0, 0]);
    header.writeUInt32BE(bytes.length, 4);
    stream.write(Buffer.concat([header, bytes]));
  };
  let droppedCount = 0;
  const reportDropped = () => writeChunk(stderrChannel, Buffer.from(`${droppedCount} packets dropped by switch\n`));
  let isWaitingForDrain = false;
  const removeTap = ethernetSwitch.tap(node, (bytes) => {
    if (stream.writableLength < maxQueuedBytes)
      return writeChunk(
        stdoutChannel,
        buildPcapRecords([{ epochMicros: nowMicros(), wireLength: bytes.length, bytes }]),
      );
    droppedCount++;
    if (isWaitingForDrain) return;
    isWaitingForDrain = true;
    stream.once('drain', () => {
      isWaitingForDrain = false;
      reportDropped();
    });
  });
  stream.once('close', removeTap);
  reportDropped();
  writeChunk(stdoutChannel, buildPcapHeader());
}
