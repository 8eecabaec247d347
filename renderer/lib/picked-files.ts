import { words } from './words.ts';

/** A file or a folder that the user chose or dropped, or one inside such a folder. */
export interface Picked {
  /** With `/`. It begins with the name of what was chosen. */
  readonly path: string;
  /** Null for a folder. Its content is only read when it is used. */
  readonly file: File | null;
}

/** Listing takes about a second for this many. */
const mostFiles = 10_000;

/**
 * Shows the system's dialog for files, or for one folder. Empty if the user cancels it. Only works right after a click
 * or key.
 */
export function pickFiles(what: 'files' | 'folder'): Promise<readonly Picked[]> {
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

/** Whether files are dragged, and not a text or a link. */
export const hasFiles = ({ dataTransfer }: DragEvent): boolean => dataTransfer?.types.includes('Files') === true;

/** Whether the first thing of a drop is a folder. Has to be called during the event. */
export const isFolderDrop = ({ items }: DataTransfer): boolean =>
  [...items].find(({ kind }) => kind === 'file')?.webkitGetAsEntry()?.isDirectory === true;

/**
 * All files and folders of a drop, with their contents. Has to be called during the event.
 * @param isLeftOut by its name, whether something inside a folder is not listed
 * @throws Error if there are too many, or one cannot be read
 */
export async function droppedFiles(
  { items }: DataTransfer,
  isLeftOut: (name: string) => boolean = () => false,
): Promise<Picked[]> {
  const tops = [...items].flatMap((item) => item.webkitGetAsEntry() ?? item.getAsFile() ?? []);
  const all: Picked[] = [];
  const add = async (entry: FileSystemEntry, path: string): Promise<void> => {
    if (all.length >= mostFiles) throw new Error(words.files.tooMany(mostFiles));
    if (entry.isFile) {
      const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
      return void all.push({ path, file });
    }
    all.push({ path, file: null });
    for (const inner of await entriesOf(entry as FileSystemDirectoryEntry))
      if (!isLeftOut(inner.name)) await add(inner, `${path}/${inner.name}`);
  };
  for (const top of tops) {
    if (top instanceof File) all.push({ path: top.name, file: top });
    else await add(top, top.name);
  }
  return all;
}

/** A reader returns about a hundred at a time, and none at the end. */
async function entriesOf(folder: FileSystemDirectoryEntry): Promise<readonly FileSystemEntry[]> {
  const reader = folder.createReader();
  const all: FileSystemEntry[] = [];
  for (;;) {
    const next = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (next.length === 0) return all;
    all.push(...next);
  }
}

/** The names of what was chosen, without the contents of folders. */
export const namesOf = (picked: readonly Picked[]): string[] => [
  ...new Set(picked.map(({ path }) => path.replace(/\/.*/s, ''))),
];

export const bytesOf = (picked: readonly Picked[]): number =>
  picked.reduce((sum, { file }) => sum + (file?.size ?? 0), 0);
