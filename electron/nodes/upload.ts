import { Header, Pax } from 'tar';
import { LabError } from '../../shared/errors.ts';
import type { UploadPart } from '../../shared/model/upload.ts';
import type { Attached } from '../engines/node-access.ts';
import { copyEnded, endOfCopy, receive } from './copy-in.ts';

/**
 * Arguments: the folder, how many of the names must be new, and the names, beginning with those. It looks only when all has arrived, since
 * that can take long.
 */
export const uploadScript = `${receive}
to=$1 new=$2
shift 2
for name; do
  [ $((new -= 1)) -ge 0 ] || break
  if [ -e "$to/$name" ] || [ -L "$to/$name" ]; then echo "$to/$name exists by now. Nothing was copied." >&2; exit 1; fi
done
for name; do place "$work/files/$name" "$to/$name" || exit; done`;

/** A tar archive consists of blocks of this size. */
const block = 512;

/** Files on their way to {@link uploadScript} in a node. Only one part is in memory at a time. */
export class Upload {
  /** Rejects if the command in the node fails. */
  readonly #ended: Promise<void>;
  #hasEnded = false;
  /** Ends the wait for the node to read. */
  #wake = () => {};
  /** Bytes that the present file still lacks, and the zeros after them. */
  #missing = 0;
  #padding = 0;

  constructor(
    private readonly attached: Attached,
    node: string,
  ) {
    this.#ended = copyEnded(attached, node);
    const wake = () => {
      this.#hasEnded = true;
      this.#wake();
    };
    this.#ended.then(wake, wake);
  }

  /** Resolves when the node has room for more. @throws LabError */
  async write({ entry, base64 }: Omit<UploadPart, 'id'>): Promise<void> {
    const bytes = Buffer.from(base64, 'base64');
    const parts: Buffer[] = [];
    if (entry !== undefined) {
      this.#refuseShortFile();
      this.#missing = entry.size ?? 0;
      this.#padding = (block - (this.#missing % block)) % block;
      parts.push(...headersOf(entry));
    }
    this.#missing -= bytes.length;
    if (this.#missing < 0) throw new LabError('input/invalid', 'A file has more bytes than were announced.');
    parts.push(bytes);
    if (this.#missing === 0) {
      parts.push(Buffer.alloc(this.#padding));
      this.#padding = 0;
    }
    await this.#send(Buffer.concat(parts));
  }

  /** Resolves when the files are in their place. @throws LabError */
  async end(): Promise<void> {
    this.#refuseShortFile();
    await this.#send(await endOfCopy());
    this.attached.endInput();
    await this.#ended;
  }

  /** The node removes what has arrived. */
  cancel(): Promise<void> {
    return this.attached.kill();
  }

  #refuseShortFile(): void {
    if (this.#missing > 0) throw new LabError('input/invalid', 'A file has fewer bytes than were announced.');
  }

  async #send(bytes: Buffer): Promise<void> {
    if (!this.#hasEnded)
      await new Promise<void>((sent) => {
        this.#wake = sent;
        this.attached.write(bytes, sent);
      });
    if (this.#hasEnded) await this.#ended;
  }
}

/** A browser tells no modes. */
function headersOf({ path: relative, size }: NonNullable<UploadPart['entry']>): readonly Buffer[] {
  const path = `files/${relative}`;
  const header = new Header({
    path,
    mtime: new Date(),
    ...(size === null ? { type: 'Directory', mode: 0o755, size: 0 } : { type: 'File', mode: 0o644, size }),
  });
  const bytes = Buffer.alloc(block);
  const needsPax = header.encode(bytes);
  return needsPax ? [new Pax({ path, size: size ?? 0 }).encode(), bytes] : [bytes];
}
