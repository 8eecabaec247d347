import { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { encodeCopyFrame } from './copy-frames.ts';
import { InboundCopy } from './inbound-copy.ts';
import type { CopyEndpoint } from './copy-program.ts';
import { explainLostCommand } from './running-node.ts';

/** The bytes of a file, produced only as fast as they are consumed. */
export type ByteChunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** How long a node may send nothing, e.g. because it is paused, before the transfer fails. */
const stallTimeoutMs = 120_000;

/**
 * Streams the stdout of a command in a node. The command is paused while the consumer falls behind, and killed if the
 * consumer stops early. Truncated output always ends with an error.
 * @throws LabError 'command/failed' | 'command/timeout' | 'node/not-running' | 'cancelled'
 */
export async function* streamOutput(
  { engine, node }: CopyEndpoint,
  argv: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const attachedProcess = await engine.attach(node.id, argv, { tty: false, bypassesAgent: true, signal });
  let stderrTail = '';
  // Null if the command was lost without an exit code.
  let exitCode: number | null | undefined;
  let stallTimer: NodeJS.Timeout | undefined;
  const createStallError = () =>
    new LabError('command/timeout', `${node.node} has sent nothing of the file for ${stallTimeoutMs / 1000} s.`);
  const output: Readable = new Readable({
    highWaterMark: 2 ** 19,
    read: () => {
      stallTimer = setTimeout(() => output.destroy(createStallError()), stallTimeoutMs).unref();
      attachedProcess.resume();
    },
  });
  attachedProcess.onStderr((bytes) => (stderrTail = (stderrTail + Buffer.from(bytes).toString()).slice(-4000)));
  attachedProcess.onData((bytes) => {
    clearTimeout(stallTimer);
    const readerWantsMore = output.push(Buffer.from(bytes));
    if (!readerWantsMore) attachedProcess.pause();
  });
  attachedProcess.onEnd((code) => {
    clearTimeout(stallTimer);
    exitCode = code;
    output.push(null);
  });
  try {
    yield* output;
  } finally {
    clearTimeout(stallTimer);
    const isStillRunning = exitCode === undefined;
    if (isStillRunning) await attachedProcess.kill();
  }
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  if (exitCode === null) throw await explainLostCommand(engine, node, 'during the copy');
  if (exitCode !== 0)
    throw new LabError('command/failed', `The file could not be read on ${node.node}.`, { detail: stderrTail });
}

/** Writes a world-readable file in a node. The file appears only once it is complete. @throws LabError */
export async function streamIntoNode(endpoint: CopyEndpoint, path: string, content: ByteChunks): Promise<void> {
  const copy = await InboundCopy.start(endpoint, { path, name: '.' });
  try {
    // A frame of the type `F` begins a file with this mode, and each frame of the type `B` carries its next bytes.
    await copy.send(encodeCopyFrame('F', 0o644));
    for await (const bytes of content) await copy.send(encodeCopyFrame('B', /* unused mode */ 0, bytes));
    await copy.end();
  } catch (error) {
    await copy.cancel();
    throw error;
  }
}
