import { LabError } from '../../../shared/errors.ts';
import { FrameReader } from '../commands/frames.ts';
import { encodeCopyFrame } from './copy-frames.ts';
import { startCopyProgram, type CopyEndpoint, type CopyProgram } from './copy-program.ts';

/** The destination of a copy in a node. */
export interface CopyTarget {
  readonly path: string;
  /** The name that the copy gets if `path` is a folder; `.` to copy into that folder itself. */
  readonly name: string;
  /** Names of copied entries that must not already exist in the node when the transfer completes. */
  readonly mustNotExist?: readonly string[];
}

/**
 * How a large file is split into parts for upload through the engine. Docker responds to no other request about a node
 * while it writes a file into it, so each part is sized to take about `targetMs`, within `minBytes` and `maxBytes`.
 * The first part has a fixed size, which can exceed that maximum, because every further part costs an extra copy in the
 * node. It is larger on Linux, where the engine runs without a virtual machine.
 */
const partSizing = {
  targetMs: 1000,
  minBytes: 32 * 2 ** 20,
  maxBytes: 256 * 2 ** 20,
  firstBytes: (process.platform === 'linux' ? 1024 : 128) * 2 ** 20,
};

const frameTypes = {
  /** Both the request for the upload location, and the node's response. */
  uploadLocation: 'W',
  appendPart: 'A',
  end: 'E',
  /** Sent by the program when it has failed. It then only waits for the end of its input, and exits. */
  noMoreInput: 'X',
} as const;

/**
 * A transfer of files into a node, where `resources/node-programs/receive-files.pl` receives them. The destination is
 * not changed until {@link end}.
 * Files normally travel as frames over the program's stdin (`send`). A large file can instead be uploaded in parts
 * through the engine (`uploadStartIfLarge`), and the program then appends each part.
 */
export class InboundCopy {
  /** `starting` until the node's first frame; `over` once the program refuses input, exits or is cancelled. */
  #state: 'starting' | 'reading' | 'over' = 'starting';
  /**
   * Ends the pending wait, of which there is at most one. It is called for each frame from the node, and when the copy
   * is over.
   */
  #resolvePendingWait = () => {};
  #program!: CopyProgram;

  readonly #uploadAbort = new AbortController();
  /** Where to upload parts: the node's response to the last location request. */
  #uploadLocation: string | null = null;

  private constructor(private readonly endpoint: CopyEndpoint) {}

