import { basename } from 'node:path';
import { PassThrough } from 'node:stream';
import type { ChosenFile, DesktopSaving } from '../../shared/model/desktop-save.ts';
import { describeFsError, replaceFile } from '../lib/files/drafts.ts';

/**
 * Writes a file that the user has chosen in the save dialog. Only the user may read a new file, because a lab's data,
 * captures and logs can contain secrets.
 * @returns why it failed, as a sentence, or null. After a failure, an existing file is unchanged
 */
export const writeChosenFile = (path: string, content: string | AsyncIterable<Uint8Array>): Promise<string | null> =>
  replaceFile(path, content, 0o600).then(
    () => null,
    (error: unknown) => `Cannot write ${path}: ${describeFsError(error)}.`,
  );

/** The writing of one file. */
interface Writing {
  readonly input: PassThrough;
  /** Resolves when the file is in place or its draft is removed; see {@link writeChosenFile}. */
  readonly failure: Promise<string | null>;
}

const endedMessage = 'This save has already ended.';

/**
 * The files that the page is saving. They are no downloads, because Electron writes a download straight over an
 * existing file, which a full disk would then destroy (`intermediate_path` in electron_download_manager_delegate.cc).
 */
export class FileSaves implements DesktopSaving {
  readonly #openSaves = new Map<number, { readonly path: string; writing?: Writing }>();
  #lastId = 0;

  /** @param askForPath shows the save dialog, and returns null if the user cancels it */
  constructor(private readonly askForPath: (suggestedName: string) => Promise<string | null>) {}

  async choose(suggestedName: string): Promise<ChosenFile | null> {
    // The name can come from a node, and must not lead to another folder.
    const path = await this.askForPath(basename(suggestedName));
    if (path === null) return null;
    const id = ++this.#lastId;
    this.#openSaves.set(id, { path });
    return { id, name: basename(path) };
  }

  async append(id: number, base64: string): Promise<string | null> {
    const writing = this.#ensureWriting(id);
    if (writing === null) return endedMessage;
    const failure = await new Promise<string | null>((resolve) => {
      // The callback waits for the disk, so that a large file does not pile up in memory.
      writing.input.write(Buffer.from(base64, 'base64'), (error) => resolve(error == null ? null : writing.failure));
      void writing.failure.then(resolve);
    });
    if (failure !== null) this.#openSaves.delete(id);
    return failure;
  }

  async finish(id: number): Promise<string | null> {
    const writing = this.#ensureWriting(id);
    if (writing === null) return endedMessage;
    this.#openSaves.delete(id);
    writing.input.end();
    return writing.failure;
  }

  async discard(id: number): Promise<void> {
    const writing = this.#openSaves.get(id)?.writing;
    this.#openSaves.delete(id);
    writing?.input.destroy(new Error('The save was discarded.'));
    await writing?.failure;
  }

  /** Discards all saves, because their page is gone. */
  async discardAll(): Promise<void> {
    await Promise.all([...this.#openSaves.keys()].map((id) => this.discard(id)));
  }

  /** Starts writing only when there is something to write, so that a choice alone leaves nothing on the disk. */
  #ensureWriting(id: number): Writing | null {
    const save = this.#openSaves.get(id);
    if (save === undefined) return null;
    if (save.writing !== undefined) return save.writing;
    // A save can be discarded before anything reads the stream, whose error would then be uncaught.
    const input = new PassThrough().on('error', () => undefined);
    return (save.writing = { input, failure: writeChosenFile(save.path, input) });
  }
}
