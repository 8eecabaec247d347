import { words } from './words.ts';

/** A file or a folder that the user chose or dropped, or one inside such a folder. */
export interface PickedEntry {
  /** The path, separated by `/`. It begins with the name of the file or folder that was chosen. */
  readonly path: string;
  /** The file, or null for a folder. Its content is only read when it is used. */
  readonly file: File | null;
}

/** The most entries that a drop may have. Listing this many takes about a second. */
const maxFiles = 10_000;

/**
 * Shows the system's dialog for choosing files, or one folder. Resolves to an empty list if the user cancels it. Only
 * works right after a click or a key press.
 */
export function pickFiles(what: 'files' | 'folder'): Promise<readonly PickedEntry[]> {
  const input = document.createElement('input');
  input.type = 'file';
  input.multiple = true;
  input.webkitdirectory = what === 'folder';
  return new Promise((resolve) => {
    input.addEventListener('change', () =>
      resolve([...(input.files ?? [])].map((file) => ({ path: file.webkitRelativePath || file.name, file }))),
    );
    input.addEventListener('cancel', () => resolve([]));
    input.click();
  });
}

/** Whether a drag carries files, rather than a text or a link. */
export const isFileDrag = ({ dataTransfer }: DragEvent): boolean => dataTransfer?.types.includes('Files') === true;

/** Whether the first item of a drop is a folder. Has to be called during the drop event. */
export const isFolderDrop = ({ items }: DataTransfer): boolean =>
  [...items].find(({ kind }) => kind === 'file')?.webkitGetAsEntry()?.isDirectory === true;

/**
 * Lists all files and folders of a drop, recursively. Has to be called during the drop event.
 * @param isLeftOut decides by its name whether an entry inside a folder is skipped
 * @throws Error if there are too many entries, or one cannot be read
 */
export async function listDroppedFiles(
  { items }: DataTransfer,
  isLeftOut: (name: string) => boolean = () => false,
): Promise<PickedEntry[]> {
  // An item that has no entry in the file system, such as a dragged image, is taken as a plain file.
  const roots = [...items].flatMap((item) => item.webkitGetAsEntry() ?? item.getAsFile() ?? []);
  const picked: PickedEntry[] = [];
  const addRecursively = async (entry: FileSystemEntry, path: string): Promise<void> => {
    if (picked.length >= maxFiles) throw new Error(words.files.tooManyFiles(maxFiles));
    if (entry.isFile) {
      const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
      picked.push({ path, file });
      return;
    }
    picked.push({ path, file: null });
    for (const child of await readFolderEntries(entry as FileSystemDirectoryEntry))
      if (!isLeftOut(child.name)) await addRecursively(child, `${path}/${child.name}`);
  };
  for (const root of roots) {
    if (root instanceof File) picked.push({ path: root.name, file: root });
    else await addRecursively(root, root.name);
  }
  return picked;
}

/** Reads all entries of a folder. The reader returns about a hundred per call, and none at the end. */
async function readFolderEntries(folder: FileSystemDirectoryEntry): Promise<readonly FileSystemEntry[]> {
  const reader = folder.createReader();
  const entries: FileSystemEntry[] = [];
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (batch.length === 0) return entries;
    entries.push(...batch);
  }
}

/** Lists the names of the top-level files and folders that were chosen. */
export const listPickedNames = (picked: readonly PickedEntry[]): string[] => [
  ...new Set(picked.map(({ path }) => path.replace(/\/.*/s, ''))),
];

/** Returns the total size of the chosen files in bytes. */
export const sumPickedBytes = (picked: readonly PickedEntry[]): number =>
  picked.reduce((sum, { file }) => sum + (file?.size ?? 0), 0);
