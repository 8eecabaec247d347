import { captureLimits, type MessageRow } from '../../../shared/model/capture.ts';
import { formatByteSize, formatPacketCount } from '../../../shared/text/capture-text.ts';
import { formatCountWithNoun, formatPreciseDuration } from '../../lib/format.ts';
import { trafficWords } from '../../lib/words/traffic.ts';

/** Formats the seconds since the first packet, e.g. `4.7295`. */
export const formatSinceFirstPacket = (micros: number, firstPacketMicros: number | null): string =>
  ((micros - (firstPacketMicros ?? micros)) / 1e6).toFixed(4);

/** Formats the time between two messages, e.g. `+0.3 ms` or `+1.03 s`. */
export function formatMessageGap(micros: number): string {
  // From 99.95 ms on, the value would be rounded to 100.0 ms.
  return micros < 99_950 ? `+${(micros / 1000).toFixed(1)} ms` : `+${formatPreciseDuration(micros / 1000)}`;
}

/** Describes a message that was lost or retransmitted. Returns an empty string if it arrived normally. */
export function describeMessageFate({ fate, micros, ackedMicros }: MessageRow): string {
  if (fate === null) return '';
  const acknowledgement =
    ackedMicros === null ? null : `acknowledged after ${formatPreciseDuration((ackedMicros - micros) / 1000)}`;
  if (fate === 'lost')
    return acknowledgement === null ? 'lost in the cut' : `lost in the cut, sent again, ${acknowledgement}`;
  return `sent again, ${acknowledgement ?? 'not acknowledged'}`;
}

/** The texts of the packet capture dialog and the dock's Capture tab. */
export const captureWords = {
  item: 'Capture packets…',
  on: (node: string) => `Capture packets on ${node}…`,
  form: {
    title: 'Capture packets',
    nodes: 'Nodes',
    noNode: 'Choose at least one node.',
    link: 'Only packets between these nodes',
    network: 'Network',
    allNetworks: 'All networks',
    filter: 'Filter',
    filterHelp: 'As for tcpdump, e.g. `tcp port 22` or `not arp`.',
    seconds: 'Stop after',
    durations: [
      [30, '30 seconds'],
      [120, '2 minutes'],
      [captureLimits.seconds.usual, '10 minutes'],
      [3600, '1 hour'],
    ],
    limits: `It also stops at ${formatByteSize(captureLimits.kept.bytes)} or ${formatPacketCount(captureLimits.kept.packets)}.`,
    replaces: 'The last capture stays in Results.',
    cancel: 'Cancel',
    start: 'Start capture',
  },
  views: { name: 'View of the capture', packets: 'Packets', sequence: 'Sequence', traffic: trafficWords.name },
  running: 'Capturing',
  ended: 'Ended',
  sum: (packets: number, bytes: number) => `${formatPacketCount(packets)}, ${formatByteSize(bytes)}`,
  stop: 'Stop',
  again: 'New…',
  save: 'Save',
  saveHelp: 'Save as a pcap file, e.g. for Wireshark',
  close: 'Close the capture',
  none: (isRunning: boolean) => (isRunning ? 'No packets yet.' : 'No packets were captured.'),
  columns: {
    number: 'No.',
    time: 'Seconds',
    ...trafficWords.columns,
    bytes: 'Bytes',
    text: 'Content',
  },
  follow: 'Go to the newest',
  sequence: {
    of: (service: string) => `Messages of ${service}`,
    unfold: 'Show heartbeats',
    earlier: (rows: number) => `Show earlier messages (${rows})`,
    folded: (messages: number) => formatCountWithNoun(messages, 'routine message'),
    foldedUntil: (seconds: string) => `heartbeats and echoes until ${seconds}`,
    arrow: (from: string, to: string) => `${from} to ${to}:`,
    packet: (number: number) => `Packet ${number}`,
    none: 'No messages were decoded.',
    encrypted: 'These packets are encrypted, so their messages cannot be read.',
    instead: 'Show who sent how much',
  },
} as const;
