import { Readable } from 'node:stream';
import { FrameReader } from '../../engines/commands/frames.ts';
import { startCopyProgram, type CopyEndpoint } from '../../engines/nodes/copy-program.ts';
import { createInvalidCopyError, type LocalCopyTarget } from './copy-target.ts';

/**
 * Copies a file or a folder out of a node for `quorate cp`. It runs the `send-files` program there, whose output is a
 * sequence of frames: messages that each have a type letter, a number and content. The frames are passed to `target`,
 * which is closed afterwards.
 * @throws LabError, and the errors of `node:fs`
 */
export async function copyOutOfNode(
  endpoint: CopyEndpoint,
  path: string,
  target: LocalCopyTarget,
  signal: AbortSignal,
): Promise<void> {
  let resumeProgramOutput = () => {};
  // Object mode passes each chunk on as it is, instead of concatenating the chunks.
  const output = new Readable({ objectMode: true, signal, read: () => resumeProgramOutput() });
  // Avoid an unhandled `error` event. The `for await` loop below receives the error too.
  output.on('error', () => undefined);
  const program = await startCopyProgram(endpoint, 'send-files', [path], (attachedProcess) => {
    resumeProgramOutput = () => attachedProcess.resume();
    attachedProcess.onData((bytes) => {
      if (!output.destroyed && !output.push(bytes)) attachedProcess.pause();
    });
  });
  // Ends the stream after the output that is still buffered.
  const endOutput = () => void output.push(null);
  program.completion.then(endOutput, endOutput);
  const pendingFrames: [type: string, number: number, content: Buffer][] = [];
  // The second argument is the type of the frames that carry a file's bytes. These may be delivered in pieces.
  const reader = new FrameReader((...frame) => pendingFrames.push(frame), 'B');
  try {
    for await (const chunk of output as AsyncIterable<Uint8Array>) {
      const nonFrameOutput = reader.feed(chunk);
      for (const frame of pendingFrames.splice(0)) {
        signal.throwIfAborted();
        await target.receiveFrame(...frame);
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
    await Promise.all([program.stop(), target.close()]);
  }
}
