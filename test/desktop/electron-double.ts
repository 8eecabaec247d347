/**
 * A test double for the `electron` module, for machines without Electron's binary. `stand-in.ts` bundles it into
 * the packages of a copy of `dist/`. The window is a page in real Chromium with the real preload script, and the
 * backend is a real process. This module relays the messages of the page, logs the calls to Electron to stdout as JSON
 * lines, and reads a {@link DoubleCommand} from each line of stdin. The test configures it with `DOUBLE_*` environment
 * variables. If `DOUBLE_CHROMIUM` is empty, the window has no page.
 */
import { EventEmitter } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, rmSync, watch, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Page } from '@playwright/test';

interface Bounds {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** What a user does outside the page. */
export type DoubleCommand =
  | { readonly do: 'answer'; readonly button: string }
  | { readonly do: 'move'; readonly bounds: Bounds }
  | { readonly do: 'choose'; readonly label: string }
  /** Null cancels the dialog. */
  | { readonly do: 'save-as'; readonly path: string | null }
  | { readonly do: 'close-window' | 'click-notification' };

/** A dialog of the system. */
export interface ShownDialog {
  readonly message: string;
  readonly detail: string;
  readonly buttons: readonly string[];
}

/** The system's dialog that asks where to save a file. */
export interface ShownSaveDialog {
  readonly title: string;
  readonly defaultPath: string;
}

const report = (event: string, detail: unknown = null) =>
  process.stdout.write(`${JSON.stringify({ event, detail })}\n`);
const readEnvironment = (name: string) => process.env[name] ?? '';
const lockFolder = join(readEnvironment('DOUBLE_FOLDER'), 'lock');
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

// Electron has these in every process. `DOUBLE_PROGRAM` is the packed program, which also starts the backend.
const program = readEnvironment('DOUBLE_PROGRAM') || process.execPath;
Object.assign(process, { execPath: program, resourcesPath: join(dirname(program), 'resources') });

/** Throws if the test has named this call in `DOUBLE_FAILS`. */
function failOnRequest(call: string): void {
  if (readEnvironment('DOUBLE_FAILS') === call) throw new TypeError(`${call} has failed`);
}

class App extends EventEmitter {
  #ready = false;
  #holdsLock = false;
  readonly isPackaged = readEnvironment('DOUBLE_PACKAGED') === 'yes';
  setAsDefaultProtocolClient = (name: string) => report('deep links', name);
  readonly dock = { bounce: () => report('bounce') };
  setAboutPanelOptions = () => failOnRequest('setAboutPanelOptions');
  showAboutPanel = () => {};
  getVersion = () => '0.0.0';
  getPath = (name: string) => join(readEnvironment('DOUBLE_FOLDER'), name);
  isReady = () => this.#ready;
  requestSingleInstanceLock(): boolean {
    const lock = lockFolder;
    if (statSync(this.getPath('userData'), { throwIfNoEntry: false })?.isFile()) return false;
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
    if (prevented || windows.at(-1)?.close(/* isQuitting */ true) === false) return;
    report('quit');
    this.exit(0);
  }
  exit(code: number) {
    if (this.#holdsLock) rmSync(lockFolder, { recursive: true, force: true });
    void browser?.close().finally(() => process.exit(code));
    if (browser === null) process.exit(code);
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
type RequestHandler = (event: unknown, ...args: readonly unknown[]) => unknown;
const requestHandlers = new Map<string, RequestHandler>();
export const ipcMain = Object.assign(new EventEmitter(), {
  handle: (channel: string, handler: RequestHandler) => requestHandlers.set(channel, handler),
});
export const powerMonitor = new EventEmitter();
export const clipboard = { writeText: async (text: string) => report('clipboard', text) };
export const shell = {
  openExternal: (url: string) => Promise.resolve(report('external', url)),
  showItemInFolder: (path: string) => report('show file', path),
};
const display = { workArea: { x: 0, y: 0, width: 1920, height: 1040 } };
export const screen = { getPrimaryDisplay: () => display, getAllDisplays: () => [display] };

let answerDialog: (button: string) => void = () => {};
let answerSaveDialog: (path: string | null) => void = () => {};
export const dialog = {
  showMessageBox: (_parent: BrowserWindow, options: ShownDialog & { cancelId: number; signal?: AbortSignal }) =>
    new Promise((resolve) => {
      const respond = (response: number) => resolve({ response, checkboxChecked: false });
      answerDialog = (button) => {
        if (!options.buttons.includes(button)) throw new Error(`No "${button}" in ${JSON.stringify(options)}`);
        respond(options.buttons.indexOf(button));
      };
      options.signal?.addEventListener('abort', () => {
        report('dialog withdrawn', options);
        respond(options.cancelId);
      });
      report('dialog', options);
    }),
  showSaveDialog: (_parent: BrowserWindow, options: ShownSaveDialog) =>
    new Promise((resolve) => {
      answerSaveDialog = (path) => resolve({ canceled: path === null, filePath: path ?? '' });
      report('save dialog', options);
    }),
  // As on Linux, nothing appears before the app is ready.
  showErrorBox: (title: string, content: string) => app.isReady() && report('error box', { title, content }),
};

interface MenuItem {
  readonly label?: string;
  readonly click?: () => void;
  readonly submenu?: readonly MenuItem[];
}
let menu: readonly MenuItem[] = [];
const findMenuItem = (items: readonly MenuItem[], label: string): MenuItem | undefined =>
  items.map((item) => (item.label === label ? item : findMenuItem(item.submenu ?? [], label))).find(Boolean);
export const Menu = {
  buildFromTemplate: (template: readonly MenuItem[]) => template,
  setApplicationMenu: (template: readonly MenuItem[]) => {
    failOnRequest('setApplicationMenu');
    menu = template;
    report('menu');
  },
};

const notifications: Notification[] = [];
export class Notification extends EventEmitter {
  static isSupported = () => true;
  constructor(private readonly options: unknown) {
    super();
  }
  show = () => {
    notifications.push(this);
    report('notification', this.options);
    if (readEnvironment('DOUBLE_FAILS') === 'notification') this.emit('failed', {}, 'The app is not signed.');
  };
}

const windows: BrowserWindow[] = [];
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
  isDestroyed = () => false;
  isLoading = () => false;
  reload() {
    for (const port of this.#ports) port.close();
    void this.page.then((page) => page.reload());
  }
  send(channel: string, argument?: unknown) {
    const call = `doubleMessage(${JSON.stringify(channel)}, ${JSON.stringify(argument)})`;
    void this.page.then((page) => page.evaluate(call)).catch(() => {});
  }
  postMessage(channel: string, _message: unknown, ports: readonly PortMain[]) {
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
 * main process. Chromium does not reveal the path of a dropped file, so the test notes it in `doublePathByName`.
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
  globalThis.doubleMessage = (channel, argument) => listeners[channel]({ ports: [] }, argument);
  globalThis.doubleToPage = (id, frame) => ports[id].postMessage(unpack(frame));
  const electron = {
    ipcRenderer: { on: (channel, listener) => { listeners[channel] = listener; }, send: (channel, argument) => { doubleSend(channel, argument); }, invoke: (...args) => doubleInvoke(...args) },
    webUtils: { getPathForFile: ({ name }) => globalThis.doublePathByName?.[name] ?? '' },
    contextBridge: { exposeInMainWorld: (name, value) => { globalThis[name] = value; } },
  };
  const module = { exports: {} };
  ((require, module, exports) => { ${code} })((name) => { if (name !== 'electron') throw new Error(name); return electron; }, module, module.exports);
})();`;

export class BrowserWindow extends EventEmitter {
  readonly webContents: FakeWebContents;
  #destroyed = false;
  #bounds: Bounds;
  constructor(options: Bounds & { webPreferences: { preload: string } }) {
    super();
    if (!app.isReady()) throw new Error('Cannot create BrowserWindow before app is ready');
    report('window', options);
    const { x, y, width, height } = options;
    this.#bounds = { x, y, width, height };
    windows.push(this);
    this.webContents = new FakeWebContents(this.#open(options.webPreferences.preload));
    app.emit('web-contents-created', {}, this.webContents);
  }
  async #open(preload: string): Promise<Page> {
    if (readEnvironment('DOUBLE_CHROMIUM') === '') return new Promise(() => {});
    const { chromium } = createRequire(readEnvironment('DOUBLE_ROOT'))(
      '@playwright/test',
    ) as typeof import('@playwright/test');
    const opened = await chromium.launch({
      executablePath: readEnvironment('DOUBLE_CHROMIUM'),
      args: [`--remote-debugging-port=${readEnvironment('DOUBLE_PORT')}`],
      // Signals are for the app to handle.
      handleSIGINT: false,
      handleSIGTERM: false,
      handleSIGHUP: false,
    });
    browser = opened;
    const page = await opened.newPage({ viewport: { width: 1440, height: 900 } });
    await page.exposeFunction('doubleFromPage', (id: number, frame: EncodedFrame) =>
      this.webContents.fromPage(id, frame),
    );
    const event = { senderFrame: { parent: null, origin: `${scheme}://app` }, sender: this.webContents };
    await page.exposeFunction('doubleSend', (channel: string, argument: unknown) => {
      ipcMain.emit(channel, event, argument);
    });
    await page.exposeFunction('doubleInvoke', (channel: string, ...args: readonly unknown[]) =>
      requestHandlers.get(channel)?.(event, ...args),
    );
    page.on('domcontentloaded', () => this.webContents.emit('did-navigate'));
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
    return page;
  }
  async loadURL(url: string): Promise<void> {
    report('load', url);
    try {
      await (await this.webContents.page).goto(url.replace(`${scheme}://app`, pageOrigin));
      report('loaded');
    } catch (error) {
      report('loaded', String(error));
    }
  }
  /** Closes the window, unless a listener prevents that. @returns whether it is closed */
  close(isQuitting = false): boolean {
    let prevented = false;
    if (!this.#destroyed) this.emit('close', { preventDefault: () => (prevented = true) });
    if (prevented) return false;
    this.#destroyed = true;
    if (!isQuitting) app.emit('window-all-closed');
    return true;
  }
  move(bounds: Bounds) {
    this.#bounds = bounds;
    this.emit('move');
  }
  getNormalBounds = () => this.#bounds;
  isMaximized = () => false;
  isFocused = () => false;
  show = () => report('show');
  focus = () => report('focus');
  isDestroyed = () => this.#destroyed;
  isMinimized = () => false;
  restore = () => {};
}

/** Carries out the commands that the test writes to stdin. */
createInterface({ input: process.stdin }).on('line', (line) => {
  const command = JSON.parse(line) as DoubleCommand;
  if (command.do === 'answer') answerDialog(command.button);
  else if (command.do === 'save-as') answerSaveDialog(command.path);
  else if (command.do === 'close-window') windows.at(-1)?.close();
  else if (command.do === 'move') windows.at(-1)?.move(command.bounds);
  else if (command.do === 'choose') findMenuItem(menu, command.label)?.click?.();
  else notifications.at(-1)?.emit('click');
});
