import type { Attached } from '../node-access.ts';

/**
 * Copies a stream to a command's input, as fast as the command reads it.
 * @param onError called instead of ending the input
 */
export function passInput(
  from: NodeJS.ReadableStream,
  attached: Attached,
  onError: (error: Error) => void = () => attached.endInput(),
): void {
  from.on('data', (bytes: Buffer) => {
    from.pause();
    attached.write(bytes, () => from.resume());
  });
  from.on('end', () => attached.endInput());
  from.on('error', onError);
}
