import { app, clipboard, MessageChannelMain, protocol, session, shell, type WebContents } from 'electron';
import { accessSync, constants, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import type { DesktopAction } from '../../shared/model/desktop-notice.ts';
import type { WorkChange } from '../backend/work-in-progress.ts';
import { thisHost } from '../lib/host.ts';
import { getStateFolder } from '../lib/user-folders.ts';
import { appScheme, serveAppFile } from './app-scheme.ts';
import { AppWindow, currentScreen } from './app-window.ts';
import { BackendProcess } from './backend-process.ts';
import { BackendSupervisor } from './backend-supervisor.ts';
import { offerBrowserUnlessConnected, type BrowserOfferDeps } from './browser-offer.ts';
import { findDeepLinkArgument, parseDeepLink } from './deep-link.ts';
import { FileSaves } from './file-saves.ts';
import { LogFile } from './log-file.ts';
import { installMenu, restartBackend, saveDiagnostics, type DesktopParts } from './menu-commands.ts';
import { openBrowser } from './open-browser.ts';
import { onPageMessage, serveSaves } from './page-messages.ts';
import { Preferences } from './preferences.ts';
import { prepareProfileFolder } from './profile-folder.ts';
import { Quitting } from './quitting.ts';
import { denyPermissions, restrictNavigation } from './window.ts';
import { buildWorkNotification } from './work-notification.ts';

/** The main process of the desktop app, which `main.ts` loads. */
const distFolder = import.meta.dirname;
const stateFolder = getStateFolder(thisHost());
const log = new LogFile(stateFolder);
const logError = (what: string) => (error: unknown) => log.write('app', `${what}: ${inspect(error)}`);
const preferences = new Preferences(stateFolder, logError('The preferences could not be read or stored'));
const window = new AppWindow({
  preload: join(distFolder, 'preload.cjs'),
  preferences,
  log,
  onOpen: (opened) => quitting?.watch(opened),
  quit: () => app.quit(),
});
const backend = new BackendSupervisor(startBackend, (notice) => {
  log.write('app', notice.text);
  window.setNotice('backend', notice);
  quitting?.flow.stay();
});
const parts: DesktopParts = { window, backend, preferences, log, stateFolder };
/** Null until the app has started. */
let quitting: Quitting | null = null;
/** A deep link (`quorate://…`) that arrived before the app had started. */
let earlyDeepLink: string | undefined;

function startBackend(): BackendProcess {
  const started = new BackendProcess(join(distFolder, 'backend.js'), {
    onOutput: (line) => {
      log.write('backend', line);
      if (!app.isPackaged) console.error(line);
    },
    onWorkChange: handleWorkChange,
  });
  log.write('app', `The backend has started as process ${started.pid}.`);
  void started.exited.then(({ code, signal }) => log.write('app', `The backend has exited with ${signal ?? code}.`));
  return started;
}

function handleWorkChange(change: WorkChange): void {
  const { ended } = change;
  if (ended !== null) {
    const { work, outcome } = ended;
    log.write('app', `${work.title}: ${outcome.state}${outcome.state === 'failed' ? `. ${outcome.message}` : ''}`);
    const notification = buildWorkNotification(ended, window.current?.isFocused() ?? false);
    if (notification !== null) window.notify(notification);
  }
  void quitting?.flow.handleWorkChange(change);
}

/** Connects a page to the backend with a message channel. The preload script passes the port on to the page. */
function connectPage(page: WebContents): void {
  backend.request((process) => {
    if (page.isDestroyed()) return;
    const { port1, port2 } = new MessageChannelMain();
    process.connect(port1);
    page.postMessage('quorate:port', null, [port2]);
    void process.exited.then(() => page.isDestroyed() || page.send('quorate:gone'));
  });
}

/** Shows the window. If the deep link is valid, the window goes to its screen. */
function openDeepLink(deepLink: string | undefined): void {
  if (quitting === null) earlyDeepLink = deepLink ?? earlyDeepLink;
  else window.show((deepLink === undefined ? null : parseDeepLink(deepLink)) ?? currentScreen);
}

/** Offers the browser and the log, unless the page reports in time that it works. */
function watchFirstConnection(): void {
  const settled = new AbortController();
  onPageMessage('quorate:connected', () => {
    settled.abort();
    log.write('app', 'The page has connected.');
  });
  app.on('before-quit', () => settled.abort());
  const deps: BrowserOfferDeps = {
    ask: window.ask,
    serve: () => {
      restartBackend(parts);
      return backend.ensureRunning().serveBrowsers();
    },
    openBrowser,
    copy: async (text) => clipboard.writeText(text),
    showLogFile: () => {
      shell.showItemInFolder(log.path);
      return log.path;
    },
    quit: () => app.quit(),
    log: (line) => log.write('app', line),
  };
  void offerBrowserUnlessConnected(deps, settled.signal);
}

/** Sets up the app once Electron is ready: permissions, the page's files and messages, the menu and the window. */
async function start(): Promise<void> {
  log.write('app', `Quorate ${app.getVersion()} is starting on ${process.platform}.`);
  await preferences.load();
  denyPermissions(session.defaultSession);
  protocol.handle(appScheme, (request) => serveAppFile(join(distFolder, 'renderer'), request));
  quitting = new Quitting(parts);
  const actions: Readonly<Record<DesktopAction, () => unknown>> = {
    stay: () => quitting?.flow.stay(),
    'quit-now': () => quitting?.exit(),
    'restart-backend': () => restartBackend(parts),
    'save-diagnostics': () => saveDiagnostics(parts),
    dismiss: () => window.setNotice('backend', null),
  };
  onPageMessage('quorate:connect', connectPage);
  onPageMessage('quorate:watch-notices', () => window.sendNotices());
  onPageMessage('quorate:act', (_page, action) => new Map(Object.entries(actions)).get(String(action))?.());
  serveSaves(new FileSaves((suggestedName) => window.askWhereToSave(suggestedName)));
  installMenu(parts);
  // This handler is registered only here because macOS can send `activate` before the app is ready, when no window can
  // be opened.
  app.on('activate', () => window.show());
  openDeepLink(earlyDeepLink ?? findDeepLinkArgument(process.argv));
  watchFirstConnection();
}

/**
 * Starts the app, or hands its arguments to the instance that is already running. It must be called before Electron is
 * ready, since the URL scheme cannot be registered later. Resolves when the window is open.
 */
export async function launch(): Promise<void> {
  const defaultProfile = app.getPath('userData');
  const profile = prepareProfileFolder(defaultProfile, thisHost(), logError("The page's storage could not be copied"));
  // The folder has to be set before the single-instance lock, which is stored there.
  if (profile !== defaultProfile) for (const name of ['userData', 'sessionData']) app.setPath(name, profile);
  protocol.registerSchemesAsPrivileged([
    { scheme: appScheme, privileges: { standard: true, secure: true, supportFetchAPI: true } },
  ]);
  if (!app.requestSingleInstanceLock()) {
    // Electron gives the same answer if it cannot create the lock.
    mkdirSync(profile, { recursive: true });
    accessSync(profile, constants.W_OK);
    log.write('app', `Another instance uses the profile ${profile}, so this one quits.`);
    return app.quit();
  }
  process.on('uncaughtExceptionMonitor', logError('An error was not caught'));
  process.on('unhandledRejection', logError('A promise was rejected, and nothing handled it'));
  // An unpackaged app would register Electron's bare binary as the handler of deep links.
  if (app.isPackaged) app.setAsDefaultProtocolClient('quorate');
  // Windows shows notifications only under the id of the app's shortcut, which is `appId` of electron-builder.yml.
  if (process.platform === 'win32') app.setAppUserModelId(app.isPackaged ? 'io.quorate.app' : process.execPath);
  app.setAboutPanelOptions({
    applicationName: 'Quorate',
    applicationVersion: app.getVersion(),
    copyright: 'Apache-2.0',
  });
  app.on('web-contents-created', (_event, contents) => restrictNavigation(contents));
  app.on('second-instance', (_event, argv) => openDeepLink(findDeepLinkArgument(argv)));
  app.on('open-url', (event, deepLink) => {
    event.preventDefault();
    openDeepLink(deepLink);
  });
  app.on('window-all-closed', () => {
    if (process.platform !== 'darwin') app.quit();
  });
  await app.whenReady();
  await start();
}
