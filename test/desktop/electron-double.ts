/**
 * A test double for the `electron` module, for machines without Electron's binary. `start-up.test.ts` bundles it into
 * the packages of a copy of `dist/`. The window is a page in real Chromium with the real preload script, and the
 * backend is a real process. This module relays the messages between their ports, and logs the calls to Electron to
 * stdout as JSON lines. The test configures it with `DOUBLE_*` environment variables.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, watch, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Page } from '@playwright/test';

const report = (event: string, detail: unknown = null) =>
  process.stdout.write(`${JSON.stringify({ event, detail })}\n`);
const readEnvironment = (name: string) => process.env[name] ?? '';
/** The page's address. Chromium does not support our own URL scheme. */
const pageOrigin = 'https://quorate-app.test';
let scheme = '';
let serve: (request: { method: string; url: string }) => Promise<Response> = () =>
  Promise.resolve(new Response(null, { status: 500 }));

class PortMain extends EventEmitter {
  constructor(private readonly port: MessagePort) {
    super();
    port.on('close', () => this.emit('close'));
  }
  start() {
    this.port.on('message', (data: unknown) => this.emit('message', { data, ports: [] }));
    this.port.start();
  }
  postMessage(data: unknown) {
    this.port.postMessage(data);
  }
  close() {
    this.port.close();
  }
}

export class MessageChannelMain {
  readonly port1: PortMain;
  readonly port2: PortMain;
  constructor() {
    const { port1, port2 } = new MessageChannel();
    this.port1 = new PortMain(port1);
    this.port2 = new PortMain(port2);
  }
}

