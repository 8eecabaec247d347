import { LabError } from '../../../shared/errors.ts';
import type { CaptureConversation, PacketRow } from '../../../shared/model/capture.ts';
import {
  formatByteSize,
  describeCaptureScope,
  describeDroppedPackets,
  formatPacketCount,
} from '../../../shared/text/capture-text.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import type { Capture } from '../../features/captures/capture.ts';
import { PacketDecoder } from '../../features/captures/decode/decoder.ts';
import { buildPcapHeader, buildPcapRecords } from '../../lib/pcap.ts';
import { printNote, formatTable, type CliContext } from '../cli.ts';
import { withSidecarBuildProgress } from '../labs/link.ts';
import { createStreamOutput, type ByteOutput } from '../special-files.ts';
import { prepareCaptureFile } from './capture-file.ts';
import { parseCaptureRequest, type CaptureOptions } from './capture-request.ts';
import { formatJsonOutput } from '../json/outputs.ts';
import { resolveNodeArguments } from '../nodes/find-node.ts';

/** The positional arguments of `quorate capture`. */
export interface CaptureArguments {
  readonly lab: string;
  readonly nodes: string;
  readonly filter: readonly string[];
}

/**
 * Runs `quorate capture`: opens the outputs, starts the capture, writes its packets until it ends, and prints a
 * summary. The packets go as pcap to a file or a pipe, or as a list to stdout, or both.
 * @returns the exit code: 1 if the capture failed or ended because the nodes are gone
 * @throws LabError 'input/*' | 'node/not-running' | 'engine/*' | 'image/*' | 'command/*'
 */
export async function runCaptureCommand(
  cli: CliContext,
  { lab, nodes, filter }: CaptureArguments,
  options: CaptureOptions,
): Promise<number> {
  const parsedRequest = parseCaptureRequest(nodes, filter, options);
  const { signal } = cli;
  const { pcapTarget, shouldList } = chooseOutputs(cli, options);
  const request = { ...parsedRequest, nodes: [...(await resolveNodeArguments(cli, lab, parsedRequest.nodes))] };
  const stdout = createStreamOutput(cli.stdout, signal);
  const onWait = () => printNote(cli, `Waiting for a reader of ${pcapTarget}.`);
  const isPcapToFile = pcapTarget !== null && pcapTarget !== '-';
  const openFile = isPcapToFile ? await prepareCaptureFile(pcapTarget, signal, onWait) : null;
  const say = (line: string) => printNote(cli, line);
  const session = await withSidecarBuildProgress(cli, () => cli.openCapture(lab, request, { signal, onNote: say }));
  const stop = () => void session.stop();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  let file: ByteOutput | null = null;
  let succeeded = false;
  try {
    file = (await openFile?.()) ?? (pcapTarget === '-' ? stdout : null);
    say(`Capturing ${describeCaptureScope(request)}. Ctrl-C ends it.`);
    const conversations = await writePackets(session, { file, list: shouldList ? stdout : null, isJson: cli.json });
    const ending = await session.stop();
    // The reason `gone` means that the nodes have disappeared. If that happens before the first packet, the empty
    // capture must not replace an existing file.
    succeeded = ending.reason !== 'failed' && (ending.reason !== 'gone' || session.packets > 0);
    if (!cli.json && conversations.length > 0) say(['', ...formatConversations(conversations), ''].join('\n'));
    const summary = `Captured ${formatPacketCount(session.packets)} (${formatByteSize(session.bytes)}).`;
    say([ending.text, summary, describeDroppedPackets(ending) ?? 'None were dropped.'].join(' '));
    return ending.reason === 'failed' || ending.reason === 'gone' ? 1 : 0;
  } finally {
    await session.stop();
    const savedPath = (await file?.close(succeeded)) ?? null;
    // An existing file is only replaced on success. Until then, the packets go to a `.part` file beside it.
    if (savedPath?.endsWith('.part') === true && !succeeded)
      say(`${pcapTarget} is unchanged. What was captured is in ${savedPath}.`);
  }
}

/**
 * Decides where the packets go.
 * @returns in `pcapTarget` a path, `-` for stdout, or null for no pcap; in `shouldList` whether the packets are listed
 *   on stdout
 * @throws LabError 'input/invalid'
 */
function chooseOutputs(
  cli: CliContext,
  { write, list }: CaptureOptions,
): { pcapTarget: string | null; shouldList: boolean } {
  const isListRequested = list === true || cli.json;
  const canStdoutTakePcap = !isListRequested && !cli.stdout.isTTY;
  const defaultTarget = canStdoutTakePcap ? '-' : null;
  const pcapTarget = write === '/dev/stdout' ? '-' : (write ?? defaultTarget);
  if (pcapTarget === '-' && !canStdoutTakePcap) {
    const message = isListRequested
      ? 'A list and pcap cannot both go to stdout.'
      : 'pcap is binary, and stdout is a terminal.';
    throw new LabError('input/invalid', message, { field: 'write', fix: 'Use `-w FILE`, or a pipe.' });
  }
  return { pcapTarget, shouldList: isListRequested || pcapTarget === null };
}

/**
 * Writes the packets to the pcap `file` and to the `list` until the capture ends, or until a write returns false
 * because its reader is gone. Returns the traffic totals per conversation (sender, receiver and service), which are
 * only counted if there is a list.
 */
async function writePackets(
  session: Capture,
  {
    file,
    list,
    isJson,
  }: { readonly file: ByteOutput | null; readonly list: ByteOutput | null; readonly isJson: boolean },
): Promise<readonly CaptureConversation[]> {
  const decoder = new PacketDecoder(session.facts);
  if ((await file?.write(buildPcapHeader())) === false) return [];
  for await (const batch of session.batches()) {
    if ((await file?.write(buildPcapRecords(batch))) === false) break;
    if (list === null) continue;
    const lines = batch
      .map((packet) => decoder.push(packet).row)
      .map((row) => (isJson ? formatJsonOutput('packet', row) : formatPacket(row)));
    if (!(await list.write(Buffer.from(escapeControlCharacters(`${lines.join('\n')}\n`))))) break;
  }
  return decoder.conversations;
}

function formatPacket({ micros, from, to, service, bytes, text }: PacketRow): string {
  // The time of day in UTC with microseconds, e.g. `14:03:07.000512`.
  const time = `${new Date(micros / 1000).toISOString().slice(11, 19)}.${String(micros % 1e6).padStart(6, '0')}`;
  return `${time}  ${`${from} > ${to}`.padEnd(15)}  ${service.padEnd(10)} ${String(bytes).padStart(5)}  ${text}`;
}

function formatConversations(conversations: readonly CaptureConversation[]): readonly string[] {
  const shown = conversations.slice(0, 20);
  const rows = shown.map(({ from, to, service, encrypted, packets, bytes }) => {
    return [from, to, encrypted ? `${service} (encrypted)` : service, String(packets), formatByteSize(bytes)];
  });
  const omittedCount = conversations.length - shown.length;
  return [
    ...formatTable([['FROM', 'TO', 'SERVICE', 'PACKETS', 'SIZE'], ...rows]),
    ...(omittedCount > 0 ? [`and ${omittedCount} more`] : []),
  ];
}
