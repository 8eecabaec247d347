import { LabError } from '../../../shared/errors.ts';
import { FrameReader } from '../commands/frames.ts';
import { copyFrame } from './copy-frames.ts';
import { startCopyProgram, type CopyPlace, type CopyProgram } from './copy-program.ts';

/** Where a copy goes in a node. */
export interface CopyTarget {
  readonly path: string;
  /** The name of the copy if the path is a folder; `.` for that folder itself. */
  readonly name: string;
  /** Names in the copy that must not exist in the node when all has arrived. */
  readonly fresh?: readonly string[];
}

/**
 * Docker answers nothing about a node while it writes a file into it, so a large file goes in parts of `least` to
 * `most` bytes, each meant to take `time` milliseconds. Only the first one need not be copied again in the node, so it
 * is larger where the engine is on this kernel.
 */
const parts = {
  time: 1000,
  least: 32 * 2 ** 20,
  most: 256 * 2 ** 20,
  first: (process.platform === 'linux' ? 1024 : 128) * 2 ** 20,
};

/** Files on their way to `resources/node-programs/receive-files.pl`. Nothing changes in the node before {@link end}. */
export class CopyIn {
  #state: 'starting' | 'reading' | 'over' = 'starting';
  /** Ends the wait for the node. */
  #wake = () => {};
  #program!: CopyProgram;

  readonly #cancelling = new AbortController();
  /** The answer to the last `W`. */
  #where: string | null = null;

  private constructor(private readonly place: CopyPlace) {}

  /** @throws LabError 'node/not-running' | 'engine/*' */
  static async start(place: CopyPlace, { path, name, fresh = [] }: CopyTarget): Promise<CopyIn> {
    const copy = new CopyIn(place);
    copy.#program = await startCopyProgram(place, 'receive-files', [path, name, ...fresh], (attached) => {
      const reader = new FrameReader((type, _id, content) => {
        if (type === 'X') attached.endInput();
        if (type === 'W') copy.#where = content.toString();
        copy.#change(type === 'X' ? 'over' : 'reading');
      });
      attached.onData((bytes) => reader.feed(bytes));
      attached.onEnd(() => copy.#change('over'));
    });
    return copy;
  }

  /**
   * Sends frames (`copy-frames.ts`), and resolves when the node has room for more. One call at a time.
   * @throws LabError
   */
  async send(frames: Uint8Array): Promise<void> {
    await this.#needReader();
    await this.#write(frames);
    await this.#needReader();
  }

  /**
   * Has the engine write as much of the file that was just begun as it can, which is faster than frames.
   * @param read the bytes of a range @returns how many bytes have arrived. The rest must be sent @throws LabError
   */
  async sendLarge(size: number, read: (start: number, end: number) => Iterable<Uint8Array>): Promise<number> {
    const [, uid, gid, mode, folder] =
      (size >= parts.least && /^(\d+) (\d+) (\d+) (.+)$/s.exec(await this.#ask())) || [];
    if (folder === undefined) return 0;
    const { engine, node } = this.place;
    let at = 0;
    for (let most = parts.first; at < size;) {
      const [length, began, path] = [Math.min(most, size - at), Date.now(), `${folder}/part-${at}`];
      const file = {
        path,
        mode: Number(mode),
        uid: Number(uid),
        gid: Number(gid),
        size: length,
        content: read(at, at + length),
      };
      // If the disk is full or the node is gone, the frames will fail too, and say why.
      const isThere = await engine.copyLargeInto(node.id, file, this.#cancelling.signal).catch(() => false);
      most = Math.min(parts.most, Math.max(parts.least, Math.floor((length * parts.time) / (Date.now() - began + 1))));
      // The node appends one part while the next one arrives. This waits for the one before.
      await this.#ask();
      await this.send(copyFrame('A', isThere ? length : 0, Buffer.from(path)));
      if (!isThere) break;
      at += length;
    }
    return at;
  }

  /** Resolves when the files are in their place. @throws LabError */
  async end(): Promise<void> {
    await this.#needReader();
    await this.#write(copyFrame('E'));
    await this.#program.ended;
  }

  /** The node removes what has arrived. Never fails. */
  cancel(): Promise<void> {
    this.#change('over');
    return this.#program.stop();
  }

  /** Waits for the start of the program. @throws LabError if it has ended */
  async #needReader(): Promise<void> {
    if (this.#state === 'starting') await new Promise<void>((go) => (this.#wake = go));
    if (this.#state !== 'over') return;
    await this.#program.ended;
    throw new LabError('command/failed', 'The copy has ended early.');
  }

  async #ask(): Promise<string> {
    this.#where = null;
    await this.send(copyFrame('W'));
    while (this.#where === null) {
      if (this.#state !== 'over') await new Promise<void>((answered) => (this.#wake = answered));
      await this.#needReader();
    }
    return this.#where;
  }

  #write(bytes: Uint8Array): Promise<void> {
    return new Promise((sent) => {
      this.#wake = sent;
      if (bytes.length === 0 || this.#state === 'over') sent();
      else this.#program.attached.write(bytes, sent);
    });
  }

  #change(state: 'reading' | 'over'): void {
    if (this.#state !== 'over') this.#state = state;
    if (state === 'over') this.#cancelling.abort();
    this.#wake();
  }
}
