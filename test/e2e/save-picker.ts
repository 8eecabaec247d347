import type { Page } from '@playwright/test';

/**
 * Replaces the system's save dialog, which a test cannot operate. The page gets a real file handle in the browser's
 * private file system, so that it writes as it would to the user's file.
 */
export const pickSavesInPrivateFolder = (page: Page): Promise<void> =>
  page.evaluate(async () => {
    const folder = await navigator.storage.getDirectory();
    const showSaveFilePicker = async ({ suggestedName }: { suggestedName: string }) => {
      const handle = await folder.getFileHandle(suggestedName, { create: true });
      // The system's dialog also empties an existing file.
      await (await handle.createWritable()).close();
      return handle;
    };
    Object.assign(window, { showSaveFilePicker });
  });

/** Reads a file that was saved after {@link pickSavesInPrivateFolder}. Returns null if there is none. */
export async function readPickedFile(page: Page, name: string): Promise<Buffer | null> {
  const dataUrl = await page.evaluate(async (fileName) => {
    const handle = await (await navigator.storage.getDirectory()).getFileHandle(fileName).catch(() => null);
    if (handle === null) return null;
    const reader = new FileReader();
    reader.readAsDataURL(await handle.getFile());
    return new Promise<string>((resolve) => reader.addEventListener('load', () => resolve(String(reader.result))));
  }, name);
  return dataUrl === null ? null : Buffer.from(dataUrl.replace(/^[^,]*,?/, ''), 'base64');
}

/** Makes the page save files as downloads, as it does in Firefox and Safari, which have no save dialog for pages. */
export const removeSavePicker = (page: Page): Promise<void> =>
  page.evaluate(() => void Object.assign(window, { showSaveFilePicker: undefined }));
