import { contextBridge, ipcRenderer, webUtils } from 'electron';

/** The parts of the DOM that are used here, since this folder is compiled without DOM types. */
declare const window: { postMessage(message: unknown, origin: string, ports: readonly unknown[]): void };
declare const location: { readonly origin: string };

/**
 * The preload script, which gives the page two functions. `quorate.pathOf(file)` returns the path of a file that the
 * user chose. After `quorate.connect()`, a port to the backend arrives in a `message` event with the data
 * `quorate:port`. The message `quorate:gone` reports that the backend has exited, which the port itself does not
 * signal.
 */
ipcRenderer.on('quorate:port', (event) => {
  window.postMessage('quorate:port', location.origin, [...event.ports]);
});
ipcRenderer.on('quorate:gone', () => window.postMessage('quorate:gone', location.origin, []));

contextBridge.exposeInMainWorld('quorate', {
  connect: () => ipcRenderer.send('quorate:connect'),
  pathOf: (file: Parameters<typeof webUtils.getPathForFile>[0]) => webUtils.getPathForFile(file),
});
