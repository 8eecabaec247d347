import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { captureLimits, type PcapChunk } from '../../../shared/model/capture.ts';
import { resultKinds } from '../../../shared/model/result.ts';
import { formatCaptureNotes, describeCaptureRequest } from '../../../shared/text/capture-text.ts';
import { StateFile } from '../../lib/state/state-file.ts';
import { toSafeFileName, removeUnlistedFiles, type Results } from './results.ts';
import type { CaptureStore } from '../captures/capture-store.ts';

/** The maximum number of bytes of a pcap file in one response. */
const chunkBytes = 2 ** 20;
const maxConversations = 200;
const maxPcapFiles = captureLimits.files;

/**
 * Stores finished packet captures for the Results screen. Only the newest captures retain their pcap file, since each
 * can be 50 MB.
 */
export class CaptureResults {
  readonly #folder: string;

  constructor(
    stateFolder: string,
    private readonly results: Results,
  ) {
    this.#folder = join(stateFolder, 'results', 'packets');
  }

  /**
   * Stores a capture's summary and pcap file, and deletes the pcap files of the oldest captures.
   * @throws Error of the file system
   */
  async store(lab: string, capture: Pick<CaptureStore, 'view' | 'startedAt' | 'wholeFile'>): Promise<void> {
    const { view, startedAt } = capture;
    const { packets, bytes, request, end, conversations } = view;
    const texts = { place: describeCaptureRequest(request), notes: formatCaptureNotes(view) };
    const summary = { lab, at: startedAt, packets, bytes, hasFailed: end?.reason === 'failed', ...texts };
    const { buildId } = resultKinds.capture;
    await this.results.store('capture', summary, { traffic: conversations.slice(0, maxConversations) });
    await new StateFile(this.#getPcapPath(buildId(summary))).write(capture.wholeFile);
    const listNewestCaptures = () => this.results.figuresByKind.capture.list().slice(0, maxPcapFiles);
    await removeUnlistedFiles(
      this.#folder,
      () => listNewestCaptures().map((one) => toSafeFileName(buildId(one))),
      '.pcap',
    );
  }

  /**
   * Reads one chunk of a stored pcap file.
   * @throws LabError 'input/unknown' if the pcap file was deleted, Error of the file system
   */
  async readChunk(id: string, offsetBytes: number): Promise<PcapChunk> {
    const file = await open(this.#getPcapPath(id)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      const fix = `Only the last ${maxPcapFiles} captures keep theirs.`;
      throw new LabError('input/unknown', 'The packets of this capture are gone.', { field: 'id', fix });
    });
    try {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(chunkBytes), 0, chunkBytes, offsetBytes);
      const isLastChunk = bytesRead < chunkBytes;
      return {
        base64: buffer.toString('base64', 0, bytesRead),
        nextCursor: isLastChunk ? null : offsetBytes + chunkBytes,
      };
    } finally {
      await file.close();
    }
  }

  #getPcapPath(id: string): string {
    return join(this.#folder, `${toSafeFileName(id)}.pcap`);
  }
}
