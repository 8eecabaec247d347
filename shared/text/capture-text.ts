import { captureLimits, type CaptureEnd, type CaptureRequest, type CaptureView } from '../model/capture.ts';
import { formatDiskSize } from './disk-size.ts';
import { formatList, plural } from './sentences.ts';

/** Formats a size in decimal units, e.g. `286 B`, `4.1 kB`, `100 MB`. */
export function formatByteSize(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  // From 9950 B, one decimal would round to `10.0 kB`, and from 999,500 B the result would round to `1000 kB`.
  return bytes < 999_500 ? `${(bytes / 1000).toFixed(bytes < 9950 ? 1 : 0)} kB` : formatDiskSize(bytes);
}

/** Formats a number of packets, e.g. `1,204 packets`. */
export const formatPacketCount = (count: number): string =>
  `${count.toLocaleString('en-US')} ${plural(count, 'packet', 'packets')}`;

/** Describes where a capture listens, e.g. `between node-1 and node-2, network mgmt`. */
export function describeCaptureScope({ nodes, link, network }: CaptureRequest): string {
  const where = `${link === true ? 'between' : 'on'} ${nodes.length === 0 ? 'all nodes' : formatList(nodes)}`;
  return network === undefined ? where : `${where}, network ${network}`;
}

/** Returns a sentence about the packets that a capture has dropped, or may have dropped. Null if it dropped none. */
export function describeDroppedPackets({ dropped }: CaptureEnd): string | null {
  if (dropped === 0) return null;
  if (dropped === null) return 'It is not known whether packets are missing.';
  return `${formatPacketCount(dropped)} ${plural(dropped, 'is', 'are')} missing: they came faster than they were read.`;
}

/** Describes where a capture listens, and its filter, e.g. `on node-1: not arp`. */
export const describeCaptureRequest = (request: CaptureRequest): string =>
  request.filter === undefined ? describeCaptureScope(request) : `${describeCaptureScope(request)}: ${request.filter}`;

/**
 * Says in whole sentences why a capture has ended, unless the user stopped it, and whether packets are missing. The
 * capture's own notes follow. Can be empty.
 */
export function formatCaptureNotes({ notes, end }: CaptureView): string {
  const cause = end === null || end.reason === 'stopped' ? [] : [end.text];
  const droppedNote = end === null ? null : describeDroppedPackets(end);
  return [...cause, droppedNote ?? '', ...notes].join(' ').trim();
}

/** Returns the arguments of the `quorate capture` command for a request. */
export function buildCaptureArgv(lab: string, request: CaptureRequest): readonly string[] {
  const { nodes, link, network, filter = '', seconds = captureLimits.seconds.default } = request;
  return [
    'quorate',
    'capture',
    lab,
    nodes.length === 0 ? 'all' : nodes.join(','),
    ...(link === true ? ['--link'] : []),
    ...(network === undefined ? [] : ['--network', network]),
    ...(seconds === captureLimits.seconds.default ? [] : ['--for', `${seconds}s`]),
    ...(filter.startsWith('-') ? ['--'] : []),
    ...(filter === '' ? [] : [filter]),
  ];
}

/**
 * Parses the nodes of a capture from a command line argument: `all`, or comma-separated names. An empty list stands for
 * all nodes.
 */
export const parseCaptureNodes = (argument: string): string[] =>
  argument === 'all' ? [] : [...new Set(argument.split(','))];
