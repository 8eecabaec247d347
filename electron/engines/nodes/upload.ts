import { LabError } from '../../../shared/errors.ts';
import type { UploadPart } from '../../../shared/model/upload.ts';
import { encodeCopyFrame } from './copy-frames.ts';
import type { InboundCopy } from './inbound-copy.ts';

/**
 * One upload from the user interface into a folder of a node. The page sends parts, each with some bytes in base64. A
 * part that begins a file or folder also has an `entry`, with its path and size. This class converts the parts into the
 * frames that the node expects: `D` (a folder), `F` (a file) and `B` (the file's next bytes). It holds only one part in
 * memory at a time.
 */
export class FolderUpload {
  readonly #sentFolders = new Set<string>();
  /** The bytes still expected for the current file. */
  #remainingBytes = 0;

  constructor(private readonly copy: InboundCopy) {}

  /** Forwards one part, and resolves when the node can accept more. @throws LabError */
  async write({ entry, base64 }: Omit<UploadPart, 'id'>): Promise<void> {
    const bytes = Buffer.from(base64, 'base64');
    const frames: Buffer[] = [];
    if (entry !== undefined) {
      this.#assertFileComplete();
      this.#remainingBytes = entry.size ?? 0;
      frames.push(...this.#encodeEntry(entry));
    }
    this.#remainingBytes -= bytes.length;
    if (this.#remainingBytes < 0) throw new LabError('input/invalid', 'A file has more bytes than were announced.');
    if (bytes.length > 0) frames.push(encodeCopyFrame('B', /* mode, unused */ 0, bytes));
    await this.copy.send(Buffer.concat(frames));
  }

  /** Completes the upload, and resolves when the files are at their destination. @throws LabError */
  async end(): Promise<void> {
    this.#assertFileComplete();
    await this.copy.end();
  }

  /** Cancels the upload; the node removes what it has received. */
  cancel(): Promise<void> {
    return this.copy.cancel();
  }

  #assertFileComplete(): void {
    if (this.#remainingBytes > 0) throw new LabError('input/invalid', 'A file has fewer bytes than were announced.');
  }

  /**
   * Yields the frames that begin a file or folder, preceded by any parent folders not yet sent. Browsers need not send
   * a folder before its files. They report no permissions, so fixed ones are used.
   */
  *#encodeEntry({ path, size }: NonNullable<UploadPart['entry']>): Generator<Buffer> {
    const isFolder = size === null;
    const names = path.split('/');
    // The last name of a file's path is not a folder. Depth 0 is the destination folder itself.
    const folderDepth = isFolder ? names.length : names.length - 1;
    for (let depth = 0; depth <= folderDepth; depth++) {
      const folder = names.slice(0, depth).join('/');
      if (!this.#sentFolders.has(folder)) yield encodeCopyFrame('D', 0o755, Buffer.from(folder));
      this.#sentFolders.add(folder);
    }
    if (!isFolder) yield encodeCopyFrame('F', 0o644, Buffer.from(path));
  }
}
