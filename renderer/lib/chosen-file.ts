/** A file that the user chose or dropped. */
export interface ChosenFile {
  readonly file: File;
  /**
   * A handle with which the file can be read again after it has changed. Only some browsers provide one, and only in a
   * secure context (localhost or HTTPS).
   */
  readonly handle: FileSystemFileHandle | null;
}

declare global {
  interface Window {
    /**
     * Available in Chrome and Edge, but missing from TypeScript's DOM types. See
     * https://wicg.github.io/file-system-access/
     */
    readonly showOpenFilePicker?: (options: {
      readonly types: readonly { readonly accept: Readonly<Record<string, readonly string[]>> }[];
    }) => Promise<readonly FileSystemFileHandle[]>;
  }
  interface DataTransferItem {
    getAsFileSystemHandle?(): Promise<FileSystemHandle | null>;
  }
}

/**
 * Shows the system's file dialog. Resolves to null if the user cancels it. Only works right after a click or a key
 * press.
 * @param type the MIME type, e.g. `text/markdown`
 * @param extensions its file extensions, e.g. `.md`
 * @param needsHandle false in the desktop app, which knows the path of a file
 */
export async function chooseFile(
  type: string,
  extensions: readonly string[],
  needsHandle: boolean,
): Promise<ChosenFile | null> {
  if (needsHandle && window.showOpenFilePicker !== undefined) {
    try {
      const [handle] = await window.showOpenFilePicker({ types: [{ accept: { [type]: extensions } }] });
      return handle === undefined ? null : { file: await handle.getFile(), handle };
    } catch (error) {
      if (error instanceof DOMException && error.name === 'AbortError') return null;
      throw error;
    }
  }
  const input = document.createElement('input');
  input.type = 'file';
  input.accept = extensions.join(',');
  return new Promise((resolve) => {
    input.addEventListener('change', () => {
      const file = input.files?.[0];
      resolve(file === undefined ? null : { file, handle: null });
    });
    input.addEventListener('cancel', () => resolve(null));
    input.click();
  });
}

/** Returns the first file of a drop, or null if something else was dropped. Has to be called during the drop event. */
export function readDroppedFile({ files, items }: DataTransfer): Promise<ChosenFile> | null {
  const [file] = files;
  if (file === undefined) return null;
  const item = [...items].find(({ kind }) => kind === 'file');
  const pendingHandle = item?.getAsFileSystemHandle?.() ?? Promise.resolve(null);
  const withHandle = (handle: FileSystemHandle | null) => ({
    file,
    handle: handle instanceof FileSystemFileHandle ? handle : null,
  });
  return pendingHandle.then(withHandle, () => withHandle(null));
}
