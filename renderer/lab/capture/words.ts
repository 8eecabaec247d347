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
  openDialog: 'Capture packets…',
  openDialogForNode: (node: string) => `Capture packets on ${node}…`,
  form: {
    title: 'Capture packets',
    nodes: 'Nodes',
    noNodeSelected: 'Choose at least one node.',
    onlyBetweenNodes: 'Only packets between these nodes',
    network: 'Network',
    allNetworks: 'All networks',
    filter: 'Filter',
    filterHelp: 'As for tcpdump, e.g. `tcp port 22` or `not arp`.',
    duration: 'Stop after',
    durations: [
      [30, '30 seconds'],
      [120, '2 minutes'],
      [captureLimits.seconds.default, '10 minutes'],
      [3600, '1 hour'],
    ],
    limits: `It also stops at ${formatByteSize(captureLimits.kept.bytes)} or ${formatPacketCount(captureLimits.kept.packets)}.`,
    replacesPreviousCapture: 'The last capture stays in Results.',
    cancel: 'Cancel',
    start: 'Start capture',
  },
  views: { name: 'View of the capture', packets: 'Packets', sequence: 'Sequence', traffic: trafficWords.name },
  running: 'Capturing',
  ended: 'Ended',
  totals: (packets: number, bytes: number) => `${formatPacketCount(packets)}, ${formatByteSize(bytes)}`,
  stop: 'Stop',
  newCapture: 'New…',
  save: 'Save',
  saveHelp: 'Save as a pcap file, e.g. for Wireshark',
  close: 'Close the capture',
  noPackets: (isRunning: boolean) => (isRunning ? 'No packets yet.' : 'No packets were captured.'),
  columns: {
    number: 'No.',
    time: 'Seconds',
    ...trafficWords.columns,
    bytes: 'Bytes',
    text: 'Content',
  },
  goToNewest: 'Go to the newest',
  sequence: {
    diagramLabel: (service: string) => `Messages of ${service}`,
    showHeartbeats: 'Show heartbeats',
    showEarlier: (rows: number) => `Show earlier messages (${rows})`,
    routineMessageCount: (messages: number) => formatCountWithNoun(messages, 'routine message'),
    foldedUntil: (seconds: string) => `heartbeats and echoes until ${seconds}`,
    direction: (from: string, to: string) => `${from} to ${to}:`,
    packet: (number: number) => `Packet ${number}`,
    noMessages: 'No messages were decoded.',
    encrypted: 'These packets are encrypted, so their messages cannot be read.',
    showTrafficInstead: 'Show who sent how much',
  },
} as const;
