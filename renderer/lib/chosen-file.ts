/** A file that the user chose or dropped. */
export interface ChosenFile {
  readonly file: File;
  /**
   * Reads the file again after it changed. Only some browsers have it, and only for pages of this machine or with
   * HTTPS.
   */
  readonly handle: FileSystemFileHandle | null;
}

declare global {
  interface Window {
    /** In Chrome and Edge, but not in TypeScript's DOM types. See https://wicg.github.io/file-system-access/ */
    readonly showOpenFilePicker?: (options: {
      readonly types: readonly { readonly accept: Readonly<Record<string, readonly string[]>> }[];
    }) => Promise<readonly FileSystemFileHandle[]>;
  }
  interface DataTransferItem {
    getAsFileSystemHandle?(): Promise<FileSystemHandle | null>;
  }
}

/**
 * Shows the system's dialog for a file. Resolves to null if the user cancels it. Only works right after a click or key.
 * @param type e.g. `text/markdown`, with its endings, e.g. `.md`
 * @param needsHandle false in the desktop app, which knows the path of a file
 */
export async function chooseFile(
  type: string,
  endings: readonly string[],
  needsHandle: boolean,
): Promise<ChosenFile | null> {
  if (needsHandle && window.showOpenFilePicker !== undefined) {
    try {
      const [handle] = await window.showOpenFilePicker({ types: [{ accept: { [type]: endings } }] });
      return handle === undefined ? null : { file: await handle.getFile(), handle };
    } catch (error) {
      if (error instanceof DOMException && error.name === 'AbortError') return null;
      throw error;
    }
  }
  const input = document.createElement('input');
  input.type = 'file';
  input.accept = endings.join(',');
  return new Promise((resolve) => {
    input.addEventListener('change', () => {
      const file = input.files?.[0];
      resolve(file === undefined ? null : { file, handle: null });
    });
    input.addEventListener('cancel', () => resolve(null));
    input.click();
  });
}

/** The first file of a drop. Has to be called during the event. Null if something else was dropped. */
export function droppedFile({ files, items }: DataTransfer): Promise<ChosenFile> | null {
  const [file] = files;
  if (file === undefined) return null;
  const item = [...items].find(({ kind }) => kind === 'file');
  const asking = item?.getAsFileSystemHandle?.() ?? Promise.resolve(null);
  const chosen = (handle: FileSystemHandle | null) => ({
    file,
    handle: handle instanceof FileSystemFileHandle ? handle : null,
  });
  return asking.then(chosen, () => chosen(null));
}
