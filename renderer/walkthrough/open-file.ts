import { maxUserFileBytes } from '../../shared/model/checked-file.ts';
import { toBase64 } from '../lib/base64.ts';
import { chooseFile, type ChosenFile } from '../lib/chosen-file.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** The interval for polling a file that only this page can read, because the backend does not know its path. */
const pollIntervalMs = 1000;
const walkthroughExtensions = ['.md', '.markdown'];

/** The functions that stop polling such a file, by the walkthrough's name. */
const stopPollingByName = new Map<string, () => void>();

/** Whether a file can be a walkthrough, judging by its extension. */
export const isWalkthroughFile = ({ name }: File): boolean =>
  walkthroughExtensions.some((extension) => name.toLowerCase().endsWith(extension));

/** Lets the user choose a walkthrough's Markdown file, and opens it. */
export async function chooseWalkthrough(shell: Shell): Promise<void> {
  const isInBrowser = shell.desktop === null;
  const chosen = await chooseFile('text/markdown', walkthroughExtensions, isInBrowser);
  if (chosen !== null) await openWalkthrough(shell, chosen);
}

/**
 * Opens the dialog that shows what a walkthrough file can run, or its validation errors, and offers to start it. The
 * backend reads the file itself if its path is known. Otherwise the page uploads a copy, and uploads it again after
 * each change for as long as the page is open.
 */
export async function openWalkthrough(shell: Shell, { file, handle }: ChosenFile): Promise<void> {
  const path = shell.desktop?.pathOf(file) ?? '';
  const isPathKnown = path !== '';
  const name = isPathKnown ? path : await uploadCopy(shell, file);
  if (!isPathKnown && handle !== null) pollFile(shell, name, handle, file.lastModified);
  shell.walkthroughDialogs.open({ kind: 'file', name });
}

/** Sends a file's content to the backend, and returns the name under which the backend has stored it. */
async function uploadCopy(shell: Shell, file: File): Promise<string> {
  if (file.size > maxUserFileBytes) throw new Error(words.home.fileTooLarge(maxUserFileBytes / 1024));
  const bytes = new Uint8Array(await file.arrayBuffer());
  const { name } = await shell.client.call('walkthrough.keepFile', { fileName: file.name, base64: toBase64(bytes) });
  return name;
}

/** Polls a file, and uploads it again whenever it has changed. */
function pollFile(shell: Shell, name: string, handle: FileSystemFileHandle, initialModifiedAt: number): void {
  stopPollingByName.get(name)?.();
  let lastModifiedAt = initialModifiedAt;
  let isPolling = true;
  const poll = async () => {
    try {
      const file = await handle.getFile();
      if (isPolling && file.lastModified !== lastModifiedAt) await uploadCopy(shell, file);
      lastModifiedAt = file.lastModified;
    } catch {
      // Try again at the next poll: editors replace a file in several steps, and the backend can be briefly
      // unreachable.
    }
    if (isPolling) setTimeout(() => void poll(), pollIntervalMs);
  };
  setTimeout(() => void poll(), pollIntervalMs);
  stopPollingByName.set(name, () => (isPolling = false));
}
