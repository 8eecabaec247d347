import type { FilePart } from '../../shared/model/capture.ts';
import { fromBase64 } from './base64.ts';
import { saveText } from './save-text.ts';

/** Fetches a pcap file part by part, and saves it. @param name without an extension @throws what `partAt` throws */
export async function savePcap(name: string, partAt: (from: number) => Promise<FilePart>): Promise<void> {
  const parts: Uint8Array<ArrayBuffer>[] = [];
  for (let from: number | null = 0; from !== null;) {
    const part: FilePart = await partAt(from);
    parts.push(fromBase64(part.base64));
    from = part.next;
  }
  saveText(`${name}.pcap`, new Blob(parts), 'application/vnd.tcpdump.pcap');
}
