import type { PcapChunk } from '../../shared/model/capture.ts';
import { saveFile } from './save-file.ts';
import type { Shell } from './shell.svelte.ts';

/**
 * Fetches a pcap file from the backend chunk by chunk, and saves it with {@link saveFile}.
 * @param name the file name without an extension
 * @param fetchChunk fetches the chunk at a cursor, which starts at 0. Each chunk has the cursor of the next one, or
 *   null
 */
export function savePcap(
  shell: Shell,
  name: string,
  fetchChunk: (cursor: number) => Promise<PcapChunk>,
): Promise<void> {
  async function* readParts(): AsyncGenerator<string> {
    for (let cursor: number | null = 0; cursor !== null;) {
      const chunk: PcapChunk = await fetchChunk(cursor);
      yield chunk.base64;
      cursor = chunk.nextCursor;
    }
  }
  return saveFile(shell, `${name}.pcap`, readParts());
}
