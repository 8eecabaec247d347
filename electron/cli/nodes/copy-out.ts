import { Readable } from 'node:stream';
import { FrameReader } from '../../engines/commands/frames.ts';
import { startCopyProgram, type CopyPlace } from '../../engines/nodes/copy-program.ts';
import { notACopy, type LocalTarget } from './copy-target.ts';

/** Passes a file or a folder of a node to a target, which it closes. @throws LabError, and the errors of `node:fs` */
export async function copyOut(place: CopyPlace, path: string, target: LocalTarget, signal: AbortSignal): Promise<void> {
  let resume = () => {};
  // As objects, the chunks are not joined.
  const output = new Readable({ objectMode: true, signal, read: () => resume() });
  // The loop gets the error.
  output.on('error', () => undefined);
  const program = await startCopyProgram(place, 'send-files', [path], (attached) => {
    resume = () => attached.resume();
    attached.onData((bytes) => {
      if (!output.destroyed && !output.push(bytes)) attached.pause();
    });
  });
  // After the output that was buffered.
  const end = () => void output.push(null);
  program.ended.then(end, end);
  const frames: [type: string, number: number, content: Buffer][] = [];
  const reader = new FrameReader((...frame) => frames.push(frame), 'B');
  try {
    for await (const chunk of output as AsyncIterable<Uint8Array>) {
      const other = reader.feed(chunk);
      for (const frame of frames.splice(0)) {
        signal.throwIfAborted();
        await target.take(...frame);
        if (frame[0] === 'E') return;
      }
      // If the engine cannot start the program, it sends its error message instead.
      if (other !== null) throw notACopy(JSON.stringify(other.slice(0, 200)));
    }
    await program.ended;
    throw notACopy('only a part');
  } finally {
    await Promise.all([program.stop(), target.close()]);
  }
}
