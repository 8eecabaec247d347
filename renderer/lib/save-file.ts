import { LabError, toWireError } from '../../shared/errors.ts';
import type { ChosenFile, DesktopSaving } from '../../shared/model/desktop-save.ts';
import { fromBase64, toBase64 } from './base64.ts';
import type { Shell } from './shell.svelte.ts';
import type { Toast } from './toasts.svelte.ts';
import { words } from './words.ts';

/** The size of the parts in which a text or an image is written. */
const partBytes = 2 ** 20;

/** The toast about the last failed save. It would stay open, and contradict the next try. */
let failureToastId: number | null = null;

/** Where a file of any size is saved. */
export interface SaveTarget {
  /** The name of the file, which the user may have changed. */
  readonly name: string;
  /** Whether the file is handed over as a download. The page then cannot know whether the user has saved it. */
  readonly isDownload: boolean;
  /**
   * Writes the file from its parts in Base64. It must be called once. If it fails, no file has changed.
   * @throws the errors of `parts`, and LabError 'input/invalid' if the file cannot be written
   */
  write(parts: AsyncIterable<string>): Promise<void>;
}

/**
 * Asks where to save a file in the desktop app. A browser gets the file as a download instead. Chromium's
 * `showSaveFilePicker` is not used, because it empties an existing file as soon as the user has chosen it
 * (`CreateAndTruncateFile` in file_system_access_manager_impl.cc).
 * @returns null if the user cancels the system's dialog
 */
export async function chooseSaveTarget(
  { desktop }: Pick<Shell, 'desktop'>,
  suggestedName: string,
): Promise<SaveTarget | null> {
  if (desktop === null) return createDownloadTarget(suggestedName);
  const file = await desktop.saving.choose(suggestedName);
  return file === null ? null : createFileTarget(desktop.saving, file);
}

/** Builds the toast for a target that has been written. Only a file that is known to be saved gets `savedTitle`. */
export const buildSaveToast = ({ name, isDownload }: SaveTarget, savedTitle: string): Toast =>
  isDownload ? { mark: 'todo', title: words.common.downloadStarted(name) } : { mark: 'ok', title: savedTitle };

/**
 * Saves a file, and shows in a toast whether that has worked. A browser shows the outcome of a download itself.
 * @param content a text, an image, or parts in Base64
 */
export async function saveFile(
  shell: Pick<Shell, 'desktop' | 'toasts' | 'showError'>,
  suggestedName: string,
  content: string | Blob | AsyncIterable<string>,
): Promise<void> {
  if (failureToastId !== null) shell.toasts.close(failureToastId);
  try {
    const target = await chooseSaveTarget(shell, suggestedName);
    if (target === null) return;
    const isWhole = typeof content === 'string' || content instanceof Blob;
    await target.write(isWhole ? splitIntoParts(new Blob([content])) : content);
    if (!target.isDownload) shell.toasts.show({ mark: 'ok', title: words.common.saved(target.name) });
  } catch (thrown) {
    failureToastId = shell.showError(toWireError(thrown));
  }
}

async function* splitIntoParts(content: Blob): AsyncGenerator<string> {
  for (let offset = 0; offset < content.size; offset += partBytes)
    yield toBase64(new Uint8Array(await content.slice(offset, offset + partBytes).arrayBuffer()));
}

const createFileTarget = (saving: DesktopSaving, { id, name }: ChosenFile): SaveTarget => ({
  name,
  isDownload: false,
  async write(parts) {
    const throwIfFailed = (failure: string | null) => {
      if (failure !== null) throw new LabError('input/invalid', failure, { fix: words.common.notSavedFix });
    };
    try {
      for await (const base64 of parts) throwIfFailed(await saving.append(id, base64));
      throwIfFailed(await saving.finish(id));
    } catch (error) {
      await saving.discard(id);
      throw error;
    }
  },
});

const createDownloadTarget = (name: string): SaveTarget => ({
  name,
  isDownload: true,
  async write(parts) {
    // Unlike arrays of bytes, blobs can be moved to disk by the browser.
    const blobs: Blob[] = [];
    for await (const base64 of parts) blobs.push(new Blob([fromBase64(base64)]));
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob(blobs, { type: 'application/octet-stream' }));
    link.download = name;
    link.click();
    URL.revokeObjectURL(link.href);
  },
});
