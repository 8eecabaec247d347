import { fromBase64 } from './base64.ts';
import { saveAsDownload } from './save-as-file.ts';
import type { Shell } from './shell.svelte.ts';

declare global {
  interface Window {
    /**
     * Available in Chromium, but missing from TypeScript's DOM types. See https://wicg.github.io/file-system-access/
     */
    readonly showSaveFilePicker?: (options: { readonly suggestedName: string }) => Promise<FileSystemFileHandle>;
  }
  interface FileSystemFileHandle {
    remove?(): Promise<void>;
  }
}

/** Where a file of any size is saved. */
export interface SaveTarget {
  /** The name of the file, which the user may have changed. */
  readonly name: string;
  /** Whether the file is handed over as a download. The page then cannot know whether the user has saved it. */
  readonly isDownload: boolean;
  /** Writes the file from its parts in Base64. If the parts end with an error, no file remains. */
  write(parts: AsyncIterable<string>): Promise<void>;
}

/**
 * Asks the user where to save a file, which is then written part by part. Where the browser does not allow that, or
 * more than a few seconds after a click, the file is collected first and saved as a download.
 * @returns null if the user cancels the system's dialog
 */
export async function chooseSaveTarget(
  { desktop }: Pick<Shell, 'desktop'>,
  suggestedName: string,
): Promise<SaveTarget | null> {
  // The desktop app denies the permission `fileSystem`. Electron would grant it for every file and folder that the user
  // has dropped on the page, not only for the one from the save dialog.
  if (desktop !== null) return createDownloadTarget(suggestedName);
  let handle: FileSystemFileHandle | undefined;
  try {
    handle = await window.showSaveFilePicker?.({ suggestedName });
    if (handle !== undefined) return createFileTarget(handle, await handle.createWritable());
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    if (error.name === 'AbortError') return null;
    if (error.name !== 'SecurityError' && error.name !== 'NotAllowedError') throw error;
  }
  return createDownloadTarget(handle?.name ?? suggestedName);
}

const createFileTarget = (handle: FileSystemFileHandle, stream: FileSystemWritableFileStream): SaveTarget => ({
  name: handle.name,
  isDownload: false,
  async write(parts) {
    try {
      for await (const base64 of parts) await stream.write(fromBase64(base64));
      await stream.close();
    } catch (error) {
      // The system's dialog has created an empty file, which could be mistaken for the copy. A failure to remove it
      // must not hide the first error.
      await stream.abort().catch(() => undefined);
      await removeIfEmpty(handle).catch(() => undefined);
      throw error;
    }
  },
});

async function removeIfEmpty(handle: FileSystemFileHandle): Promise<void> {
  if ((await handle.getFile()).size === 0) await handle.remove?.();
}

const createDownloadTarget = (name: string): SaveTarget => ({
  name,
  isDownload: true,
  async write(parts) {
    // Unlike arrays of bytes, blobs can be moved to disk by the browser.
    const blobs: Blob[] = [];
    for await (const base64 of parts) blobs.push(new Blob([fromBase64(base64)]));
    saveAsDownload(name, new Blob(blobs), 'application/octet-stream');
  },
});
