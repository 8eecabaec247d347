import { LabError } from '../../../shared/errors.ts';
import type { Conversation, PacketRow } from '../../../shared/model/capture.ts';
import { byteSize, capturePlace, droppedWords, packetCount } from '../../../shared/text/capture-words.ts';
import { printable } from '../../../shared/text/printable.ts';
import type { Capture } from '../../features/captures/capture.ts';
import { Decoder } from '../../features/captures/decode/decoder.ts';
import { pcapHeader, pcapRecords } from '../../lib/pcap.ts';
import { note, table, type Cli } from '../cli.ts';
import { showingBuild } from '../labs/link.ts';
import { streamOutput, type Output } from '../special-files.ts';
import { prepareFile } from './capture-file.ts';
import { readCapture, type CaptureOptions } from './capture-request.ts';
import { jsonOf } from '../json/outputs.ts';
import { namedNodes } from '../nodes/find-node.ts';

export interface CaptureWords {
  readonly lab: string;
  readonly nodes: string;
  readonly filter: readonly string[];
}

/**
 * Writes packets as pcap to a file or a pipe, or lists them.
 * @returns 1 if it ended because the nodes are gone, or has failed
 * @throws LabError 'input/*' | 'node/not-running' | 'engine/*' | 'image/*' | 'command/*'
 */
export async function capture(
  cli: Cli,
  { lab, nodes, filter }: CaptureWords,
  options: CaptureOptions,
): Promise<number> {
  const asked = readCapture(nodes, filter, options);
  const { signal } = cli;
  const { pcap, lists } = chooseOutputs(cli, options);
  const request = { ...asked, nodes: [...(await namedNodes(cli, lab, asked.nodes))] };
  const stdout = streamOutput(cli.stdout, signal);
  const waiting = () => note(cli, `Waiting for a reader of ${pcap}.`);
  const openFile = pcap === null || pcap === '-' ? null : await prepareFile(pcap, signal, waiting);
  const say = (line: string) => note(cli, line);
  const running = await showingBuild(cli, () => cli.openCapture(lab, request, { signal, onNote: say }));
  const stop = () => void running.stop();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  let file: Output | null = null;
  let isGood = false;
  try {
    file = (await openFile?.()) ?? (pcap === '-' ? stdout : null);
    say(`Capturing ${capturePlace(request)}. Ctrl-C ends it.`);
    const conversations = await copy(running, { file, list: lists ? stdout : null, isJson: cli.json });
    const end = await running.stop();
    // A capture that was cut short before its first packet is no replacement for a file.
    isGood = end.reason !== 'failed' && (end.reason !== 'gone' || running.packets > 0);
    if (!cli.json && conversations.length > 0) say(['', ...conversationLines(conversations), ''].join('\n'));
    const sum = `Captured ${packetCount(running.packets)} (${byteSize(running.bytes)}).`;
    say([end.text, sum, droppedWords(end) ?? 'None were dropped.'].join(' '));
    return end.reason === 'failed' || end.reason === 'gone' ? 1 : 0;
  } finally {
    await running.stop();
    const saved = (await file?.close(isGood)) ?? null;
    if (saved?.endsWith('.part') === true && !isGood) say(`${pcap} is unchanged. What was captured is in ${saved}.`);
  }
}

/** `pcap` is a path, `-` for stdout, or null. @throws LabError 'input/invalid' */
function chooseOutputs(cli: Cli, { write, list }: CaptureOptions): { pcap: string | null; lists: boolean } {
  const isAsked = list === true || cli.json;
  const pcap = write === '/dev/stdout' ? '-' : (write ?? (isAsked || cli.stdout.isTTY ? null : '-'));
  if (pcap === '-' && (isAsked || cli.stdout.isTTY)) {
    const message = isAsked ? 'A list and pcap cannot both go to stdout.' : 'pcap is binary, and stdout is a terminal.';
    throw new LabError('input/invalid', message, { field: 'write', fix: 'Use `-w FILE`, or a pipe.' });
  }
  return { pcap, lists: isAsked || pcap === null };
}

/** Returns who has sent how much to whom, if there is a list. */
async function copy(
  running: Capture,
  { file, list, isJson }: { readonly file: Output | null; readonly list: Output | null; readonly isJson: boolean },
): Promise<readonly Conversation[]> {
  const decoder = new Decoder(running.facts);
  if ((await file?.write(pcapHeader())) === false) return [];
  for await (const batch of running.batches()) {
    if ((await file?.write(pcapRecords(batch))) === false) break;
    if (list === null) continue;
    const lines = batch
      .map((packet) => decoder.push(packet).row)
      .map((row) => (isJson ? jsonOf('packet', row) : lineOf(row)));
    if (!(await list.write(Buffer.from(printable(`${lines.join('\n')}\n`))))) break;
  }
  return decoder.conversations;
}

function lineOf({ micros, from, to, service, bytes, text }: PacketRow): string {
  const time = `${new Date(micros / 1000).toISOString().slice(11, 19)}.${String(micros % 1e6).padStart(6, '0')}`;
  return `${time}  ${`${from} > ${to}`.padEnd(15)}  ${service.padEnd(10)} ${String(bytes).padStart(5)}  ${text}`;
}

function conversationLines(conversations: readonly Conversation[]): readonly string[] {
  const shown = conversations.slice(0, 20);
  const rows = shown.map(({ from, to, service, encrypted, packets, bytes }) => {
    return [from, to, encrypted ? `${service} (encrypted)` : service, String(packets), byteSize(bytes)];
  });
  const more = conversations.length - shown.length;
  return [...table([['FROM', 'TO', 'SERVICE', 'PACKETS', 'SIZE'], ...rows]), ...(more > 0 ? [`and ${more} more`] : [])];
}
