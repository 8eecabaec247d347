import { largestFile } from '../../shared/model/checked-file.ts';
import { toBase64 } from '../lib/base64.ts';
import { chooseFile, type ChosenFile } from '../lib/chosen-file.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** Milliseconds between two looks at a file that only this page can read. */
const interval = 1000;
const endings = ['.md', '.markdown'];

/** By name: ends the watch of a file that only this page can read. */
const followed = new Map<string, () => void>();

/** Whether a file can be a walkthrough. */
export const isWalkthrough = ({ name }: File): boolean => endings.some((ending) => name.toLowerCase().endsWith(ending));

/** Lets the user choose the file of a walkthrough, and opens it. */
export async function chooseWalkthrough(shell: Shell): Promise<void> {
  const chosen = await chooseFile('text/markdown', endings, shell.desktop === null);
  if (chosen !== null) await openWalkthrough(shell, chosen);
}

/**
 * Shows what a walkthrough can run, or its mistakes, and offers to start it. The backend reads the file itself if its
 * path is known. Otherwise it gets a copy, and a new one after each change, as long as this page is open.
 */
export async function openWalkthrough(shell: Shell, { file, handle }: ChosenFile): Promise<void> {
  const path = shell.desktop?.pathOf(file) ?? '';
  const name = path === '' ? await keep(shell, file) : path;
  if (path === '' && handle !== null) follow(shell, name, handle, file.lastModified);
  shell.walkthroughDialogs.open({ of: 'file', name });
}

async function keep(shell: Shell, file: File): Promise<string> {
  if (file.size > largestFile) throw new Error(words.home.fileTooLarge(largestFile / 1024));
  const bytes = new Uint8Array(await file.arrayBuffer());
  const { name } = await shell.client.call('walkthrough.keepFile', { fileName: file.name, base64: toBase64(bytes) });
  return name;
}

function follow(shell: Shell, name: string, handle: FileSystemFileHandle, seen: number): void {
  followed.get(name)?.();
  let last = seen;
  let isOpen = true;
  const look = async () => {
    try {
      const file = await handle.getFile();
      if (isOpen && file.lastModified !== last) await keep(shell, file);
      last = file.lastModified;
    } catch {
      // Editors replace a file in several steps, and the backend can be away for a moment.
    }
    if (isOpen) setTimeout(() => void look(), interval);
  };
  setTimeout(() => void look(), interval);
  followed.set(name, () => (isOpen = false));
}
