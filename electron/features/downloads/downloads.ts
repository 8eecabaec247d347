import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { DownloadPart, DownloadRequest, OpenedDownload } from '../../../shared/model/download.ts';
import { uploadLimits } from '../../../shared/model/upload.ts';
import type { CopyEndpoint } from '../../engines/nodes/copy-program.ts';
import { createInvalidCopyError, readCopyFrames } from '../../engines/nodes/outbound-copy.ts';
import { requireRunningNode } from '../../engines/nodes/running-node.ts';
import { readCopyEntries } from './copy-entries.ts';
import { packFolder } from './pack-folder.ts';

/**
 * How long a download may make no progress, whether the node is stalled or the page is gone. The user may meanwhile be
 * choosing where to save it. The program in the node gives up after the same time.
 */
const idleTimeoutMs = 10 * 60_000;
/** The most remarks that are kept. A folder such as `/dev` has one for nearly every entry. */
const maxRemarks = 100;

interface Download {
  /** Stops the program in the node. */
  stop(): Promise<void>;
  readonly idleTimer: NodeJS.Timeout;
  readonly remarks: string[];
  omittedRemarkCount: number;
  /** Null until the node has said whether it sends a file or a folder. */
  parts: AsyncIterator<Buffer> | null;
}

/**
 * Streams files and folders out of nodes to the user interface, which calls `open`, then `read` for each part, and
 * `close`. Nothing is written to the backend's disk, and the node only sends as fast as the parts are read.
 */
export class Downloads {
  readonly #downloadsById = new Map<string, Download>();

  constructor(private readonly engine: CopyEndpoint['engine']) {}

  /** Starts a download. @throws LabError 'input/unknown' | 'node/not-running' | 'command/failed' */
  async open({ lab, node, path }: DownloadRequest, signal: AbortSignal): Promise<OpenedDownload> {
    const endpoint = { engine: this.engine, node: await requireRunningNode(this.engine, lab, node) };
    const id = randomUUID();
    const aborter = new AbortController();
    const frames = readCopyFrames(endpoint, path, aborter.signal, { announcesSizes: true });
    const download: Download = {
      stop: async () => {
        aborter.abort();
        await frames.return();
      },
      idleTimer: setTimeout(() => void this.close(id), idleTimeoutMs).unref(),
      remarks: [],
      omittedRemarkCount: 0,
      parts: null,
    };
    this.#downloadsById.set(id, download);
    const entries = readCopyEntries(frames, (remark) => {
      if (download.remarks.length < maxRemarks) download.remarks.push(remark);
      else download.omittedRemarkCount++;
    });
    return this.#runStep(id, signal, async () => {
      const { done, value: root } = await entries.next();
      if (done === true) throw createInvalidCopyError('no file');
      const name = posix.basename(posix.resolve(path)) || node;
      download.parts = splitIntoParts(root.type === 'file' ? root.content : packFolder(name, root, entries));
      return root.type === 'file'
        ? { id, fileName: name, bytes: root.bytes }
        : { id, fileName: `${name}.tar`, bytes: null };
    });
  }

  /** Returns the next part of a download. @throws LabError, which closes the download */
  read(id: string, signal: AbortSignal): Promise<DownloadPart> {
    return this.#runStep(id, signal, async (download) => {
      const next = await download.parts?.next();
      if (next !== undefined && next.done !== true) return { base64: next.value.toString('base64') };
      const { remarks, omittedRemarkCount } = download;
      return {
        base64: null,
        remarks: omittedRemarkCount === 0 ? remarks : [...remarks, `And ${omittedRemarkCount} more.`],
      };
    });
  }

  /** Ends a download, whether or not it is complete. Does nothing if it has already ended. */
  async close(id: string): Promise<void> {
    const download = this.#downloadsById.get(id);
    this.#downloadsById.delete(id);
    clearTimeout(download?.idleTimer);
    await download?.stop();
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#downloadsById.keys()].map((id) => this.close(id)));
  }

  /** Runs one call on a download, and restarts its idle timer. A failure or an abort closes the download. */
  async #runStep<T>(id: string, signal: AbortSignal, step: (download: Download) => Promise<T>): Promise<T> {
    const download = this.#downloadsById.get(id);
    if (download === undefined) throw createInterruptedError();
    const close = () => void this.close(id);
    signal.addEventListener('abort', close);
    download.idleTimer.refresh();
    try {
      signal.throwIfAborted();
      return await step(download);
    } catch (error) {
      // A download that the idle timer has closed fails with an abort, which the user has not asked for.
      const wasInterrupted = !this.#downloadsById.has(id) && !signal.aborted;
      await this.close(id);
      throw wasInterrupted ? createInterruptedError() : error;
    } finally {
      signal.removeEventListener('abort', close);
    }
  }
}

const createInterruptedError = () => new LabError('input/unknown', 'The copy was interrupted.', { fix: 'Try again.' });

/** Regroups chunks into parts of `partBytes`, because each part costs a round trip to the page. */
async function* splitIntoParts(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const { partBytes } = uploadLimits;
  let part = Buffer.alloc(partBytes);
  let filledBytes = 0;
  for await (const chunk of chunks)
    for (let offset = 0; offset < chunk.length;) {
      const copiedBytes = chunk.copy(part, filledBytes, offset);
      offset += copiedBytes;
      filledBytes += copiedBytes;
      if (filledBytes < partBytes) continue;
      yield part;
      part = Buffer.alloc(partBytes);
      filledBytes = 0;
    }
  if (filledBytes > 0) yield part.subarray(0, filledBytes);
}
