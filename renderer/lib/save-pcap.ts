import type { PcapChunk } from '../../shared/model/capture.ts';
import { fromBase64 } from './base64.ts';
import { saveAsDownload } from './save-as-file.ts';

/**
 * Fetches a pcap file from the backend chunk by chunk, and saves it as a download.
 * @param name the file name without an extension
 * @param fetchChunk fetches the chunk at a cursor, which starts at 0. Each chunk has the cursor of the next one, or
 *   null
 * @throws the errors of `fetchChunk`
 */
export async function savePcap(name: string, fetchChunk: (cursor: number) => Promise<PcapChunk>): Promise<void> {
  const chunkBytes: Uint8Array<ArrayBuffer>[] = [];
  for (let cursor: number | null = 0; cursor !== null;) {
    const chunk: PcapChunk = await fetchChunk(cursor);
    chunkBytes.push(fromBase64(chunk.base64));
    cursor = chunk.nextCursor;
  }
  saveAsDownload(`${name}.pcap`, new Blob(chunkBytes), 'application/vnd.tcpdump.pcap');
}
