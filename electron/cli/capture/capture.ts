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
 * summary. There are two outputs: pcap goes to a file or a pipe, and a list of the packets goes to stdout. Either or
 * both are used.
 * If the pcap file exists already, the packets go to a `.part` file beside it, which replaces it at the end only if the
 * capture is usable.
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
  const { pcapTarget, shouldListPackets } = chooseOutputs(cli, options);
  const request = {
    ...parsedRequest,
    nodes: [...(await resolveNodeArguments(cli, lab, parsedRequest.nodes, { acceptsClients: true }))],
  };
  const stdout = createStreamOutput(cli.stdout, signal);
  const onWaitForReader = () => printNote(cli, `Waiting for a reader of ${pcapTarget}.`);
  const isPcapToFile = pcapTarget !== null && pcapTarget !== '-';
  // The path is checked before the capture starts, but a regular file is only created afterwards, by `openPcapFile`.
  const openPcapFile = isPcapToFile ? await prepareCaptureFile(pcapTarget, signal, onWaitForReader) : null;
  const printLine = (line: string) => printNote(cli, line);
  const capture = await withSidecarBuildProgress(cli, () =>
    cli.openCapture(lab, request, { signal, onNote: printLine }),
  );
  const stop = () => void capture.stop();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  let pcapOutput: ByteOutput | null = null;
  let isCaptureUsable = false;
  try {
    pcapOutput = (await openPcapFile?.()) ?? (pcapTarget === '-' ? stdout : null);
    printLine(`Capturing ${describeCaptureScope(request)}. Ctrl-C ends it.`);
    const conversations = await writePackets(capture, {
      pcapOutput,
      listOutput: shouldListPackets ? stdout : null,
      isJson: cli.json,
    });
    const ending = await capture.stop();
    const hasFailed = ending.reason === 'failed';
    const areNodesGone = ending.reason === 'gone';
    // A capture is not usable if it failed, or if the nodes disappeared before the first packet.
    isCaptureUsable = !hasFailed && (!areNodesGone || capture.packetCount > 0);
    printSummary(cli, capture, ending, conversations);
    return hasFailed || areNodesGone ? 1 : 0;
  } finally {
    await capture.stop();
    const savedPath = (await pcapOutput?.close(isCaptureUsable)) ?? null;
    if (savedPath?.endsWith('.part') === true && !isCaptureUsable)
      printLine(`${pcapTarget} is unchanged. What was captured is in ${savedPath}.`);
  }
}

/** Prints the table of conversations, why the capture has ended, and how many packets were captured and dropped. */
function printSummary(
  cli: CliContext,
  capture: Capture,
  ending: Awaited<ReturnType<Capture['stop']>>,
  conversations: readonly CaptureConversation[],
): void {
  if (!cli.json && conversations.length > 0) printNote(cli, ['', ...formatConversations(conversations), ''].join('\n'));
  const totals = `Captured ${formatPacketCount(capture.packetCount)} (${formatByteSize(capture.pcapFileBytes)}).`;
  printNote(cli, [ending.text, totals, describeDroppedPackets(ending) ?? 'None were dropped.'].join(' '));
}

/**
 * Decides where the packets go. Without `--write`, stdout gets pcap if it is redirected and no list was requested, and
 * otherwise the list.
 * @throws LabError 'input/invalid'
 */
function chooseOutputs(
  cli: CliContext,
  { write: outputPath, list: hasListOption }: CaptureOptions,
): {
  /** A path, `-` for stdout, or null for no pcap. */
  pcapTarget: string | null;
  shouldListPackets: boolean;
} {
  const isListRequested = hasListOption === true || cli.json;
  const canStdoutTakePcap = !isListRequested && !cli.stdout.isTTY;
  const defaultTarget = canStdoutTakePcap ? '-' : null;
  const pcapTarget = outputPath === '/dev/stdout' ? '-' : (outputPath ?? defaultTarget);
  if (pcapTarget === '-' && !canStdoutTakePcap) {
    const message = isListRequested
      ? 'A list and pcap cannot both go to stdout.'
      : 'pcap is binary, and stdout is a terminal.';
    throw new LabError('input/invalid', message, { field: 'write', fix: 'Use `-w FILE`, or a pipe.' });
  }
  return { pcapTarget, shouldListPackets: isListRequested || pcapTarget === null };
}

/**
 * Writes the packets to the outputs until the capture ends, or until a write returns false because its reader is gone.
 * Returns the traffic totals per conversation (sender, receiver and service), which are only counted if the packets are
 * listed.
 */
async function writePackets(
  capture: Capture,
  {
    pcapOutput,
    listOutput,
    isJson,
  }: { readonly pcapOutput: ByteOutput | null; readonly listOutput: ByteOutput | null; readonly isJson: boolean },
): Promise<readonly CaptureConversation[]> {
  const decoder = new PacketDecoder(capture.labFacts);
  if ((await pcapOutput?.write(buildPcapHeader())) === false) return [];
  for await (const batch of capture.batches()) {
    if ((await pcapOutput?.write(buildPcapRecords(batch))) === false) break;
    if (listOutput === null) continue;
    const lines = batch
      .map((packet) => decoder.decode(packet).row)
      .map((row) => (isJson ? formatJsonOutput('packet', row) : formatPacket(row)));
    if (!(await listOutput.write(Buffer.from(escapeControlCharacters(`${lines.join('\n')}\n`))))) break;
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
