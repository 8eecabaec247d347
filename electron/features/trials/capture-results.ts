import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { captureLimits, type FilePart } from '../../../shared/model/capture.ts';
import { resultKinds } from '../../../shared/model/result.ts';
import { captureNotes, placeAndFilter } from '../../../shared/text/capture-words.ts';
import { StateFile } from '../../lib/state/state-file.ts';
import { fileName, removeOthers, type Results } from './results.ts';
import type { CaptureStore } from '../captures/capture-store.ts';

/** Bytes of a file in one response. */
const partSize = 2 ** 20;
const mostConversations = 200;

/** The captures in Results. Only the newest keep their packets, since each can have 50 MB. */
export class CaptureResults {
  readonly #folder: string;

  /** @param state the state folder */
  constructor(
    state: string,
    private readonly results: Results,
  ) {
    this.#folder = join(state, 'results', 'packets');
  }

  /** @throws Error of the file system */
  async keep(lab: string, capture: Pick<CaptureStore, 'view' | 'startedAt' | 'wholeFile'>): Promise<void> {
    const { view, startedAt: at } = capture;
    const { packets, bytes, request, end, conversations } = view;
    const words = { place: placeAndFilter(request), notes: captureNotes(view) };
    const figures = { lab, at, packets, bytes, hasFailed: end?.reason === 'failed', ...words };
    const { idOf } = resultKinds.capture;
    await this.results.keep('capture', figures, { traffic: conversations.slice(0, mostConversations) });
    await new StateFile(this.#pathOf(idOf(figures))).write(capture.wholeFile);
    const newest = () => this.results.lines.capture.list().slice(0, captureLimits.files);
    await removeOthers(this.#folder, () => newest().map((one) => fileName(idOf(one))), '.pcap');
  }

  /**
   * @param from in bytes
   * @throws LabError 'input/unknown' if its packets are no longer kept, Error of the file system
   */
  async file(id: string, from: number): Promise<FilePart> {
    const file = await open(this.#pathOf(id)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      const fix = `Only the last ${captureLimits.files} captures keep theirs.`;
      throw new LabError('input/unknown', 'The packets of this capture are gone.', { field: 'id', fix });
    });
    try {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(partSize), 0, partSize, from);
      return { base64: buffer.toString('base64', 0, bytesRead), next: bytesRead < partSize ? null : from + partSize };
    } finally {
      await file.close();
    }
  }

  #pathOf(id: string): string {
    return join(this.#folder, `${fileName(id)}.pcap`);
  }
}
