import { toWireError, type WireError } from '../../shared/errors.ts';
import { countDecodedBytes } from '../../shared/rpc/transfer-data.ts';
import { buildSaveToast, chooseSaveTarget } from '../lib/save-file.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** The state behind the dialog that copies a file or a folder out of a node. */
export class DownloadState {
  /** The dialog waits for the user (`asking`), for the node and the choice of a file (`opening`), or is `copying`. */
  stage = $state<'asking' | 'opening' | 'copying'>('asking');
  copiedBytes = $state(0);
  /** Null if the size is not known in advance. */
  totalBytes = $state<number | null>(null);
  error = $state.raw<WireError | null>(null);
  /** Set after a copy in which something was left out, or has changed while it was read. */
  inexactCopy = $state.raw<{ readonly fileName: string; readonly remarks: readonly string[] } | null>(null);
  readonly #aborter = new AbortController();

  constructor(
    private readonly shell: Shell,
    private readonly lab: string,
    private readonly node: string,
  ) {}

  /** Asks where to save the copy, and streams it there. @returns true if an exact copy was saved */
  async copy(path: string): Promise<boolean> {
    const { shell, lab, node } = this;
    const { signal } = this.#aborter;
    this.stage = 'opening';
    this.error = null;
    this.inexactCopy = null;
    this.copiedBytes = 0;
    try {
      // The node is asked first, so that a wrong path creates no file, and a folder gets the name of an archive.
      const { id, fileName, bytes } = await shell.client.call('download.open', { lab, node, path }, signal);
      try {
        const target = await chooseSaveTarget(shell, fileName);
        if (target === null) return false;
        this.stage = 'copying';
        this.totalBytes = bytes;
        const remarks: string[] = [];
        await target.write(this.#readParts(id, remarks));
        if (remarks.length > 0) this.inexactCopy = { fileName: target.name, remarks };
        else shell.toasts.show(buildSaveToast(target, words.download.copied(path, node, target.name)));
        return remarks.length === 0;
      } finally {
        // If the backend cannot be reached, it ends the download by itself.
        shell.client.call('download.close', { id }).catch(() => undefined);
      }
    } catch (thrown) {
      if (!signal.aborted) this.error = toWireError(thrown);
      return false;
    } finally {
      this.stage = 'asking';
    }
  }

  cancel(): void {
    this.#aborter.abort();
  }

  /** @param remarks gets the node's remarks, which arrive after the last part */
  async *#readParts(id: string, remarks: string[]): AsyncGenerator<string> {
    for (;;) {
      const part = await this.shell.client.call('download.read', { id }, this.#aborter.signal);
      if (part.base64 === null) return void remarks.push(...part.remarks);
      this.copiedBytes += countDecodedBytes(part.base64);
      yield part.base64;
    }
  }
}
