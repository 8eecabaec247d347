import type { PcapChunk } from '../../shared/model/capture.ts';
import { fromBase64 } from './base64.ts';
import { saveText } from './save-text.ts';

/**
 * Fetches a pcap file from the backend part by part, and saves it as a download.
 * @param name the file name without an extension
 * @throws the errors of `fetchPart`
 */
export async function savePcap(name: string, fetchPart: (from: number) => Promise<PcapChunk>): Promise<void> {
  const parts: Uint8Array<ArrayBuffer>[] = [];
  for (let from: number | null = 0; from !== null;) {
    const part: PcapChunk = await fetchPart(from);
    parts.push(fromBase64(part.base64));
    from = part.next;
  }
  saveText(`${name}.pcap`, new Blob(parts), 'application/vnd.tcpdump.pcap');
}
