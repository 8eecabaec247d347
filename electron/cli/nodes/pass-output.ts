import type { AttachedProcess } from '../../engines/node-access.ts';

/**
 * Copies the output of a command in a node to local streams, with backpressure: the command is paused while a reader is
 * slow.
 */
export function pipeCommandOutput(
  attached: AttachedProcess,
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
