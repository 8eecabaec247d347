import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { LabError } from '../../../shared/errors.ts';
import { inFolder, inRealFolder, realPath } from '../../lib/files/byte-paths.ts';
import { Drafts, hasCode, refusal, writeAt } from '../../lib/files/drafts.ts';
import type { Output } from '../special-files.ts';
import type { CopyRemarks } from './copy-source.ts';

/** Where an entry of the copy goes, and where it is until then if it is in a new folder. */
interface Destination {
  readonly path: Buffer;
  readonly draft: Buffer | null;
}

/** What no name from a node may be or have. On Windows a backslash or a colon would lead elsewhere too. */
const unusable = process.platform === 'win32' ? /^[. ]*$|[\0\\:]/ : /^\.{0,2}$|\0/;

/**
 * Writes the frames of a copy (`nodes/copy-frames.ts`) to this computer, as `cp -r` does. The node is not trusted: it
 * does not name the copy, and an entry is only accepted in a folder that came before it, so never through a link that
 * it has sent. `resources/node-programs/receive-files.pl` has the same rules for a node.
 */
export class LocalTarget {
  readonly #drafts = new Drafts();
  /** By their path in the copy. */
  readonly #folders = new Map<string, Destination>();
  /** New folders that their owner may not write to in the end, innermost first. */
  readonly #closedFolders: { readonly path: Buffer; readonly mode: number }[] = [];
  #file: { readonly fd: number; at: number } | null = null;
  #sink: Output | null = null;
  #hasRoot = false;
  /** The place of the last entry, for errors. */
  current: Buffer;

  /** @param name of the copy if the target is a folder; `.` for that folder itself */
  constructor(
    private readonly target: string,
    private readonly name: string,
    private readonly remarks: CopyRemarks,
    private readonly openSink: (path: Buffer) => Promise<Output>,
  ) {
    this.current = Buffer.from(target);
  }

  /**
   * Takes a frame, or for `B` a piece of it. After `E` everything is in its place.
   * @throws LabError, and the errors of `node:fs`
   */
  async take(type: string, number: number, content: Buffer): Promise<void> {
    if (type === 'B') return this.#addBytes(content);
    if (type === 'Z') return this.#addHole(number);
    if (type === 'N') return this.remarks.note(content.toString());
    if (type === 'S') return this.remarks.skip(content.toString());
    await this.#endFile(true);
    if (type === 'E') return this.#place();
    const end = type === 'L' ? content.indexOf(0) : content.length;
    const relative = content.toString('latin1', 0, end);
    const place = this.#destinationOf(type, relative);
    this.current = place.path;
    const old = place.draft === null ? fs.lstatSync(place.path, { throwIfNoEntry: false }) : undefined;
    if (type === 'D') this.#folders.set(relative, this.#addFolder(place, old, number & 0o1777));
    else if (type === 'F') await this.#addFile(place, old, number & 0o777);
    else if (type === 'L') this.#addLink(place, old, content.subarray(end + 1));
    else if (type === 'P') this.#addPipe(place, old, number & 0o777);
    else throw notACopy(`a frame of the type ${type}`);
  }

  /** Removes what is not in its place. Must always be called. */
  async close(): Promise<void> {
    await this.#endFile(false).finally(() => this.#drafts.close());
  }

  #destinationOf(type: string, relative: string): Destination {
    if (!this.#hasRoot && relative === '' && (type === 'D' || type === 'F')) {
      this.#hasRoot = true;
      return { path: this.#rootFor(type), draft: null };
    }
    const [, parent = '', name = ''] = /^(?:(.+)\/)?([^/]+)$/s.exec(relative) ?? [];
    const folder = this.#folders.get(parent);
    if (folder === undefined || unusable.test(name)) throw notACopy(`the path ${JSON.stringify(relative)}`);
    const bytes = Buffer.from(name, 'latin1');
    return { path: inFolder(folder.path, bytes), draft: folder.draft && inFolder(folder.draft, bytes) };
  }

