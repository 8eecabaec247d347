import { Readable } from 'node:stream';
import { FrameReader } from '../../engines/commands/frames.ts';
import { startCopyProgram, type CopyEndpoint } from '../../engines/nodes/copy-program.ts';
import { createInvalidCopyError, type LocalCopyTarget } from './copy-target.ts';

/**
 * Copies a file or a folder out of a node for `quorate cp`: runs the `send-files` program there, and passes its frames
 * to `target`, which it closes afterwards.
 * @throws LabError, and the errors of `node:fs`
 */
export async function copyOutOfNode(
  place: CopyEndpoint,
  path: string,
  target: LocalCopyTarget,
  signal: AbortSignal,
): Promise<void> {
  let resume = () => {};
  // In object mode the stream does not concatenate the chunks.
  const output = new Readable({ objectMode: true, signal, read: () => resume() });
  // The `for await` loop below receives the error.
  output.on('error', () => undefined);
  const program = await startCopyProgram(place, 'send-files', [path], (attached) => {
    resume = () => attached.resume();
    attached.onData((bytes) => {
      if (!output.destroyed && !output.push(bytes)) attached.pause();
    });
  });
  // Ends the stream after the output that is still buffered.
  const endOutput = () => void output.push(null);
  program.ended.then(endOutput, endOutput);
  const frames: [type: string, number: number, content: Buffer][] = [];
  const reader = new FrameReader((...frame) => frames.push(frame), 'B');
  try {
    for await (const chunk of output as AsyncIterable<Uint8Array>) {
      const nonFrameOutput = reader.feed(chunk);
      for (const frame of frames.splice(0)) {
        signal.throwIfAborted();
        await target.receiveFrame(...frame);
        if (frame[0] === 'E') return;
      }
      // If the engine cannot start the program, it sends its error message instead.
      if (nonFrameOutput !== null) throw createInvalidCopyError(JSON.stringify(nonFrameOutput.slice(0, 200)));
    }
    await program.ended;
    throw createInvalidCopyError('only a part');
  } finally {
    await Promise.all([program.stop(), target.close()]);
  }
}
