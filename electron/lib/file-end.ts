import { LabError } from '../../shared/errors.ts';

/** The last bytes of a file. */
export interface FileEnd {
  /** Of the whole file. */
  readonly size: number;
  readonly bytes: Uint8Array;
}

/** Bytes of the largest file of a node that is loaded as a whole. */
export const wholeFileLimit = 64 * 2 ** 20;

/** Reads a stream to its end, and never holds much more than its last `most` bytes. */
export async function keepEnd(stream: AsyncIterable<Uint8Array>, most: number): Promise<FileEnd> {
  const chunks: Uint8Array[] = [];
  let [size, kept] = [0, 0];
  for await (const chunk of stream) {
    chunks.push(chunk);
    size += chunk.length;
    kept += chunk.length;
    while (chunks[0] !== undefined && kept - chunks[0].length >= most) kept -= chunks.shift()?.length ?? 0;
  }
  return { size, bytes: Buffer.concat(chunks).subarray(Math.max(0, kept - most)) };
}

/**
 * The contents of a file that was read with {@link wholeFileLimit}.
 * @throws LabError 'source/unreadable' if its beginning is missing
 */
export function wholeFile(end: FileEnd | null, path: string): Uint8Array | null {
  if (end === null || end.size === end.bytes.length) return end?.bytes ?? null;
  throw tooLarge(path);
}

/** The error for a file above {@link wholeFileLimit}. */
export const tooLarge = (path: string): LabError =>
  new LabError(
    'source/unreadable',
    `${path} is too large to be loaded: it has more than ${wholeFileLimit / 2 ** 20} MiB.`,
  );