  #rootFor(type: 'D' | 'F'): Buffer {
    const target = Buffer.from(this.target);
    if (fs.statSync(target, { throwIfNoEntry: false })?.isDirectory() === true)
      return inFolder(realPath(target), this.name);
    if (type === 'F' && /[/\\]$/.test(this.target))
      throw new LabError('input/invalid', `There is no folder ${this.target}.`);
    return inRealFolder(target);
  }

  #addFolder({ path, draft }: Destination, old: fs.Stats | undefined, mode: number): Destination {
    if (old?.isDirectory() === true) return { path, draft: null };
    if (old !== undefined) throw refusal(path, 'Cannot overwrite a file or a link with a folder');
    const made = draft ?? this.#drafts.ofNew(path);
    fs.mkdirSync(made, mode | 0o700);
    const denied = 0o700 & ~mode;
    if (denied !== 0) this.#closedFolders.unshift({ path, mode: fs.statSync(made).mode & 0o7777 & ~denied });
    return { path, draft: made };
  }

  async #addFile({ path, draft }: Destination, old: fs.Stats | undefined, mode: number): Promise<void> {
    if (old === undefined) {
      this.#file = { fd: fs.openSync(draft ?? this.#drafts.ofNew(path), 'wx', mode), at: 0 };
      return;
    }
    const real = fs.statSync(path, { throwIfNoEntry: false });
    if (real === undefined) throw refusal(path, 'Not writing through a dangling link');
    if (real.isDirectory()) throw refusal(path, 'Cannot overwrite a folder with a file');
    if (real.isFile()) this.#file = { fd: fs.openSync(this.#drafts.ofExisting(path), 'wx', 0o600), at: 0 };
    else this.#sink = await this.openSink(path);
  }

  #addLink({ path, draft }: Destination, old: fs.Stats | undefined, text: Buffer): void {
    if (old !== undefined && !old.isFile() && !old.isSymbolicLink())
      throw refusal(path, 'Only a file can be replaced by a link');
    const made = draft ?? this.#drafts.ofNew(path, { isLink: true });
    try {
      fs.symlinkSync(text, made);
    } catch (error) {
      // Windows needs a privilege for links, and some file systems have none.
      if (!hasCode(error, 'EPERM', 'ENOTSUP')) throw error;
      this.#skip(made, `${path.toString()} is a link, which cannot be made there.`);
    }
  }

  #addPipe({ path, draft }: Destination, old: fs.Stats | undefined, mode: number): void {
    if (old?.isFIFO() === true) return;
    if (old !== undefined) throw refusal(path, 'Cannot overwrite it with a pipe');
    const made = draft ?? this.#drafts.ofNew(path);
    // Node cannot make one, nor pass an argument that is not UTF-8.
    const isText = Buffer.from(made.toString()).equals(made);
    if (!isText || spawnSync('mkfifo', ['-m', (mode & 0o755).toString(8), '--', made.toString()]).status !== 0)
      this.#skip(made, `${path.toString()} is a pipe, which cannot be made there.`);
  }

  #skip(draft: Buffer, why: string): void {
    this.#drafts.forget(draft);
    this.remarks.skip(why);
  }

  async #addBytes(bytes: Buffer): Promise<void> {
    if (this.#file !== null) {
      writeAt(this.#file.fd, bytes, this.#file.at);
      this.#file.at += bytes.length;
    } else if (this.#sink === null) throw notACopy('bytes without a file');
    else if (!(await this.#sink.write(bytes))) throw refusal(this.current, 'Its reader is gone', 'EPIPE');
  }

  async #addHole(length: number): Promise<void> {
    if (this.#file !== null) return fs.ftruncateSync(this.#file.fd, (this.#file.at += length));
    const zeros = Buffer.alloc(65_536);
    for (let left = length; left > 0; left -= zeros.length) await this.#addBytes(zeros.subarray(0, left));
  }

  async #endFile(isGood: boolean): Promise<void> {
    const [file, sink] = [this.#file, this.#sink];
    [this.#file, this.#sink] = [null, null];
    if (file !== null) fs.closeSync(file.fd);
    await sink?.close(isGood);
  }

  #place(): void {
    if (!this.#hasRoot) throw notACopy('no file');
    this.current = Buffer.from(this.target);
    this.#drafts.place();
    for (const { path, mode } of this.#closedFolders) if (fs.lstatSync(path).isDirectory()) fs.chmodSync(path, mode);
  }
}

/** The error for what no copy may contain. */
export const notACopy = (what: string): LabError =>
  new LabError('source/unreadable', `The node has sent ${what}, which cannot be copied. Nothing was changed.`);
