import { LabError } from '../errors.ts';
import { largestDataFile } from '../model/data.ts';
import { uploadLimits } from '../model/upload.ts';
import type { CancelSignal, Client } from './rpc.ts';

/** A file of the user. */
export interface DataSource {
  readonly name: string;
  /** In bytes. */
  readonly size: number;
  /** Up to `uploadLimits.chunkBytes` of it, in Base64. */
  part(start: number): Promise<string>;
}

/**
 * Brings a file to the backend in parts that fit into a frame, for as long as `use` needs it.
 * @param use gets the id for `data.preview` and `data.load` @throws LabError
 */
export async function withSentFile<T>(
  client: Pick<Client, 'call'>,
  file: DataSource,
  use: (id: string) => Promise<T>,
  signal?: CancelSignal,
): Promise<T> {
  if (file.size > largestDataFile) throw tooLargeToLoad(file.name);
  const { chunkBytes } = uploadLimits;
  const { id } = await client.call('data.send', { base64: await file.part(0) }, signal);
  try {
    for (let at = chunkBytes; at < file.size; at += chunkBytes)
      await client.call('data.send', { id, base64: await file.part(at) }, signal);
    return await use(id);
  } finally {
    // If the backend does not get this, it forgets the file at its time limit.
    client.call('data.discard', { id }).catch(() => undefined);
  }
}

/** The refusal of a file above {@link largestDataFile}. */
export const tooLargeToLoad = (name: string): LabError =>
  new LabError('input/invalid', `${name} is larger than ${largestDataFile / 2 ** 20} MiB. Nothing was changed.`, {
    field: 'file',
  });
