import { LabError } from '../../../shared/errors.ts';
import type { UploadPart } from '../../../shared/model/upload.ts';
import { copyFrame } from './copy-frames.ts';
import type { CopyIn } from './copy-in.ts';

/** Turns the parts that a page sends into the copy of a folder's contents. Only one part is in memory at a time. */
export class Upload {
  readonly #folders = new Set<string>();
  /** Bytes that the present file still lacks. */
  #missing = 0;

  constructor(private readonly copy: CopyIn) {}

  /** Resolves when the node has room for more. @throws LabError */
  async write({ entry, base64 }: Omit<UploadPart, 'id'>): Promise<void> {
    const bytes = Buffer.from(base64, 'base64');
    const frames: Buffer[] = [];
    if (entry !== undefined) {
      this.#refuseShortFile();
      this.#missing = entry.size ?? 0;
      frames.push(...this.#framesOf(entry));
    }
    this.#missing -= bytes.length;
    if (this.#missing < 0) throw new LabError('input/invalid', 'A file has more bytes than were announced.');
    if (bytes.length > 0) frames.push(copyFrame('B', 0, bytes));
    await this.copy.send(Buffer.concat(frames));
  }

  /** Resolves when the files are in their place. @throws LabError */
  async end(): Promise<void> {
    this.#refuseShortFile();
    await this.copy.end();
  }

  /** The node removes what has arrived. */
  cancel(): Promise<void> {
    return this.copy.cancel();
  }

  #refuseShortFile(): void {
    if (this.#missing > 0) throw new LabError('input/invalid', 'A file has fewer bytes than were announced.');
  }

  /** A browser tells no modes, and need not send a folder before its files. */
  *#framesOf({ path, size }: NonNullable<UploadPart['entry']>): Generator<Buffer> {
    const names = path.split('/');
    for (let depth = 0; depth <= names.length - (size === null ? 0 : 1); depth++) {
      const folder = names.slice(0, depth).join('/');
      if (!this.#folders.has(folder)) yield copyFrame('D', 0o755, Buffer.from(folder));
      this.#folders.add(folder);
    }
    if (size !== null) yield copyFrame('F', 0o644, Buffer.from(path));
  }
}
