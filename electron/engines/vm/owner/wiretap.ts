import type { Writable } from 'node:stream';
import { pcapHeader, pcapRecords } from '../../../lib/pcap.ts';
import type { Switch } from './switch.ts';

/** Bytes that wait for a slow reader. Frames beyond that are counted instead, so that the machines never wait. */
const queueLimit = 4 * 2 ** 20;

let clockOffset = 0;

/**
 * `Date.now()` is too coarse to tell a request from its reply, and `performance.now()` stands still while the computer
 * sleeps.
 */
function nowMicros(): number {
  const fine = performance.now();
  if (Math.abs(fine + clockOffset - Date.now()) > 100) clockOffset = Date.now() - fine;
  return Math.round((fine + clockOffset) * 1000);
}

/** Writes the frames from and to a node as `EngineNetworks.tap` describes it, until the stream is closed. */
export function wiretap(network: Pick<Switch, 'tap'>, node: string, stream: Writable): void {
  const write = (channel: 1 | 2, bytes: Buffer) => {
    const header = Buffer.from([channel, 0, 0, 0, 0, 0, 0, 0]);
    header.writeUInt32BE(bytes.length, 4);
    stream.write(Buffer.concat([header, bytes]));
  };
  let dropped = 0;
  const report = () => write(2, Buffer.from(`${dropped} packets dropped by switch\n`));
  let isBehind = false;
  const untap = network.tap(node, (bytes) => {
    if (stream.writableLength < queueLimit)
      return write(1, pcapRecords([{ micros: nowMicros(), length: bytes.length, bytes }]));
    dropped++;
    if (isBehind) return;
    isBehind = true;
    stream.once('drain', () => {
      isBehind = false;
      report();
    });
  });
  stream.once('close', untap);
  report();
  write(1, pcapHeader());
}
