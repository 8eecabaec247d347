import { LabError } from '../../shared/errors.ts';
import { FrameReader } from '../engines/commands/frames.ts';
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

/** Files on their way to `resources/node-programs/receive-files.pl`. Nothing changes in the node before {@link end}. */
export class CopyIn {
  #state: 'starting' | 'reading' | 'over' = 'starting';
  /** Ends the wait for the node. */
  #wake = () => {};
  #program!: CopyProgram;

  private constructor() {}

  /** @throws LabError 'node/not-running' | 'engine/*' */
  static async start(place: CopyPlace, { path, name, fresh = [] }: CopyTarget): Promise<CopyIn> {
    const copy = new CopyIn();
    copy.#program = await startCopyProgram(place, 'receive-files', [path, name, ...fresh], (attached) => {
      const reader = new FrameReader((type) => {
        if (type !== 'H') attached.endInput();
        copy.#change(type === 'H' ? 'reading' : 'over');
      });
      attached.onData((bytes) => reader.feed(bytes));
      attached.onEnd(() => copy.#change('over'));
    });
    return copy;
  }

  /** Sends frames (`copy-frames.ts`), and resolves when the node has room for more. One call at a time. @throws LabError */
  async send(frames: Uint8Array): Promise<void> {
    if (this.#state === 'starting') await new Promise<void>((go) => (this.#wake = go));
    if (this.#state === 'reading') await this.#write(frames);
    if (this.#state !== 'over') return;
    await this.#program.ended;
    throw new LabError('command/failed', 'The copy has ended early.');
  }

  /** Resolves when the files are in their place. @throws LabError */
  async end(): Promise<void> {
    await this.send(new Uint8Array());
    await this.#write(copyFrame('E'));
    await this.#program.ended;
  }

  /** The node removes what has arrived. Never fails. */
  cancel(): Promise<void> {
    this.#change('over');
    return this.#program.stop();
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
    this.#wake();
  }
}
