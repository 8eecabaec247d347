import type { Attached } from '../../engines/node-access.ts';

/** Copies a command's output to streams, and pauses the command while a reader is slow. */
export function passOutput(
  attached: Attached,
  stdout: NodeJS.WritableStream,
  stderr: NodeJS.WritableStream | null,
): void {
  const slow = new Set<NodeJS.WritableStream>();
  const passTo = (stream: NodeJS.WritableStream) => (bytes: Uint8Array) => {
    // Data that was already read still arrives after a pause.
    if (stream.write(bytes) || slow.has(stream)) return;
    slow.add(stream);
    attached.pause();
    stream.once('drain', () => {
      slow.delete(stream);
      if (slow.size === 0) attached.resume();
    });
  };
  attached.onData(passTo(stdout));
  if (stderr) attached.onError(passTo(stderr));
}
