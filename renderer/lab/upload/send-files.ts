import { LabError } from '../../../shared/errors.ts';
import { uploadLimits, type UploadStart } from '../../../shared/model/upload.ts';
import type { Client } from '../../../shared/rpc/client.ts';
import { toBase64 } from '../../lib/base64.ts';
import type { Picked } from '../../lib/picked-files.ts';
import { labWords } from '../words.ts';

interface Sending {
  /** Called with the bytes that the node has got so far. */
  onProgress(bytes: number): void;
  /** Called when all has arrived. From then on, it cannot be cancelled. */
  onArrived(): void;
  readonly signal: AbortSignal;
}

/** Copies files into a node, with one part of one file in memory at a time. @throws LabError */
export async function sendFiles(
  client: Client,
  target: UploadStart,
  picked: readonly Picked[],
  sending: Sending,
): Promise<void> {
  const { id } = await client.call('upload.start', target);
  let sent = 0;
  try {
    for (const { path, file } of picked) {
      let at = 0;
      do {
        const bytes = file === null ? new Uint8Array() : await partOf(file, path, at);
        const begins = at === 0 ? { entry: { path, size: file?.size ?? null } } : {};
        await client.call('upload.write', { id, ...begins, base64: toBase64(bytes) }, sending.signal);
        at += uploadLimits.chunkBytes;
        sending.onProgress((sent += bytes.length));
      } while (at < (file?.size ?? 0));
    }
    sending.signal.throwIfAborted();
  } catch (error) {
    // If the backend does not get this, it ends the upload at its time limit.
    client.call('upload.cancel', { id }).catch(() => undefined);
    throw error;
  }
  sending.onArrived();
  await client.call('upload.end', { id });
}

/** The chunk of a file that begins at a byte. @param path for the message @throws LabError 'input/invalid' */
export async function partOf(file: File, path: string, from: number): Promise<Uint8Array> {
  try {
    return new Uint8Array(await file.slice(from, from + uploadLimits.chunkBytes).arrayBuffer());
  } catch (cause) {
    throw new LabError('input/invalid', labWords.upload.unreadable(path), { cause });
  }
}
