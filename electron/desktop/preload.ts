import { contextBridge, ipcRenderer, webUtils } from 'electron';
import type { DesktopSaving } from '../../shared/model/desktop-save.ts';

/** The parts of the DOM that are used here, since this folder is compiled without DOM types. */
declare const window: { postMessage(message: unknown, origin: string, ports: readonly unknown[]): void };
declare const location: { readonly origin: string };

/**
 * The preload script, which gives the page the `DesktopBridge` of renderer/lib/dial.ts. After `quorate.connect()`, a
 * port to the backend arrives in a `message` event with the data `quorate:port`. The message `quorate:gone` reports
 * that the backend has exited, which the port itself does not signal.
 */
ipcRenderer.on('quorate:port', (event) => {
  window.postMessage('quorate:port', location.origin, [...event.ports]);
});
ipcRenderer.on('quorate:gone', () => window.postMessage('quorate:gone', location.origin, []));

contextBridge.exposeInMainWorld('quorate', {
  connect: () => ipcRenderer.send('quorate:connect'),
  reportConnected: () => ipcRenderer.send('quorate:connected'),
  // The listeners do not get Electron's event, through which the page could send on any channel.
  watchNotices: (listener: (notices: unknown) => void) => {
    ipcRenderer.on('quorate:notices', (_event, notices) => listener(notices));
    ipcRenderer.send('quorate:watch-notices');
  },
  onManualRequested: (listener: () => void) => void ipcRenderer.on('quorate:manual', () => listener()),
  act: (action: string) => ipcRenderer.send('quorate:act', action),
  pathOf: (file: Parameters<typeof webUtils.getPathForFile>[0]) => webUtils.getPathForFile(file),
  saving: {
    choose: (suggestedName) => ipcRenderer.invoke('quorate:save-choose', suggestedName),
    append: (id, base64) => ipcRenderer.invoke('quorate:save-append', id, base64),
    finish: (id) => ipcRenderer.invoke('quorate:save-finish', id),
    discard: (id) => ipcRenderer.invoke('quorate:save-discard', id),
  } satisfies DesktopSaving,
});
