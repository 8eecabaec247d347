import { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { FrameReader } from '../commands/frames.ts';
import { startCopyProgram, type CopyEndpoint } from './copy-program.ts';

/** A frame that a node has sent. `copy-frames.ts` describes the types. */
export type ReceivedCopyFrame = readonly [type: string, number: number, content: Buffer];

/**
 * Reads a file or a folder out of a node, in constant memory. It runs the `send-files` program there, and yields its
 * frames, of which the last has the type `E`. The program is stopped when the iteration ends.
 * @param announcesSizes whether each file's `F` frame is preceded by a `T` frame with its size
 * @throws LabError, and the reason of `signal`
 */
export async function* readCopyFrames(
  endpoint: CopyEndpoint,
  path: string,
  signal: AbortSignal,
  { announcesSizes = false } = {},
): AsyncGenerator<ReceivedCopyFrame, void> {
  let resumeProgramOutput = () => {};
  // Object mode passes each chunk on as it is, instead of concatenating the chunks.
  const output = new Readable({ objectMode: true, signal, read: () => resumeProgramOutput() });
  // Avoid an unhandled `error` event. The `for await` loop below receives the error too.
  output.on('error', () => undefined);
  const args = announcesSizes ? [path, 'sizes'] : [path];
  const program = await startCopyProgram(endpoint, 'send-files', args, (attachedProcess) => {
    resumeProgramOutput = () => attachedProcess.resume();
    attachedProcess.onData((bytes) => {
      if (!output.destroyed && !output.push(bytes)) attachedProcess.pause();
    });
  });
  // Ends the stream after the output that is still buffered.
  const endOutput = () => void output.push(null);
  program.completion.then(endOutput, endOutput);
  const pendingFrames: ReceivedCopyFrame[] = [];
  // The second argument is the type of the frames that carry a file's bytes. These may be delivered in pieces.
  const reader = new FrameReader((...frame) => pendingFrames.push(frame), 'B');
  try {
    for await (const chunk of output as AsyncIterable<Uint8Array>) {
      const nonFrameOutput = reader.feed(chunk);
      for (const frame of pendingFrames.splice(0)) {
        signal.throwIfAborted();
        yield frame;
        const [type] = frame;
        const isEndOfCopy = type === 'E';
        if (isEndOfCopy) return;
      }
      // If the engine cannot start the program, it sends its own error message, which is not a frame.
      if (nonFrameOutput !== null) throw createInvalidCopyError(JSON.stringify(nonFrameOutput.slice(0, 200)));
    }
    // The output ended without the final frame. If the program failed, this throws its error.
    await program.completion;
    throw createInvalidCopyError('only a part');
  } finally {
    await program.stop();
  }
}

/** Creates the error for something that a node has sent and that no valid copy contains. */
export const createInvalidCopyError = (what: string): LabError =>
  new LabError('source/unreadable', `The node has sent ${what}, which cannot be copied. Nothing was changed.`);