  /** Starts the receiving program in the node. @throws LabError 'node/not-running' | 'engine/*' */
  static async start(endpoint: CopyEndpoint, { path, name, mustNotExist = [] }: CopyTarget): Promise<InboundCopy> {
    const copy = new InboundCopy(endpoint);
    copy.#program = await startCopyProgram(endpoint, 'receive-files', [path, name, ...mustNotExist], (attached) => {
      const reader = new FrameReader((type, _id, content) => {
        if (type === frameTypes.noMoreInput) attached.endInput();
        if (type === frameTypes.uploadLocation) copy.#uploadLocation = content.toString();
        copy.#setState(type === frameTypes.noMoreInput ? 'over' : 'reading');
      });
      attached.onData((bytes) => reader.feed(bytes));
      attached.onEnd(() => copy.#setState('over'));
    });
    return copy;
  }

  /**
   * Sends frames (`copy-frames.ts`), and resolves when the node can accept more. Calls must not overlap.
   * @throws LabError
   */
  async send(frames: Uint8Array): Promise<void> {
    await this.#requireReceiver();
    await this.#write(frames);
    // The write also resolves if the program fails meanwhile, so check again.
    await this.#requireReceiver();
  }

  /**
   * Uploads as much as possible of the current file through the engine's own file API, which is faster than frames.
   * Uploads nothing if the file is small, or if the program names no location for the parts.
   * @param read returns the bytes of a range
   * @returns how many bytes from the start of the file were transferred. The caller must send the rest as frames
   * @throws LabError
   */
  async uploadStartIfLarge(size: number, read: (start: number, end: number) => Iterable<Uint8Array>): Promise<number> {
    if (size < partSizing.minBytes) return 0;
    // The owner, group, mode and folder for the parts, e.g. `0 0 384 /path/to/folder`.
    const location = await this.#requestUploadLocation();
    const [, uid, gid, mode, folder] = /^(\d+) (\d+) (\d+) (.+)$/s.exec(location) ?? [];
    if (folder === undefined) return 0;
    const { engine, node } = this.endpoint;
    let offset = 0;
    for (let partBytes = partSizing.firstBytes; offset < size;) {
      const length = Math.min(partBytes, size - offset);
      const startedAt = Date.now();
      const path = `${folder}/part-${offset}`;
      const part = {
        path,
        mode: Number(mode),
        uid: Number(uid),
        gid: Number(gid),
        size: length,
        content: read(offset, offset + length),
      };
      // Errors are ignored here: if the disk is full or the node is gone, sending frames will fail too, with a better
      // message.
      const wasUploaded = await engine.copyLargeInto(node.id, part, this.#uploadAbort.signal).catch(() => false);
      partBytes = chooseNextPartSize(length, Date.now() - startedAt);
      // The node appends one part while the next is uploaded. It handles frames in order, so its response to any
      // request proves that it has appended the previous part. The location itself is not needed here.
      await this.#requestUploadLocation();
      // After a failed upload, length 0 tells the node to remove the remains instead of appending them.
      await this.send(encodeCopyFrame(frameTypes.appendPart, wasUploaded ? length : 0, Buffer.from(path)));
      if (!wasUploaded) break;
      offset += length;
    }
    return offset;
  }

  /** Completes the copy, and resolves when the files are at their destination. @throws LabError */
  async end(): Promise<void> {
    await this.#requireReceiver();
    await this.#write(encodeCopyFrame(frameTypes.end));
    await this.#program.completion;
  }

  /** Cancels the copy; the node removes what it has received. Never fails. */
  cancel(): Promise<void> {
    this.#setState('over');
    return this.#program.stop();
  }

  /**
   * Waits until the receiving program has started, and checks that it still reads.
   * @throws LabError if the copy is over: the program's own error if it has failed
   */
  async #requireReceiver(): Promise<void> {
    if (this.#state === 'starting') await new Promise<void>((resolve) => (this.#resolvePendingWait = resolve));
    if (this.#state !== 'over') return;
    await this.#program.completion;
    throw new LabError('command/failed', 'The copy has ended early.');
  }

  /** Asks the node where to upload parts. @throws LabError if the transfer is over before the node responds */
  async #requestUploadLocation(): Promise<string> {
    this.#uploadLocation = null;
    await this.send(encodeCopyFrame(frameTypes.uploadLocation));
    while (this.#uploadLocation === null) {
      if (this.#state !== 'over') await new Promise<void>((resolve) => (this.#resolvePendingWait = resolve));
      await this.#requireReceiver();
    }
    return this.#uploadLocation;
  }

  /** Writes to the program's stdin. Resolves when the bytes are sent, or earlier if the node sends a frame or exits. */
  #write(bytes: Uint8Array): Promise<void> {
    return new Promise((resolve) => {
      this.#resolvePendingWait = resolve;
      if (bytes.length === 0 || this.#state === 'over') resolve();
      else this.#program.attached.write(bytes, resolve);
    });
  }

  #setState(state: 'reading' | 'over'): void {
    if (this.#state !== 'over') this.#state = state;
    if (state === 'over') this.#uploadAbort.abort();
    this.#resolvePendingWait();
  }
}

/** Returns the size of a part whose upload takes about `targetMs` at the speed of the last one. */
function chooseNextPartSize(lastBytes: number, lastDurationMs: number): number {
  const bytesInTargetTime = Math.floor((lastBytes * partSizing.targetMs) / (lastDurationMs + 1));
  return Math.min(partSizing.maxBytes, Math.max(partSizing.minBytes, bytesInTargetTime));
}
