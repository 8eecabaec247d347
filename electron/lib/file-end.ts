import { LabError } from '../../shared/errors.ts';

/** The last bytes of a file. */
export interface FileTail {
  /** The size of the whole file, in bytes. */
  readonly fileSize: number;
  readonly bytes: Uint8Array;
}

/** The size of the largest file in a node that is loaded as a whole. */
export const maxWholeFileBytes = 64 * 2 ** 20;

/** Reads a stream to its end, and returns its last `maxBytes`. It never holds much more than that in memory. */
export async function readStreamTail(stream: AsyncIterable<Uint8Array>, maxBytes: number): Promise<FileTail> {
  const chunks: Uint8Array[] = [];
  let [size, retainedBytes] = [0, 0];
  for await (const chunk of stream) {
    chunks.push(chunk);
    size += chunk.length;
    retainedBytes += chunk.length;
    while (chunks[0] !== undefined && retainedBytes - chunks[0].length >= maxBytes)
      retainedBytes -= chunks.shift()?.length ?? 0;
  }
  return { fileSize: size, bytes: Buffer.concat(chunks).subarray(Math.max(0, retainedBytes - maxBytes)) };
}

/**
 * Returns the contents of a file that was read with {@link maxWholeFileBytes} as the limit, or null if it does not
 * exist.
 * @throws LabError 'source/unreadable' if it was larger, so that its beginning is missing
 */
export function requireWholeFile(tail: FileTail | null, path: string): Uint8Array | null {
  if (tail === null) return null;
  const isWhole = tail.fileSize === tail.bytes.length;
  if (isWhole) return tail.bytes;
  throw createFileTooLargeError(path);
}

/** Creates the error for a file above {@link maxWholeFileBytes}. */
export const createFileTooLargeError = (path: string): LabError =>
  new LabError(
    'source/unreadable',
    `${path} is too large to be loaded: it has more than ${maxWholeFileBytes / 2 ** 20} MiB.`,
  );
