import type { AttachedProcess } from '../../engines/node-access.ts';

/**
 * Copies the output of a command in a node to local streams, with backpressure: the command is paused while a reader is
 * slow.
 * @param onOutput also gets each piece of the output
 */
export function pipeCommandOutput(
  attached: AttachedProcess,
  stdout: NodeJS.WritableStream,
  stderr: NodeJS.WritableStream | null,
  onOutput?: (bytes: Uint8Array, stream: 'stdout' | 'stderr') => void,
): void {
  const blockedStreams = new Set<NodeJS.WritableStream>();
  const passTo = (stream: NodeJS.WritableStream) => (bytes: Uint8Array) => {
    // Data that was already read still arrives after a pause, so the stream may be waiting for `drain` already.
    const canTakeMore = stream.write(bytes);
    if (canTakeMore || blockedStreams.has(stream)) return;
    blockedStreams.add(stream);
    attached.pause();
    stream.once('drain', () => {
      blockedStreams.delete(stream);
      if (blockedStreams.size === 0) attached.resume();
    });
  };
  const passToStdout = passTo(stdout);
  attached.onData((bytes) => {
    onOutput?.(bytes, 'stdout');
    passToStdout(bytes);
  });
  if (stderr === null) return;
  const passToStderr = passTo(stderr);
  attached.onStderr((bytes) => {
    onOutput?.(bytes, 'stderr');
    passToStderr(bytes);
  });
}
