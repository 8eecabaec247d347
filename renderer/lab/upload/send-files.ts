import { LabError } from '../../../shared/errors.ts';
import { uploadLimits, type UploadStart } from '../../../shared/model/upload.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { toBase64 } from '../../lib/base64.ts';
import type { PickedEntry } from '../../lib/picked-files.ts';
import { labWords } from '../words.ts';

interface UploadCallbacks {
  /** Called with the number of bytes that the node has received so far. */
  onProgress(bytes: number): void;
  /** Called when all data has arrived. From then on, the upload cannot be cancelled. */
  onAllDataSent(): void;
  readonly signal: AbortSignal;
}

/** Uploads files into a node in chunks, with only one chunk in memory at a time. @throws LabError */
export async function sendFiles(
  client: BackendClient,
  target: UploadStart,
  entries: readonly PickedEntry[],
  callbacks: UploadCallbacks,
): Promise<void> {
  const { id } = await client.call('upload.start', target);
  let sentBytes = 0;
  try {
    for (const { path, file } of entries) {
      let offset = 0;
      // A folder has no `file`. Like an empty file, it is sent as one empty chunk.
      do {
        const bytes = file === null ? new Uint8Array() : await readFileChunk(file, path, offset);
        // Only an entry's first chunk has its path and size. A size of null marks a folder.
        const entryHeader = offset === 0 ? { entry: { path, size: file?.size ?? null } } : {};
        await client.call('upload.write', { id, ...entryHeader, base64: toBase64(bytes) }, callbacks.signal);
        offset += uploadLimits.partBytes;
        sentBytes += bytes.length;
        callbacks.onProgress(sentBytes);
      } while (offset < (file?.size ?? 0));
    }
    callbacks.signal.throwIfAborted();
  } catch (error) {
    // Ignore a failure to cancel: the backend then ends the upload when it times out.
    client.call('upload.cancel', { id }).catch(() => undefined);
    throw error;
  }
  callbacks.onAllDataSent();
  await client.call('upload.end', { id });
}

/**
 * Reads the chunk of a file that starts at this byte offset.
 * @param path the file's path, for the error message
 * @throws LabError 'input/invalid' if the file cannot be read
 */
export async function readFileChunk(file: File, path: string, offset: number): Promise<Uint8Array> {
  try {
    return new Uint8Array(await file.slice(offset, offset + uploadLimits.partBytes).arrayBuffer());
  } catch (cause) {
    throw new LabError('input/invalid', labWords.upload.unreadableFile(path), { cause });
  }
}
