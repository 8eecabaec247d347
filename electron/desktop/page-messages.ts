import { app, ipcMain, type IpcMainEvent, type WebContents } from 'electron';
import { appOrigin } from './app-scheme.ts';
import type { FileSaves } from './file-saves.ts';

/**
 * Whether a message comes from Quorate's own page in the top frame. No other is heard, since the backend controls the
 * container engine, which amounts to root access.
 */
const isFromOwnPage = ({ senderFrame: frame }: Pick<IpcMainEvent, 'senderFrame'>): boolean =>
  frame !== null && frame.parent === null && frame.origin === appOrigin;

/** Listens to a message that the preload script sends for the page. */
export function onPageMessage(channel: string, listener: (page: WebContents, argument: unknown) => void): void {
  ipcMain.on(channel, (event, argument: unknown) => {
    if (isFromOwnPage(event)) listener(event.sender, argument);
  });
}

/** Responds to the page's requests to save files. Call it before the first window opens. */
export function serveSaves(saves: FileSaves): void {
  const handle = (channel: string, respond: (...args: readonly unknown[]) => Promise<unknown>) =>
    ipcMain.handle(channel, (event, ...args: readonly unknown[]) => {
      if (!isFromOwnPage(event)) throw new Error("Only Quorate's own page can save files.");
      return respond(...args);
    });
  handle('quorate:save-choose', (suggestedName) => saves.choose(String(suggestedName)));
  handle('quorate:save-append', (id, base64) => saves.append(Number(id), String(base64)));
  handle('quorate:save-finish', (id) => saves.finish(Number(id)));
  handle('quorate:save-discard', (id) => saves.discard(Number(id)));
  app.on('web-contents-created', (_event, page) => {
    const discardAll = () => void saves.discardAll();
    // A change of the route is no navigation in this sense, but a reload is.
    page.on('did-navigate', discardAll).on('render-process-gone', discardAll).on('destroyed', discardAll);
  });
}
