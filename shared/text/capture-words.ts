import { captureLimits, type CaptureEnd, type CaptureRequest, type CaptureView } from '../model/capture.ts';
import { diskSize } from './disk-size.ts';
import { listed, plural } from './sentences.ts';

/** E.g. `286 B`, `4.1 kB`, `100 MB`. */
export function byteSize(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  return bytes < 999_500 ? `${(bytes / 1000).toFixed(bytes < 9950 ? 1 : 0)} kB` : diskSize(bytes);
}

/** E.g. `1,204 packets`. */
export const packetCount = (count: number): string =>
  `${count.toLocaleString('en-US')} ${plural(count, 'packet', 'packets')}`;

/** Where a capture listens, e.g. `between node-1 and node-2, network mgmt`. */
export function capturePlace({ nodes, link, network }: CaptureRequest): string {
  const where = `${link === true ? 'between' : 'on'} ${nodes.length === 0 ? 'all nodes' : listed(nodes)}`;
  return network === undefined ? where : `${where}, network ${network}`;
}

/** A sentence about packets that are missing. Null if none are. */
export function droppedWords({ dropped }: CaptureEnd): string | null {
  if (dropped === 0) return null;
  if (dropped === null) return 'It is not known whether packets are missing.';
  return `${packetCount(dropped)} ${plural(dropped, 'is', 'are')} missing: they came faster than they were read.`;
}

/** Where it listens, and for what, e.g. `on node-1: not arp`. */
export const placeAndFilter = (request: CaptureRequest): string =>
  [capturePlace(request), request.filter ?? []].flat().join(': ');

/** Why it has ended by itself, and what is missing, in whole sentences. Can be empty. */
export function captureNotes({ notes, end }: CaptureView): string {
  const cause = end === null || end.reason === 'stopped' ? [] : [end.text];
  return [...cause, (end && droppedWords(end)) ?? '', ...notes].join(' ').trim();
}

/** The words of the command that does the same. */
export function captureCommand(lab: string, request: CaptureRequest): readonly string[] {
  const { nodes, link, network, filter = '', seconds = captureLimits.seconds.usual } = request;
  return [
    'quorate',
    'capture',
    lab,
    nodes.length === 0 ? 'all' : nodes.join(','),
    ...(link === true ? ['--link'] : []),
    ...(network === undefined ? [] : ['--network', network]),
    ...(seconds === captureLimits.seconds.usual ? [] : ['--for', `${seconds}s`]),
    ...(filter.startsWith('-') ? ['--'] : []),
    ...(filter === '' ? [] : [filter]),
  ];
}

/** The nodes of a request from the word on a command line: `all`, or names with commas. */
export const captureNodes = (word: string): string[] => (word === 'all' ? [] : [...new Set(word.split(','))]);
