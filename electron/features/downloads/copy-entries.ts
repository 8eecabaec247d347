import { createInvalidCopyError, type ReceivedCopyFrame } from '../../engines/nodes/outbound-copy.ts';

/**
 * Sizes up to this are not trusted, because the files in `/proc` report 0, and those in `/sys` the size of a memory
 * page.
 */
const maxUnreliableSizeBytes = 64 * 1024;
const zeros = Buffer.alloc(256 * 1024);

/** A file, folder, link or named pipe of a copy out of a node. */
export type CopyEntry = {
  /** The path below the copy's root, which has the empty path. */
  readonly path: string;
  readonly mode: number;
} & (
  | { readonly type: 'directory' | 'fifo' }
  | { readonly type: 'symlink'; readonly linkTarget: string }
  | {
      readonly type: 'file';
      /** Null if the size is only known once the content has been read. */
      readonly bytes: number | null;
      /** Must be read to its end before the next entry is requested. */
      readonly content: AsyncIterable<Buffer>;
    }
);

/**
 * Groups the frames of a copy into its entries. The node is not trusted: it may only send entries with plain names,
 * inside folders that it has sent before. So an archive of the entries cannot write outside its folder, or through a
 * link.
 * @param frames with announced sizes
 * @param onRemark gets each sentence about something that was left out, or has changed while it was read
 * @throws LabError
 */
export async function* readCopyEntries(
  frames: AsyncIterator<ReceivedCopyFrame, void>,
  onRemark: (remark: string) => void,
): AsyncGenerator<CopyEntry, void> {
  const readFrame = async (): Promise<ReceivedCopyFrame> => {
    for (;;) {
      const { done, value } = await frames.next();
      if (done === true) throw createInvalidCopyError('only a part');
      const [type, , content] = value;
      if (type === 'N') onRemark(content.toString());
      else if (type === 'S') onRemark(`${content.toString()} It was left out.`);
      else return value;
    }
  };
  let frame = await readFrame();
  // Leaves `frame` at the first frame after the file.
  async function* readFileContent(): AsyncGenerator<Buffer> {
    for (frame = await readFrame(); frame[0] === 'B' || frame[0] === 'Z'; frame = await readFrame()) {
      const [type, holeBytes, bytes] = frame;
      if (type === 'B') yield bytes;
      else for (let left = holeBytes; left > 0; left -= zeros.length) yield zeros.subarray(0, left);
    }
  }
  const paths = new CopyPaths();
  let announcedBytes = 0;
  while (frame[0] !== 'E') {
    const [type, number, content] = frame;
    // The masks keep the permission bits and a folder's sticky bit, and drop setuid and setgid.
    if (type === 'F') {
      const bytes = announcedBytes > maxUnreliableSizeBytes ? announcedBytes : null;
      const path = paths.add(type, content.toString());
      yield { type: 'file', path, mode: number & 0o777, bytes, content: readFileContent() };
      continue;
    }
    if (type === 'T') announcedBytes = number;
    else if (type === 'D')
      yield { type: 'directory', path: paths.add(type, content.toString()), mode: number & 0o1777 };
    else if (type === 'P') yield { type: 'fifo', path: paths.add(type, content.toString()), mode: number & 0o777 };
    else if (type === 'L') {
      const [path = '', linkTarget = ''] = content.toString().split('\0');
      yield { type: 'symlink', path: paths.add(type, path), mode: 0o777, linkTarget };
    } else throw createInvalidCopyError(`a frame of the type ${type}`);
    frame = await readFrame();
  }
}

/** Validates the paths of a copy, in the order in which they arrive. */
class CopyPaths {
  readonly #typesByPath = new Map<string, string>();

  /** @returns the path @throws LabError if it is not valid at this point */
  add(type: string, path: string): string {
    // Splits `a/b/c` into `a/b` and `c`.
    const [, parent = '', name = ''] = /^(?:(.+)\/)?([^/]+)$/s.exec(path) ?? [];
    const isRoot = this.#typesByPath.size === 0 && path === '' && (type === 'D' || type === 'F');
    const isInKnownFolder = this.#typesByPath.get(parent) === 'D' && !/^\.{0,2}$|\0/.test(name);
    if (this.#typesByPath.has(path) || !(isRoot || isInKnownFolder))
      throw createInvalidCopyError(`the path ${JSON.stringify(path)}`);
    this.#typesByPath.set(path, type);
    return path;
  }
}
