import { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { copyFrame } from './copy-frames.ts';
import { CopyIn } from './copy-in.ts';
import type { CopyPlace } from './copy-program.ts';
import { lostCommand } from './running-node.ts';

/** The bytes of a file. They are only produced as fast as they are consumed. */
export type ByteChunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** How long a node may send nothing, e.g. because it is paused. */
const stallTimeoutMs = 120_000;

/**
 * Streams the output of a command in a node. It never ends early without an error.
 * @throws LabError 'command/failed' | 'command/timeout' | 'node/not-running' | 'cancelled'
 */
export async function* streamOutput(
  { engine, node }: CopyPlace,
  command: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const attached = await engine.attach(node.id, command, { tty: false, direct: true, signal });
  let stderr = '';
  let exitCode: number | null | undefined;
  let stall: NodeJS.Timeout | undefined;
  const stalled = () =>
    new LabError('command/timeout', `${node.node} has sent nothing of the file for ${stallTimeoutMs / 1000} s.`);
  const output: Readable = new Readable({
    highWaterMark: 2 ** 19,
    read: () => {
      stall = setTimeout(() => output.destroy(stalled()), stallTimeoutMs).unref();
      attached.resume();
    },
  });
  attached.onError((bytes) => (stderr = (stderr + Buffer.from(bytes).toString()).slice(-4000)));
  attached.onData((bytes) => {
    clearTimeout(stall);
    if (!output.push(Buffer.from(bytes))) attached.pause();
  });
  attached.onEnd((code) => {
    clearTimeout(stall);
    exitCode = code;
    output.push(null);
  });
  try {
    yield* output;
  } finally {
    clearTimeout(stall);
    if (exitCode === undefined) await attached.kill();
  }
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  if (exitCode === null) throw await lostCommand(engine, node, 'during the copy');
  if (exitCode !== 0)
    throw new LabError('command/failed', `The file could not be read on ${node.node}.`, { detail: stderr });
}

/** Writes a file that all users of the node can read. It only appears when it is complete. @throws LabError */
export async function streamIntoNode(place: CopyPlace, path: string, content: ByteChunks): Promise<void> {
  const copy = await CopyIn.start(place, { path, name: '.' });
  try {
    await copy.send(copyFrame('F', 0o644));
    for await (const bytes of content) await copy.send(copyFrame('B', 0, bytes));
    await copy.end();
  } catch (error) {
    await copy.cancel();
    throw error;
  }
}
