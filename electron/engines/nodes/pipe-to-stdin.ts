import type { AttachedProcess } from '../node-access.ts';

/**
 * Pipes a stream into the stdin of a command in a node, with backpressure.
 * @param onError called if the stream fails. The default closes the command's stdin
 */
export function pipeToStdin(
  source: NodeJS.ReadableStream,
  attached: Pick<AttachedProcess, 'write' | 'endInput'>,
  onError: (error: Error) => void = () => attached.endInput(),
): void {
  source.on('data', (bytes: Buffer) => {
    source.pause();
    attached.write(bytes, () => source.resume());
  });
  source.on('end', () => attached.endInput());
  source.on('error', onError);
}