class App extends EventEmitter {
  #ready = false;
  #holdsLock = false;
  readonly isPackaged = readEnvironment('DOUBLE_PACKAGED') === 'yes';
  setAsDefaultProtocolClient = (name: string) => report('deep links', name);
  setAboutPanelOptions = () => {};
  showAboutPanel = () => {};
  getVersion = () => '0.0.0';
  isReady = () => this.#ready;
  requestSingleInstanceLock(): boolean {
    const lock = readEnvironment('DOUBLE_LOCK');
    try {
      mkdirSync(lock);
    } catch {
      // Write a temporary file and rename it, so that the first instance's watcher never sees an incomplete file.
      const temporaryFile = `${lock}-${process.pid}`;
      writeFileSync(temporaryFile, JSON.stringify(process.argv));
      renameSync(temporaryFile, join(lock, `${process.pid}`));
      report('second instance');
      return false;
    }
    watch(lock, (_kind, name) => {
      // Removing the lock folder when this instance exits also causes an event.
      if (name === null || !existsSync(join(lock, name))) return;
      this.emit('second-instance', {}, JSON.parse(readFileSync(join(lock, name), 'utf8')));
    }).unref();
    this.#holdsLock = true;
    report('lock');
    return true;
  }
  whenReady(): Promise<void> {
    return new Promise((resolve) => {
      setImmediate(() => {
        // macOS can emit `activate` before the app is ready, so the double does too.
        this.emit('activate');
        this.#ready = true;
        report('ready');
        resolve();
      });
    });
  }
  quit() {
    let prevented = false;
    this.emit('before-quit', { preventDefault: () => (prevented = true) });
    if (prevented) return;
    if (this.#holdsLock) rmSync(readEnvironment('DOUBLE_LOCK'), { recursive: true, force: true });
    report('quit');
    void browser?.close().finally(() => process.exit(0));
    if (browser === null) process.exit(0);
  }
}
export const app = new App();

export const protocol = {
  registerSchemesAsPrivileged: (schemes: unknown) => report('schemes', schemes),
  handle: (name: string, handler: typeof serve) => {
    scheme = name;
    serve = handler;
    report('handle', name);
  },
};

export const session = {
  defaultSession: {
    setPermissionRequestHandler: () => report('permissions'),
    setPermissionCheckHandler: () => {},
    setDevicePermissionHandler: () => {},
  },
};

export const nativeTheme = { shouldUseDarkColors: false };
export const ipcMain = new EventEmitter();
export const shell = { openExternal: (url: string) => Promise.resolve(report('external', url)) };
export const dialog = { showErrorBox: (title: string, text: string) => report('error', [title, text]) };
export const Menu = { buildFromTemplate: (template: unknown) => template, setApplicationMenu: () => report('menu') };

let browser: { close(): Promise<void> } | null = null;

/** A port's message, encoded for JSON: text, or bytes as base64. */
type EncodedFrame = string | { readonly bytes: string };
const encodeFrame = (frame: unknown): EncodedFrame =>
  typeof frame === 'string' ? frame : { bytes: Buffer.from(frame as Uint8Array).toString('base64') };
const decodeFrame = (frame: EncodedFrame) =>
  typeof frame === 'string' ? frame : new Uint8Array(Buffer.from(frame.bytes, 'base64'));

class FakeWebContents extends EventEmitter {
  readonly #ports: PortMain[] = [];
  constructor(readonly page: Promise<Page>) {
    super();
  }
  setWindowOpenHandler = () => {};
  postMessage(channel: string, _message: unknown, ports: readonly PortMain[] = []) {
    if (ports.length === 0)
      void this.page.then((page) => page.evaluate(`doubleMessage(${JSON.stringify(channel)})`)).catch(() => {});
    for (const port of ports) {
      const id = this.#ports.push(port) - 1;
      void this.page.then((page) => {
        port.on(
          'message',
          ({ data }: { data: unknown }) =>
            void page.evaluate(`doubleToPage(${id}, ${JSON.stringify(encodeFrame(data))})`).catch(() => {}),
        );
        port.start();
        // As in Electron, messages to a page that is closing are lost.
        return page.evaluate(`doublePort(${JSON.stringify(channel)}, ${id})`).catch(() => {});
      });
    }
  }
  fromPage(id: number, frame: EncodedFrame) {
    this.#ports[id]?.postMessage(decodeFrame(frame));
  }
}

/**
 * Wraps a preload script in the environment that Electron's sandbox provides: `require('electron')` and ports to the
 * main process.
 */
const wrapPreloadScript = (code: string) => `(() => {
  const listeners = {}, ports = [];
  const carry = (f) => typeof f === 'string' ? f : { bytes: btoa(String.fromCharCode(...f)) };
  const unpack = (f) => typeof f === 'string' ? f : Uint8Array.from(atob(f.bytes), (c) => c.charCodeAt(0));
  globalThis.doublePort = (channel, id) => {
    const { port1, port2 } = new MessageChannel();
    ports[id] = port1;
    port1.onmessage = (event) => doubleFromPage(id, carry(event.data));
    listeners[channel]({ ports: [port2] });
  };
  globalThis.doubleMessage = (channel) => listeners[channel]({ ports: [] });
  globalThis.doubleToPage = (id, frame) => ports[id].postMessage(unpack(frame));
  const electron = {
    ipcRenderer: { on: (channel, listener) => { listeners[channel] = listener; }, send: (channel) => doubleSend(channel) },
    contextBridge: { exposeInMainWorld: (name, value) => { globalThis[name] = value; } },
  };
  const module = { exports: {} };
  ((require, module, exports) => { ${code} })((name) => { if (name !== 'electron') throw new Error(name); return electron; }, module, module.exports);
})();`;

export class BrowserWindow extends EventEmitter {
  readonly webContents: FakeWebContents;
  #destroyed = false;
  constructor(options: { webPreferences: { preload: string } }) {
    super();
    if (!app.isReady()) throw new Error('Cannot create BrowserWindow before app is ready');
    report('window', options.webPreferences);
    this.webContents = new FakeWebContents(this.#open(options.webPreferences.preload));
    app.emit('web-contents-created', {}, this.webContents);
  }
  async #open(preload: string): Promise<Page> {
    const { chromium } = createRequire(readEnvironment('DOUBLE_ROOT'))(
      '@playwright/test',
    ) as typeof import('@playwright/test');
    const opened = await chromium.launch({
      executablePath: readEnvironment('DOUBLE_CHROMIUM'),
      args: [`--remote-debugging-port=${readEnvironment('DOUBLE_PORT')}`],
    });
    browser = opened;
    const page = await opened.newPage({ viewport: { width: 1440, height: 900 } });
    await page.exposeFunction('doubleFromPage', (id: number, frame: EncodedFrame) =>
      this.webContents.fromPage(id, frame),
    );
    await page.exposeFunction('doubleSend', (channel: string) => {
      const frame = { parent: null, origin: `${scheme}://app` };
      ipcMain.emit(channel, { senderFrame: frame, sender: this.webContents });
    });
    await page.addInitScript(wrapPreloadScript(readFileSync(preload, 'utf8')));
    await page.route(`${pageOrigin}/**`, async (route) => {
      const request = route.request();
      const response = await serve({
        method: request.method(),
        url: request.url().replace(pageOrigin, `${scheme}://app`),
      });
      await route.fulfill({
        status: response.status,
        headers: Object.fromEntries(response.headers),
        body: Buffer.from(await response.arrayBuffer()),
      });
    });
    page.on('close', () => {
      this.#destroyed = true;
      app.emit('window-all-closed');
    });
    return page;
  }
  async loadURL(url: string): Promise<void> {
    report('load', url);
    const page = await this.webContents.page;
    await page.goto(url.replace(`${scheme}://app`, pageOrigin));
  }
  show = () => report('show');
  focus = () => report('focus');
  isDestroyed = () => this.#destroyed;
  isMinimized = () => false;
  restore = () => {};
}

class FakeUtilityProcess extends EventEmitter {
  readonly #child: ChildProcess;
  readonly #ports: PortMain[] = [];
  constructor(script: string) {
    super();
    this.#child = fork(script, {
      serialization: 'advanced',
      execArgv: ['--import', readEnvironment('DOUBLE_PARENT_PORT')],
    });
    report('backend', this.#child.pid);
    this.#child.on('message', ({ port, data }: { port: number; data: unknown }) =>
      this.#ports[port]?.postMessage(data),
    );
    this.#child.on('exit', (code) => {
      report('backend ended', code);
      this.emit('exit', code);
    });
  }
  get pid() {
    return this.#child.pid;
  }
  postMessage(message: unknown, ports: readonly PortMain[] = []) {
    const ids = ports.map((port) => {
      const id = this.#ports.push(port) - 1;
      port.on('message', ({ data }: { data: unknown }) => this.#send({ port: id, data }));
      port.start();
      return id;
    });
    this.#send({ message, ports: ids });
  }
  /** Sends a message to the backend. As in Electron, messages to a process that has just exited are lost. */
  #send(message: object) {
    this.#child.send(message, () => undefined);
  }
}
export const utilityProcess = { fork: (script: string) => new FakeUtilityProcess(script) };
export type { UtilityProcess, WebContents, Session, MenuItemConstructorOptions } from 'electron';
